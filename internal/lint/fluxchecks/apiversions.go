package fluxchecks

import (
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// APIVersions reports the resources of Flux whose version the cluster's Flux does not serve. Where
// the cluster gets the CRD, that decides instead.
func APIVersions(_ context.Context, c *lint.Cluster) error {
	for _, server := range c.APIServers {
		for _, o := range server.Objects {
			if !flux.IsGroup(o.GroupVersionKind().Group) {
				continue
			}
			schema, _ := server.Schema(o.Unstructured)
			if !schema.Bundled { // The check of the object reports the error.
				continue
			}
			if p, found := notServed(o, c.Flux); found {
				o.Report(p)
			}
		}
	}

	return nil
}

func notServed(o lint.Object, running flux.Version) (objectcheck.Problem, bool) {
	life, known := flux.LifetimeOf(o.GroupVersionKind())
	p := objectcheck.Problem{Code: finding.APINotServed, Path: values.Path{"apiVersion"}, Local: true}
	switch {
	case !known:
		return p, false
	case running.Before(life.Added):
		p.Rule = fmt.Sprintf(
			"%s needs Flux 2.%d for this kind, and the cluster runs %s",
			o.GetAPIVersion(),
			life.Added,
			running,
		)
	case life.Removed == 0 || running.Before(life.Removed):
		return p, false
	case running.LikelyBefore != 0 && running.LikelyBefore <= life.Removed:
		return p, false
	default:
		p.Rule = fmt.Sprintf("%s was removed in Flux 2.%d", o.GetAPIVersion(), life.Removed)
		p.Remedy = "use " + life.Newest
		if !running.AtLeast(life.Removed) {
			p = p.Warn("for an older cluster, " + flux.VersionRemedy)
		}
	}

	if o.Owner == nil {
		p = p.Warn("this matters if the file is applied unchanged")
	}

	return p, true
}
