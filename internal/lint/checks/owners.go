package checks

import (
	"cmp"
	"context"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ownerConflicts reports objects that two releases render, once per pair. Hooks and the crds folder have no owner.
func ownerConflicts(_ context.Context, c *lint.Cluster) error {
	type identity struct {
		server, scope string
		object.ID
	}
	owners := map[identity]*lint.Entry{}
	superseded := supersededGuesses(c)
	for _, e := range c.Entries {
		r := e.Release
		if r == nil || r.Rendered == nil || superseded[e] {
			continue
		}
		if r.Applier != chartcheck.Flux && r.Applier != chartcheck.ArgoCD {
			continue
		}

		at := c.APIServerOfRelease(e)
		near := e.ConflictScope()
		reported := map[*lint.Entry]finding.Severity{}
		for _, u := range r.Rendered.Objects {
			id := identity{at.Name, near, object.ID{GroupKind: u.GroupVersionKind().GroupKind(), Name: u.GetName()}}
			standIn := r.Check.Key.Name
			if standIn != r.Key.Name { // All releases with unknown names are rendered under the same one.
				id.Name = strings.ReplaceAll(id.Name, standIn, r.Key.Name)
			}
			if namespaced, _ := c.Namespaced(u, at); namespaced {
				id.Namespace = lint.NamespaceOf(u, r.Key.Namespace)
			}

			first := cmp.Or(owners[id], e)
			owners[id] = first
			if first == e || ownerName(first) == ownerName(e) || id.Name == "" ||
				r.Check.Target.HasPlaceholder(at.Name+id.Namespace+id.Name) {
				continue
			}

			p := conflict(u, first, e)
			if before, repeated := reported[first]; !repeated || p.Severity < before {
				reported[first] = p.Severity
				e.AddRendered(r.Check.FaultOf(u, p, *r.Rendered))
			}
		}
	}

	return nil
}

// supersededGuesses returns the releases that a root chart declares in a guessed namespace, and
// again where it installs itself.
func supersededGuesses(c *lint.Cluster) map[*lint.Entry]bool {
	type declaration struct{ folder, kind, name string }
	guesses := map[*lint.Entry]declaration{}
	repeated := map[declaration]bool{}
	for _, e := range c.Releases() {
		if !e.UsesGuessedValues() || e.Parent == nil || e.Release.Rendered == nil {
			continue
		}
		d := declaration{e.Document.ChartFolder, e.Installer().GetKind(), e.Installer().GetName()}
		if belowOwnInstall(e) {
			repeated[d] = true
		} else {
			guesses[e] = d
		}
	}

	out := map[*lint.Entry]bool{}
	for e, d := range guesses {
		out[e] = repeated[d]
	}

	return out
}

// belowOwnInstall reports whether an entry comes from a release by which its root chart installs itself.
func belowOwnInstall(e *lint.Entry) bool {
	for above := e.Parent; above != nil && above.Parent != nil; above = above.Parent {
		if r := above.Release; r != nil && r.GitOps != nil && r.GitOps.Chart.Path == e.Document.ChartFolder {
			return true
		}
	}
	return false
}

func ownerName(e *lint.Entry) string { return object.RefOf(e.Installer()).String() }

func conflict(u *unstructured.Unstructured, first, second *lint.Entry) objectcheck.Problem {
	p := objectcheck.Problem{
		Severity: finding.Warning,
		Code:     finding.OwnerConflict,
		Rule:     ownerName(first) + " renders too",
		Note:     "they overwrite each other, and removing either can delete it",
		Fixes:    []finding.Fix{lint.SingleOwnerFix(u, first.Installer(), second.Installer())},
	}
	strict := false
	for _, e := range []*lint.Entry{first, second} {
		spec, _ := e.Installer().Object["spec"].(map[string]any)
		// Suspending one is how an object moves between releases.
		if len(e.Release.DecisiveSources) > 0 || spec["suspend"] == true ||
			(e.Applier() == nil && e.Document.File != first.Document.File) {
			return p
		}
		strict = strict || argocd.SyncOptions(e.Installer()).Has("FailOnSharedResource=true") ||
			values.At(spec, "install", "disableTakeOwnership") == true
	}

	switch {
	case strict:
		p.Severity = finding.Error
		p.Note = "the second to apply it fails"
	case first.Release.Applier == chartcheck.Flux && second.Release.Applier == chartcheck.Flux && !object.Kept(u):
		p.Severity = finding.Error
	}

	return p
}
