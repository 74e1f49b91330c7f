package plan

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/rules"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ReleaseKindGitLabCore is what the release labels call a GitLabCore.
const ReleaseKindGitLabCore = "gitlabcore"

// errUnreadable stops a plan whose values depend on the presence of an object that could not be read.
var errUnreadable = errors.New("the request to the API server failed")

// OfGitLabCore makes a resource of a GitLabCore.
func OfGitLabCore(core *v2alpha1.GitLabCore) Resource { return gitlabCore{core} }

type gitlabCore struct{ *v2alpha1.GitLabCore }

func (r gitlabCore) Object() Object { return r.GitLabCore }

func (r gitlabCore) Release() object.ReleaseKey {
	return object.ReleaseKey{Name: r.Name, Namespace: r.Namespace, Kind: ReleaseKindGitLabCore}
}

func (r gitlabCore) Rules(stored Object, target string) []finding.Fault {
	old, _ := stored.(*v2alpha1.GitLabCore)
	return rules.CheckGitLabCore(r.GitLabCore, old, target)
}

// CheckDependencies never waits: an instance starts without its Orbit, whose endpoint only configures it.
func (gitlabCore) CheckDependencies(Inputs) DependencyCheck { return satisfied() }

func (gitlabCore) missing() string                   { return "the missing values of spec.chart.valuesFrom" }
func (gitlabCore) chart() string                     { return "gitlab" }
func (r gitlabCore) version() v2alpha1.VersionSpec   { return r.Spec.Version }
func (r gitlabCore) spec() any                       { return r.Spec }
func (gitlabCore) placeholders(Inputs) []placeholder { return nil }

func (r gitlabCore) check(e values.Effective, _ func() map[string]any) []finding.Fault {
	faults := append(rules.BackupNeedsToolbox(r.Spec.Upgrade, e), shadowFaults(derive.MainDatabaseShadows(e))...)
	return append(faults, gitLabPortWarnings(e)...)
}

func (r gitlabCore) running() version.Running { return version.RunningOf(&r.Status) }

// steps begin at the version that is applied, or else at the one whose first installation did not get to its end. A hop
// that has begun is never skipped.
func (r gitlabCore) steps(target string, released []string) ([]string, error) {
	from, begun := cmp.Or(r.Status.Version, r.Status.LastAttemptedVersion), r.Status.LastAttemptedVersion
	if from == "" {
		return nil, nil
	}
	hop := r.Status.BegunHop()
	if hop != nil && (begun == "" || begun == from) {
		begun = hop.Version
	}
	path, err := version.Path(from, begun, target, released)
	if err == nil && r.Status.Version == "" && hop != nil && hop.Version == from && !version.LaterPatch(target, from) {
		path = append([]string{from}, path...)
	}
	return path, err
}

func (r gitlabCore) valuesFrom() []v2alpha1.ValuesReference {
	if r.Spec.Chart == nil {
		return nil
	}
	return r.Spec.Chart.ValuesFrom
}

func (r gitlabCore) dependencyWarnings(in Inputs) []finding.Fault {
	const field = "spec.orbitRef.name"
	out := conflictWarnings(r.GitLabCore, in)
	switch orbit := in.Dependencies.Orbit; {
	case r.Spec.OrbitRef == nil:
	case orbit.Presence == Missing:
		out = append(out, chartcheck.Fault(finding.Warning, finding.ReferenceMissing, field, fmt.Sprintf(
			"Orbit %s does not exist in this namespace", r.Spec.OrbitRef.Name)).
			WithNote("GitLab runs without Orbit until that Orbit reports its endpoint"))
	case orbit.Object != nil && in.Dependencies.orbitSecretMissing():
		key := orbit.Object.Spec.JWTSecretRef
		out = append(out, chartcheck.Fault(finding.Warning, finding.ReferenceMissing, field, fmt.Sprintf(
			"Secret %s with the key %s, which Orbit %s names, does not exist", key.Name, key.Key, orbit.Object.Name)).
			WithNote("GitLab runs without Orbit until it does"))
	}
	return out
}

func (r gitlabCore) dependencies(ctx context.Context, facts Facts) (Dependencies, error) {
	var n Dependencies
	var err error
	if r.mayRouteByValues() {
		n.OwnClass = facts.Exists(ctx, r.Namespace, NamedObject{APIVersion: "gateway.networking.k8s.io/v1", Kind: "GatewayClass", Name: derive.OwnClass(r.GitLabCore)})
		if n.OwnClass == Unreadable {
			return n, fmt.Errorf("look for GatewayClass %s: %w", derive.OwnClass(r.GitLabCore), errUnreadable)
		}
	}
	if n.Instances, err = otherInstances(ctx, facts, r.GitLabCore); err != nil || r.Spec.OrbitRef == nil || r.Spec.OrbitRef.Name == "" {
		return n, err
	}
	if n.Orbit, err = find[v2alpha1.Orbit](ctx, facts, r.Namespace, r.Spec.OrbitRef.Name, "spec.orbitRef"); err == nil && endpoint(n.Orbit.Object) != nil {
		key := n.Orbit.Object.Spec.JWTSecretRef
		n.OrbitSecret = facts.Exists(ctx, r.Namespace, NamedObject{versionCore, KindSecret, r.Namespace, key.Name, key.Key})
		if n.OrbitSecret == Unreadable {
			return n, fmt.Errorf("look for Secret %s of Orbit %s: %w", key.Name, r.Spec.OrbitRef.Name, errUnreadable)
		}
	}
	return n, err
}

// mayRouteByValues reports whether the values may turn the Gateway API on, which saves other instances the look for their class.
func (r gitlabCore) mayRouteByValues() bool {
	c := r.Spec.Chart
	return c != nil && (len(c.ValuesFrom) > 0 || c.Values != nil && bytes.Contains(c.Values.Raw, []byte("gatewayApi")))
}

// facts leave an Orbit out whose Secret is missing: pods that mount it would not start.
func (r gitlabCore) facts(in Inputs) derive.GitLabCoreFacts {
	facts := derive.GitLabCoreFacts{Settings: in.Settings, ChartVersion: in.Target, OwnClassExists: in.Dependencies.OwnClass == Present}
	if !in.Dependencies.orbitSecretMissing() {
		facts.Orbit = endpoint(in.Dependencies.Orbit.Object)
	}
	return facts
}

// derived has the annotations too, so that a change of one makes a new plan.
func (r gitlabCore) derived(in Inputs) any {
	return []any{r.facts(in), r.Annotations[gitlabchart.AnnotationExternalRoutes], r.Annotations[binding.AnnotationAccept]}
}

func (r gitlabCore) layers(in Inputs) ([]values.Layer, error) {
	facts := r.facts(in)
	for _, ref := range in.References {
		facts.References = append(facts.References, ref.Reference)
	}
	layers, err := derive.GitLabCore(r.GitLabCore, facts)
	if err != nil {
		return nil, fmt.Errorf("derive the values of GitLabCore %s: %w", r.Name, err)
	}
	return layers, nil
}

// endpoint is what an Orbit reports, nil as long as it reports none.
func endpoint(orbit *v2alpha1.Orbit) *derive.OrbitEndpoint {
	if orbit == nil || orbit.Status.GRPCEndpoint == "" {
		return nil
	}
	return &derive.OrbitEndpoint{
		GRPCEndpoint:  orbit.Status.GRPCEndpoint,
		JWTSecretName: orbit.Spec.JWTSecretRef.Name,
		JWTSecretKey:  orbit.Spec.JWTSecretRef.Key,
	}
}
