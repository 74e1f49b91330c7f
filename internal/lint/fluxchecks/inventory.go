package fluxchecks

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

const groupSource = "source.toolkit.fluxcd.io"

// inventory holds the ConfigMaps, Secrets and sources that one API server gets.
type inventory struct {
	index   *references.Index
	objects map[references.ID]lint.Object
	ofKind  map[schema.GroupKind][]references.ID
	// hints are the results of meant.
	hints map[references.ID]string
}

func inventoryOf(c *lint.Cluster, site *lint.Site) *inventory {
	table := c.References()
	v := &inventory{
		index: table.NewIndex(), objects: map[references.ID]lint.Object{}, ofKind: map[schema.GroupKind][]references.ID{}, hints: map[references.ID]string{},
	}
	for _, o := range site.Objects {
		for _, p := range table.Provides(o.Unstructured, o.AppliedNamespace()) {
			if p.Kind != "ConfigMap" && p.Kind != "Secret" && p.Group != groupSource {
				continue
			}
			v.index.Insert(p)
			if p.Itself {
				v.objects[p.ID] = o
			}
			if !p.Pattern() {
				v.ofKind[p.GroupKind] = append(v.ofKind[p.GroupKind], p.ID)
			}
		}
	}
	return v
}

// meant says which object a reference to a missing one may be meant for. It is empty without a candidate.
func (v *inventory) meant(missing references.ID) string {
	hint, known := v.hints[missing]
	if !known {
		hint = v.search(missing)
		v.hints[missing] = hint
	}
	return hint
}

func (v *inventory) search(missing references.ID) string {
	var namespaces, names, kinds []string
	for _, id := range v.ofKind[missing.GroupKind] {
		if id.Name == missing.Name {
			namespaces = append(namespaces, id.Namespace)
		} else if id.Namespace == missing.Namespace {
			names = append(names, id.Name)
		}
	}
	for kind := range v.ofKind {
		if _, exists := v.objects[references.ID{GroupKind: kind, Namespace: missing.Namespace, Name: missing.Name}]; exists && kind.Group == missing.Group {
			kinds = append(kinds, kind.Kind)
		}
	}
	slices.Sort(namespaces)
	slices.Sort(kinds)
	if len(namespaces) > 0 {
		return "there is one in namespace " + finding.List(slices.Compact(namespaces), 3)
	}
	if near := definition.Suggest(missing.Name, names); near != "" {
		return finding.DidYouMean(near)
	}
	if len(kinds) > 0 {
		return "the object of that name is of kind " + strings.Join(kinds, " and ")
	}
	return ""
}

func siteOf(c *lint.Cluster, o lint.Object) *lint.Site {
	if o.Rendered {
		return c.SiteOfRelease(o.Entry)
	}
	return c.SiteOfDocument(o.Entry)
}
