package plan

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/rules"
	"github.com/portcullis-operator/portcullis/internal/gitlab/tableset"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ReleaseKindSiphon is what the release labels call a Siphon.
const ReleaseKindSiphon = "siphon"

// placeholderVersion takes the place of a GitLab version that is not known yet.
const placeholderVersion = "0.0.0"

// OfSiphon makes a resource of a Siphon.
func OfSiphon(siphon *v2alpha1.Siphon) Resource { return siphonResource{siphon} }

type siphonResource struct{ *v2alpha1.Siphon }

func (r siphonResource) Object() Object { return r.Siphon }

func (r siphonResource) Release() object.ReleaseKey {
	return object.ReleaseKey{Name: r.Name, Namespace: r.Namespace, Kind: ReleaseKindSiphon}
}

func (r siphonResource) Rules(stored Object, target string) []finding.Fault {
	old, _ := stored.(*v2alpha1.Siphon)
	return rules.CheckSiphon(r.Siphon, old, target)
}

// CheckDependencies waits for the instance and for its ClickHouse. A wait stops nothing that runs: a release that was applied keeps
// running when the instance loses its ClickHouse.
func (r siphonResource) CheckDependencies(in Inputs) DependencyCheck {
	if m := checkInstance(r.Spec.GitLabRef.Name, in.Dependencies); !m.Satisfied() {
		return m
	}
	if !derive.ClickHouseConfigured(in.Dependencies.Instance.Effective) {
		return DependencyCheck{Field: fieldGitLabRef, Outcome: outcome.Wait{
			Reason: v2alpha1.ReasonGitLabClickHouseNotConfigured, After: dependencyInterval,
			Message: fmt.Sprintf("GitLabCore %s has no ClickHouse: set its spec.clickhouse, which also creates the tables this Siphon fills", r.Spec.GitLabRef.Name),
		}}
	}
	return satisfied()
}

func (siphonResource) missing() string                 { return "the settings of the GitLabCore in spec.gitlabRef" }
func (siphonResource) chart() string                   { return "siphon" }
func (r siphonResource) version() v2alpha1.VersionSpec { return r.Spec.Version.Spec() }
func (r siphonResource) running() version.Running {
	return version.Running{Version: r.Status.RanVersion()}
}
func (siphonResource) steps(string, []string) ([]string, error) { return nil, nil }
func (r siphonResource) spec() any                              { return r.Spec }
func (siphonResource) valuesFrom() []v2alpha1.ValuesReference   { return nil }
func (r siphonResource) derived(in Inputs) any                  { return r.facts(in) }

func (siphonResource) check(e values.Effective, _ func() map[string]any) []finding.Fault {
	return append(gitlabchart.HostValues(e), sinkConnection(e).portWarnings()...)
}

func (r siphonResource) placeholders(in Inputs) []placeholder {
	if in.GitLabVersion() != "" {
		return nil
	}
	return []placeholder{{field: "spec.gitlabRef", marks: []string{placeholderVersion}}}
}

func (r siphonResource) dependencyWarnings(in Inputs) []finding.Fault {
	missing := missingWarnings(in.Dependencies.GitLabCore.Presence, fieldGitLabRef, "GitLabCore "+r.Spec.GitLabRef.Name)
	return append(missing, r.otherDatabaseWarnings(in)...)
}

func (r siphonResource) dependencies(ctx context.Context, facts Facts) (Dependencies, error) {
	return withInstance(ctx, facts, r.Namespace, r.Spec.GitLabRef)
}

// withInstance looks for the instance an add-on names, and for its values.
func withInstance(ctx context.Context, facts Facts, namespace string, ref v2alpha1.GitLabReference) (Dependencies, error) {
	var n Dependencies
	if ref.Name == "" {
		return n, nil
	}
	var err error
	if n.GitLabCore, err = find[v2alpha1.GitLabCore](ctx, facts, namespace, ref.Name, "spec.gitlabRef"); err != nil {
		return n, err
	}
	n.Instance, err = instanceOf(ctx, facts, n.GitLabCore.Object)
	return n, err
}

func (r siphonResource) facts(in Inputs) derive.SiphonFacts {
	facts := derive.SiphonFacts{GitLabVersion: in.GitLabVersion(), PodMonitors: in.Capabilities.monitoring("PodMonitor")}
	if facts.GitLabVersion == "" {
		facts.GitLabVersion = placeholderVersion
	}
	return facts
}

func (r siphonResource) layers(in Inputs) ([]values.Layer, error) {
	layers, err := derive.Siphon(r.Siphon, r.facts(in))
	if err != nil {
		return nil, fmt.Errorf("derive the values of Siphon %s: %w", r.Name, err)
	}
	return layers, nil
}

// withTables returns a rendered object as the operator applies it. The chart mounts the tables from an image, which Kubernetes
// before 1.35 does not support by default, and the operator mounts a ConfigMap instead unless the spec asks for the image.
func (r siphonResource) withTables(rendered *unstructured.Unstructured) *unstructured.Unstructured {
	if derive.SiphonTablesSource(r.Spec) == v2alpha1.TablesSourceImageVolume {
		return rendered
	}
	applied := rendered.DeepCopy()
	tableset.ReplaceImageVolume([]*unstructured.Unstructured{applied}, tableset.Volume, derive.SiphonTablesConfigMap(r.Name), nil)
	return applied
}
