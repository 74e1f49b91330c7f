package flux

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops/fluxversion"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// lifetime says which minor versions of Flux 2 serve a version of an API, as the CRDs of its releases show.
type lifetime struct {
	// group is the part before .toolkit.fluxcd.io. Without kinds the row is for all of the group.
	group, version string
	kinds          []string
	added, removed int
}

// lifetimes has the newest version of each kind first.
func lifetimes() []lifetime {
	return []lifetime{
		{group: "kustomize", version: "v1"},
		{group: "kustomize", version: "v1beta2", removed: 8},
		{group: "kustomize", version: "v1beta1", removed: 7},
		{group: "helm", version: "v2", added: 3},
		{group: "helm", version: "v2beta2", added: 2, removed: 8},
		{group: "helm", version: "v2beta1", removed: 7},
		{group: "source", version: "v1", kinds: []string{"GitRepository"}},
		{group: "source", version: "v1", kinds: []string{"HelmRepository", "HelmChart"}, added: 3},
		{group: "source", version: "v1", kinds: []string{"Bucket"}, added: 4},
		{group: "source", version: "v1", kinds: []string{"OCIRepository"}, added: 6},
		{group: "source", version: "v1", kinds: []string{"ExternalArtifact"}, added: 7},
		{group: "source", version: "v1beta2", removed: 8},
		{group: "source", version: "v1beta1", removed: 7},
		{group: "notification", version: "v1", kinds: []string{"Receiver"}},
		{group: "notification", version: "v1beta3", kinds: []string{"Alert", "Provider"}, added: 2},
		{group: "notification", version: "v1beta2", removed: 9},
		{group: "notification", version: "v1beta1", removed: 7},
		{group: "image", version: "v1", added: 7},
		{group: "image", version: "v1beta2", removed: 9},
		{group: "image", version: "v1beta1", removed: 7},
	}
}

// APIVersions reports the resources of Flux whose version the cluster's Flux does not serve. Where the cluster gets the CRD, that
// decides instead.
func APIVersions(_ context.Context, c *lint.Cluster) error {
	for _, site := range c.Sites {
		// Without a known version, one warning for each API is enough.
		warned := map[string]bool{}
		for _, o := range site.Objects {
			if !strings.Contains(o.GetAPIVersion(), ".toolkit.fluxcd.io/") {
				continue
			}
			if schema, _ := site.Schema(o.Unstructured); !schema.Bundled { // The check of the object reports the error.
				continue
			}
			if p, found := notServed(o, c.Flux); found && !warned[p.Rule] {
				warned[p.Rule] = p.Severity == finding.Warning
				o.Report(p)
			}
		}
	}
	return nil
}

func notServed(o lint.Object, flux fluxversion.Version) (objectcheck.Problem, bool) {
	gvk := o.GroupVersionKind()
	rows := slices.DeleteFunc(lifetimes(), func(l lifetime) bool {
		return l.group+".toolkit.fluxcd.io" != gvk.Group || (l.kinds != nil && !slices.Contains(l.kinds, gvk.Kind))
	})
	i := slices.IndexFunc(rows, func(l lifetime) bool { return l.version == gvk.Version })
	p := objectcheck.Problem{Code: finding.APINotServed, Path: values.Path{"apiVersion"}, Local: true}
	switch {
	case i < 0:
		return p, false
	case flux.Before(rows[i].added):
		p.Rule = fmt.Sprintf("%s needs Flux 2.%d for this kind, and the cluster runs %s", o.GetAPIVersion(), rows[i].added, flux)
	case rows[i].removed == 0 || flux.Before(rows[i].removed):
		return p, false
	default:
		p.Rule, p.Remedy = fmt.Sprintf("%s was removed in Flux 2.%d", o.GetAPIVersion(), rows[i].removed), "use "+gvk.Group+"/"+rows[0].version
		if !flux.AtLeast(rows[i].removed) {
			p = p.Warn("for an older cluster, " + fluxversion.Remedy)
		}
	}
	if o.Owner == nil {
		p = p.Warn("this holds if the file is applied as it is")
	}
	return p, true
}
