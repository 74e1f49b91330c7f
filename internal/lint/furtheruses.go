package lint

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
)

// furtherUses returns the objects once more for each further Application that applies their folder, which is built only once.
func (c *Cluster) furtherUses(applied []Applied) []Applied {
	var out []Applied
	for _, a := range applied {
		e := a.Source.Entry
		if a.Implied || a.Source.Rendered && e.Release.Applier != chartcheck.Kustomize {
			continue
		}
		for _, use := range e.Uses() {
			if use.By == e.Document.AppliedBy() {
				continue
			}
			other := a
			other.By = &unstructured.Unstructured{Object: use.By.Object}
			other.Destination = c.destination(remote(other.By), other.By)
			out = append(out, c.AppliedInstead(other, a.Source.Unstructured, c.Sites[a.Source.site()]))
		}
	}
	return out
}

// withFurtherUses adds the further uses that no other cluster has built for itself.
func withFurtherUses(objects, further []Applied) []Applied {
	type use struct{ application, site, kind, namespace, name string }
	useOf := func(a Applied) use {
		return use{a.By.GetNamespace() + "/" + a.By.GetName(), remote(a.By), a.Sent.GroupVersionKind().GroupKind().String(), a.Sent.GetNamespace(), a.Sent.GetName()}
	}
	seen := map[use]bool{}
	for _, a := range objects {
		if isApplication(a.By) {
			seen[useOf(a)] = true
		}
	}
	for _, a := range further {
		if !seen[useOf(a)] {
			seen[useOf(a)], objects = true, append(objects, a)
		}
	}
	return objects
}
