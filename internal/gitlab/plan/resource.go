package plan

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Object is a chart-backed resource with its type, its metadata and what it reports of its release.
type Object interface {
	metav1.Object
	runtime.Object
	GetReleaseStatus() *v2alpha1.ReleaseStatus
}

// Resource is a chart-backed resource as the pipeline sees it: what one kind answers differently from another. OfGitLabCore,
// OfSiphon and OfOrbit make one; the set is closed.
type Resource interface {
	// Object is the resource itself.
	Object() Object
	// Release names its release.
	Release() object.ReleaseKey
	// Rules returns the faults of its own fields in front of what is stored, nil for nothing; target is the version it
	// resolves to, or empty.
	Rules(stored Object, target string) []finding.Fault
	// CheckDependencies says whether its dependencies let it go on: what it waits for, or why it cannot go with them. Nothing is
	// rendered before they do.
	CheckDependencies(in Inputs) DependencyCheck

	chartSource
	valueSource
}

// ChartOf returns the name of the chart that a resource is installed with.
func ChartOf(r Resource) string { return r.chart() }

// chartSource is what a resource says of its chart.
type chartSource interface {
	// chart is the name of its chart.
	chart() string
	version() v2alpha1.VersionSpec
	// running is what is known of what ran.
	running() version.Running
	// steps are the versions it goes through to a target; see version.Path.
	steps(target string, released []string) ([]string, error)
	valuesFrom() []v2alpha1.ValuesReference
	// spec is what a person wrote, for the digest of the inputs.
	spec() any
}

// dependent is what a resource has to do with its dependencies.
type dependent interface {
	dependencies(ctx context.Context, facts Facts) (Dependencies, error)
	// named returns the objects that the spec names and the Operator neither reads nor applies.
	named() []objectField
	// placeholders returns what takes the place of the facts of dependencies that are not known. A verdict is made with it, a
	// release never: see CheckDependencies.
	placeholders(in Inputs) []placeholder
	// missing names what a plan that is Incomplete lacks.
	missing() string
	// dependencyWarnings returns, as warnings, what is known to be wrong between it and its dependencies.
	dependencyWarnings(in Inputs) []finding.Fault
}

// valueSource is where the values of a resource come from, and what they show.
type valueSource interface {
	dependent
	// derived is what its values depend on beside its spec; equal ones give equal values.
	derived(in Inputs) any
	layers(in Inputs) ([]values.Layer, error)
	// check returns the faults that only its effective values show. Defaults are those of its chart, nil where that is not
	// at hand.
	check(effective values.Effective, defaults func() map[string]any) []finding.Fault
}

// DependencyCheck is what a resource has to say about one of its dependencies.
type DependencyCheck struct {
	// Field is the one that names the dependency, such as spec.siphonRef.name.
	Field string
	// Outcome is Continue, a Wait that resolves without a change of the resource, or a Refuse.
	Outcome outcome.Outcome

	// mismatch says why a dependency is refused. It is empty for any other outcome.
	mismatch string
	// remedy resolves the mismatch.
	remedy string
}

// Satisfied reports whether the resource may go on.
func (c DependencyCheck) Satisfied() bool { return !c.Outcome.Stops() }

// satisfied lets the resource go on.
func satisfied() DependencyCheck { return DependencyCheck{Outcome: outcome.Continue{}} }
