package crosscheck

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// createdPerMissing is how many namespaces the files must create for each that they do not, to show
// that they are meant to create all.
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
	used := map[string]bool{}
	seen := map[place]bool{}
	missing := map[string]bool{}
	var firsts []*node
	for _, n := range c.all {
		at := place{n.id.Namespace, n.Group}
		if !n.Namespaced || at.namespace == "" || seen[at] || unknown(at.namespace) {
			continue
		}
		seen[at], used[at.namespace] = true, true
		// Argo CD runs before it applies anything.
		if !c.Has(references.NamespaceID(at.namespace)) &&
			len(c.in(at.namespace).byKind[string(argocd.KindApplication)]) == 0 {
			firsts = append(firsts, n)
			missing[at.namespace] = true
		}
	}

	names := map[string]bool{}
	for _, namespace := range c.index.FindInNamespace(references.NamespaceID("").GroupKind, "") {
		names[namespace.Name] = true
	}

	createsMost := len(missing)*createdPerMissing <= len(names)
	createsOthers := len(missing) == 1 && len(names) > 0
	createsEnough := createsMost || createsOthers
	createsAll := c.input.Whole && createsEnough
	out := map[*node]Problem{}
	for _, n := range firsts {
		wanted := references.NamespaceID(n.id.Namespace)
		p := Problem{
			Code:    finding.NamespaceMissing,
			Path:    values.Path{"metadata", "namespace"},
			Subject: wanted.Name,
			Missing: wanted,
			Rule: fmt.Sprintf(
				"is %q, but no file creates that Namespace, so applying fails unless the cluster has it",
				wanted.Name,
			),
		}
		meant, misspelled := c.index.FindClosestMatch(wanted, func(m references.Match) bool {
			return m.Evidence == references.OneLetter
		})
		if !misspelled {
			p.Gap = c.input.Gaps.FindPossibleProvider(wanted, 0)
		}

		switch {
		case misspelled:
			p.Remedy, p.Suggestion = meant.Hint(), meant.Suggestion()
		case c.mayCreateNamespace(wanted.Name):
			continue
		case n.Creates != "" && !used[n.Creates] && !unknown(n.Creates):
			p.Remedy = fmt.Sprintf("check the name: the release or Application creates Namespace %q instead", n.Creates)
		case createsAll,
			c.input.Whole && p.Gap != nil && !p.Gap.IsRelease(): // The manifests of the gap may create the others too.
			p.Remedy = "add a Namespace"
			p.Fixes = []finding.Fix{{Do: "declare it under providers in .portcullis.yaml"}}
		default:
			continue
		}

		out[n] = p
	}

	return out
}

// mayCreateNamespace reports whether an unknown operator's resource has to do with a namespace.
func (c *Cluster) mayCreateNamespace(namespace string) bool {
	s := c.in("")
	return s.promised()[namespace] || slices.ContainsFunc(s.operated, func(n *node) bool {
		return n.id.Name == namespace
	})
}
