package fluxchecks

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// UnnamedObjects reports the objects of a release that have no name of their own. Flux labels every
// release with Kustomize, which refuses them. Whether it gets the hooks too depends on
// spec.postRenderStrategy, even if they are disabled.
func UnnamedObjects(_ context.Context, c *lint.Cluster) error {
	for _, e := range c.Releases() {
		if e.Release.Applier != chartcheck.Flux || e.Release.Rendered == nil {
			continue
		}
		if u, p := firstUnnamed(e, c.Flux); u != nil {
			p.Code = finding.PostRenderFailed
			if len(e.Release.DecisiveSources) > 0 {
				p = p.Warn("this may change once all values are known")
			}
			lint.Object{Unstructured: u, Entry: e, Rendered: true}.Report(p)
		}
	}
	return nil
}

// kustomizeID is what Kustomize tells objects apart by.
type kustomizeID struct{ apiVersion, kind, namespace, name string }

func kustomizeIDOf(u *unstructured.Unstructured) kustomizeID {
	return kustomizeID{u.GetAPIVersion(), u.GetKind(), lint.NamespaceOf(u, ""), u.GetName()}
}

func firstUnnamed(e *lint.Entry, version flux.Version) (*unstructured.Unstructured, objectcheck.Problem) {
	strategy := values.StringAt(e.Installer().Object, "spec", "postRenderStrategy")
	seen := map[kustomizeID]bool{}
	for _, u := range e.Release.Rendered.Objects {
		if u.GetName() == "" {
			return u, objectcheck.Problem{
				Rule:   "has generateName and no metadata.name, so Flux fails to post-render the release",
				Remedy: "give it a name",
			}
		}
		seen[kustomizeIDOf(u)] = strategy != "separate"
	}

	postRendered := flux.HelmRelease{Resource: e.Installer(), Version: version}.PostRendersHooks()
	if postRendered == flux.No {
		return nil, objectcheck.Problem{}
	}

	for _, h := range e.Release.Rendered.Hooks {
		p := objectcheck.Problem{
			Rule:   "is a hook with the name of another object",
			Remedy: "set spec.postRenderStrategy: nohooks",
		}
		id := kustomizeIDOf(h.Object)
		if id.name == "" {
			p.Rule = "is a hook with generateName and no metadata.name"
		} else if !seen[id] {
			seen[id] = true
			continue
		}

		p.Rule += ", so Flux fails to post-render the release"
		if postRendered == flux.Unknown {
			p = p.Warn("this matters from Flux 2.9 on (" + flux.VersionRemedy + ")")
		}

		return h.Object, p
	}

	return nil, objectcheck.Problem{}
}
