package crosscheck

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// createdPerMissing is how many namespaces the files must create for each that they do not, to show that they are meant to create all.
const createdPerMissing = 4

func (c *Cluster) missingNamespace(n *node) []Problem {
	if p, found := c.namespaces()[n]; found {
		return []Problem{p}
	}
	return nil
}

// missingNamespaces finds the namespaces that get objects and that nothing creates.
func (c *Cluster) missingNamespaces() map[*node]Problem {
	type place struct{ namespace, group string }
	used, seen, missing := map[string]bool{}, map[place]bool{}, map[string]bool{}
	var firsts []*node
	for _, n := range c.all {
		at := place{n.id.Namespace, n.Group}
		if !n.Namespaced || at.namespace == "" || seen[at] || unknown(at.namespace) {
			continue
		}
		seen[at], used[at.namespace] = true, true
		_, elsewhere := slices.BinarySearch(c.input.Namespaces, at.namespace)
		// Argo CD runs before it applies anything.
		if !elsewhere && !c.Has(references.Namespace(at.namespace)) && len(c.in(at.namespace).byKind["Application.argoproj.io"]) == 0 {
			firsts, missing[at.namespace] = append(firsts, n), true
		}
	}
	created, names := c.in("").candidates[references.Namespace("").GroupKind], map[string]bool{}
	for _, namespace := range created {
		names[namespace.Name] = true
	}
	createsAll := c.input.Complete && c.input.Whole && (len(missing)*createdPerMissing <= len(names) || (len(missing) == 1 && len(names) > 0))
	out := map[*node]Problem{}
	for _, n := range firsts {
		wanted := newName(n.id.Namespace)
		p := Problem{
			Code: finding.NamespaceMissing, Path: values.Path{"metadata", "namespace"}, Subject: wanted.text, Missing: references.Namespace(wanted.text),
			Rule: fmt.Sprintf("is %q, which nothing in the cluster's files creates, so applying fails unless the cluster has it", wanted.text),
		}
		switch near := slices.IndexFunc(created, func(other *candidate) bool { return wanted.misspells(other.name, 1) }); {
		case near >= 0:
			p.Remedy = finding.DidYouMean(created[near].Name)
		case c.mayCreateNamespace(wanted.text):
			continue
		case n.Creates != "" && !used[n.Creates] && !unknown(n.Creates):
			p.Remedy = fmt.Sprintf("its applier creates %q instead", n.Creates)
		case createsAll:
			p.Remedy = "add a Namespace, or declare it under providers in .portcullis.yaml"
		default:
			continue
		}
		out[n] = p
	}
	return out
}

// mayCreateNamespace reports whether a release that was not rendered, or an unknown operator's resource, has to do with a namespace.
func (c *Cluster) mayCreateNamespace(namespace string) bool {
	s := c.in("")
	return s.promised()[namespace] || len(c.in(namespace).unrendered) > 0 || slices.ContainsFunc(s.operated, func(n *node) bool { return n.id.Name == namespace })
}
