package gitlabchart

import (
	"errors"

	"github.com/Masterminds/semver/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Input describes a release of GitLab's chart to Check. A caller fills in only the parts that its stages read.
type Input struct {
	// Current is the revision to check.
	Current Revision
	// Previous is the release that Current replaces. It is zero for an install.
	Previous Previous
	// Surroundings looks up objects outside the release.
	Surroundings Surroundings
	// Installer describes the tool that installs the chart.
	Installer Installer
	// Files caches the configuration files that the checks parse from the rendered objects. It may be nil.
	Files *binding.Files
}

// Step is one version of GitLab's chart. An upgrade across several minor versions has a step for each of them.
type Step struct {
	// Version is the chart version, such as "10.3.1".
	Version string
	// AppVersion is the GitLab version that the chart deploys by default, such as "v19.3.1".
	AppVersion string
	// Unavailable is true if the chart cannot be opened.
	Unavailable bool
	// Resumed is true if the upgrade to this version has begun and has not finished.
	Resumed bool
}

// Revision is one state of a release: a chart, its values and the objects rendered from them.
type Revision struct {
	Step
	// Key identifies the release.
	Key object.ReleaseKey
	// Chart is GitLab's chart, or a wrapper chart that has it as a dependency.
	Chart *chart.Chart
	// Effective holds the merged values that are passed to Chart.
	Effective values.Effective
	// Settings holds the same values as GitLab's chart sees them, also inside a wrapper chart.
	Settings settings.Release
	// Rendered is nil if the chart has not been rendered.
	Rendered *render.Result

	// Unknown lists the sources of values that cannot be read, such as a Secret in valuesFrom.
	Unknown values.UnknownSources
	// Incomplete is true if unknown values have no placeholder, as those of a whole file, so nothing may be reported
	// as missing.
	Incomplete bool
	// Staged is true if the same commit may edit the unknown sources. They can then make up for an edited switch,
	// for example by naming another server in place of a bundled server that is turned off.
	Staged bool
	// Doubt optionally replaces the reason that is printed when an unknown source lowers an error to a warning.
	// The default reason names the source.
	Doubt finding.Doubt

	// HasHiddenValues is true if some values come from a Secret, or if the readers of the findings may have no
	// access to them.
	HasHiddenValues bool
	// VersionRefused is true if the GitLab version that the values select already has an error.
	VersionRefused bool
}

// AsPrevious describes the revision as the running release that a change replaces. The revision must be rendered.
func (r Revision) AsPrevious() Previous {
	migrated, _ := r.MigrationsVersion()
	return Previous{
		Version:    r.Version,
		Migrated:   migrated,
		Edited:     func() Revision { return r },
		Running:    func() Revision { return r },
		Objects:    func() ([]*unstructured.Unstructured, error) { return r.Rendered.Objects, nil },
		LastRender: func() []*unstructured.Unstructured { return r.Rendered.Objects },
		Bindings:   func() (binding.Set, error) { return binding.Set{}, nil },
	}
}

// Previous is the release that a change replaces. Its callbacks can render a chart or read the cluster, so a check
// calls them only when it needs the result. Any callback may be nil. If both Edited and Bindings are nil, the
// locations of the data are not compared, and no finding says so.
type Previous struct {
	// Version is the chart version that last ran.
	Version string
	// Migrated is the last GitLab version whose database migrations may have started, or nil if it is unknown.
	Migrated *semver.Version
	// UpgradeBegun is true once the change can no longer be taken back.
	UpgradeBegun bool
	// ValuesPostponed is true if the operator applies no edit of the values before a waiting upgrade begins.
	ValuesPostponed bool
	// RequestUnrecorded is true if the status does not show the requested version yet. The operator then takes an edit
	// of the values and the earlier edit of the version for one change.
	RequestUnrecorded bool

	// Edited returns the revision that was requested before the change, or the zero value if it is unknown.
	Edited func() Revision
	// Running returns the revision with the running chart, or the zero value if it is unknown.
	// It differs from Edited while an upgrade is waiting.
	Running func() Revision
	// WasPinned reports whether the values before the change are known to select the GitLab version.
	WasPinned func() bool
	// Objects returns the objects that the change is applied over. From a cluster, only the kinds that have
	// immutable fields are read.
	Objects func() ([]*unstructured.Unstructured, error)
	// LastRender returns the previously rendered objects of all kinds, even if their values are no longer known.
	LastRender func() []*unstructured.Unstructured
	// Bindings returns the recorded locations of GitLab's data, such as its database. It is empty without a record.
	Bindings func() (binding.Set, error)
	// NeverServed reports whether the release is known to be a first installation that has not served yet.
	NeverServed func() bool
}

// withDefaults replaces each nil callback with one that answers "unknown", so that checks need no nil tests.
func (p Previous) withDefaults() Previous {
	if p.Edited == nil {
		p.Edited = func() Revision { return Revision{} }
	}
	if p.Running == nil {
		p.Running = func() Revision { return Revision{} }
	}
	if p.WasPinned == nil {
		p.WasPinned = func() bool { return false }
	}
	if p.Objects == nil {
		// An empty list would let a change pass that was never compared.
		p.Objects = func() ([]*unstructured.Unstructured, error) {
			return nil, errors.New("the objects of the previous release are unknown")
		}
	}
	if p.LastRender == nil {
		p.LastRender = func() []*unstructured.Unstructured { return nil }
	}
	if p.Bindings == nil {
		p.Bindings = func() (binding.Set, error) { return binding.Set{}, nil }
	}
	if p.NeverServed == nil {
		p.NeverServed = func() bool { return false }
	}
	return p
}

// Surroundings looks up things outside the release, in a cluster or a repository. Any callback may be nil.
// Findings must not quote these objects, because their readers may have no access to them.
type Surroundings struct {
	// Get returns a Gateway, GatewayClass or IngressClass, or nil if the object is missing or unknown.
	Get func(kind, namespace, name string) *unstructured.Unstructured
	// List returns the objects of a kind that do not belong to the release.
	List func(namespace string, kind schema.GroupKind) (objects []*unstructured.Unstructured, complete bool)
	// Secret looks for a key of a Secret in the release's namespace. An empty key asks for the Secret alone.
	Secret func(name, key string) Presence
	// Forwards reports whether an ingress controller forwards a TCP port to the Service.
	Forwards func(service string) bool
	// Partial is true if routes may exist that List does not return.
	Partial bool
	// Released lists the known versions of the chart.
	Released []string
}

// withDefaults replaces each nil callback with one that knows of no objects.
func (s Surroundings) withDefaults() Surroundings {
	if s.Get == nil {
		s.Get = func(_, _, _ string) *unstructured.Unstructured { return nil }
	}
	if s.List == nil {
		s.List = func(string, schema.GroupKind) ([]*unstructured.Unstructured, bool) { return nil, false }
	}
	if s.Secret == nil {
		s.Secret = func(_, _ string) Presence { return Unknown }
	}
	if s.Forwards == nil {
		s.Forwards = func(string) bool { return false }
	}
	return s
}

// Presence is the result of looking for an object.
type Presence int

const (
	// Unknown means that the object was not looked up, as in an offline check.
	Unknown Presence = iota
	// Missing means that the object was looked up and not found.
	Missing
	// Present means that the object exists.
	Present
	// Deferred means that objects of this kind are not read now, but later by the reconciler.
	Deferred
	// WithoutKey means that the Secret exists but does not have the requested key.
	WithoutKey
	// Unreadable means that the request for the object failed, and may succeed later.
	Unreadable
)
