//go:build bridge

package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/kinds"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/policy"
)

// fileFacts reads what a plan refers to from the files of the run. Anything else may be in the cluster, so it is unknown, not
// missing.
type fileFacts struct {
	catalogue *chart.Catalogue
	store     store
	served    plan.Capabilities

	mu sync.Mutex
	// instances are the GitLabCores of the namespaces that were asked for. Every one is compared with the others of its namespace.
	instances map[string][]v2alpha1.GitLabCore
}

var _ plan.Facts = (*fileFacts)(nil)

// Audience says that the reader of the output has the files.
func (f *fileFacts) Audience() plan.Audience { return plan.FileOwner }

// Chart opens a chart.
func (f *fileFacts) Chart(ref chart.Ref) (*chart.Chart, error) {
	opened, err := f.catalogue.Open(ref)
	if err != nil {
		return nil, fmt.Errorf("open the chart: %w", err)
	}
	return opened, nil
}

// Versions returns the versions there are of a chart.
func (f *fileFacts) Versions(chart string) ([]string, error) { return f.catalogue.Versions(chart) }

// ConfigMap returns a ConfigMap of the run.
func (f *fileFacts) ConfigMap(_ context.Context, namespace, name string) (plan.Content, error) {
	return f.content("ConfigMap", namespace, name), nil
}

// Secret returns a Secret of the run.
func (f *fileFacts) Secret(_ context.Context, namespace, name string) (plan.Content, error) {
	return f.content("Secret", namespace, name), nil
}

func (f *fileFacts) content(kind, namespace, name string) plan.Content {
	s, ok := f.store.find(kind, namespace, name)
	if !ok {
		return plan.Content{Presence: plan.Unknown}
	}
	return plan.Content{Presence: plan.Present, Labels: s.stringMap("labels"), Annotations: s.stringMap("annotations"), Data: s.data, Identity: s.fileLine()}
}

// Resource reads a resource of the run. An invalid one is unknown to others; its own review reports it.
func (f *fileFacts) Resource(_ context.Context, namespace, name string, into plan.Object) (plan.Presence, error) {
	presence := plan.Unknown
	if entry, ok := f.store.find(kinds.Of(into), namespace, name); ok && runtime.DefaultUnstructuredConverter.FromUnstructured(entry.Object, into) == nil {
		presence = plan.Present
	}
	return presence, nil
}

// Exists looks for a Secret among the files. Without any Secret in them, apart from those that chart values come from, they are
// kept elsewhere, and nothing is known of one. Of other kinds nothing is known either.
func (f *fileFacts) Exists(_ context.Context, namespace string, o plan.NamedObject) plan.Presence {
	if o.Kind != plan.KindSecret {
		return plan.Unknown
	}
	s, found := f.store.find(o.Kind, namespace, o.Name)
	switch {
	case found && (o.Key == "" || s.hasKey(o.Key)):
		return plan.Present
	case found:
		return plan.WithoutKey
	case f.store.holdsSecrets(namespace):
		return plan.Missing
	}
	return plan.Unknown
}

// Instances returns the GitLabCores of the run. An invalid one is unknown to others; its own review reports it.
func (f *fileFacts) Instances(_ context.Context, namespace string) ([]v2alpha1.GitLabCore, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	out, known := f.instances[namespace]
	if known {
		return out, nil
	}
	for _, s := range f.store.all(v2alpha1.KindGitLabCore, namespace) {
		var core v2alpha1.GitLabCore
		if runtime.DefaultUnstructuredConverter.FromUnstructured(s.Object, &core) == nil {
			out = append(out, core)
		}
	}
	slices.SortFunc(out, func(a, b v2alpha1.GitLabCore) int { return cmp.Compare(a.Name, b.Name) })
	if f.instances == nil {
		f.instances = map[string][]v2alpha1.GitLabCore{}
	}
	f.instances[namespace] = out
	return out, nil
}

// Capabilities returns the APIs that the cluster is assumed to serve.
func (f *fileFacts) Capabilities(context.Context) (plan.Capabilities, error) { return f.served, nil }

// Policies returns none: which apply is up to the command.
func (f *fileFacts) Policies(context.Context, string) (policy.Set, error) { return policy.Set{}, nil }

// withPolicies are the facts of files, with policies.
type withPolicies struct {
	*fileFacts

	of func(namespace string) policy.Set
}

// Policies returns those for a namespace.
func (w withPolicies) Policies(_ context.Context, namespace string) (policy.Set, error) {
	return w.of(namespace), nil
}
