package build

import (
	"fmt"
	"slices"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The cause and the remedy of a file that Git ignores, where no controller builds the overlay from Git.
const (
	CauseIgnoredByGit  = "file that Git ignores"
	RemedyIgnoredByGit = "if a script writes it, exclude the overlay in .portcullis.yaml; otherwise commit it"
)

// isIgnoredByGit reports whether Git ignores an entry of the kustomization file that the checkout does not have.
func (w *rewriter) isIgnoredByGit(name string) bool {
	full, ok := resolve(w.folder.dir, name)
	return ok && mountOf(full) == "." && !w.repository.isFile(full) && remote.IgnoredByGit(w.repository.files, full)
}

func (w *rewriter) skipIgnored(name string, field ...string) {
	w.skip(Skipped{
		Name:   name,
		Reason: "Git ignores it",
		Cause:  CauseIgnoredByGit,
		Remedy: RemedyIgnoredByGit,
	}, field...)
}

// dropIgnoredSettings takes out the settings whose files Git ignores.
func (w *rewriter) dropIgnoredSettings() {
	k := &w.folder.kustomization
	skipsIn := func(field string) func(name string) bool {
		return func(name string) bool {
			ignored := w.isIgnoredByGit(name)
			if ignored {
				w.skipIgnored(name, field)
			}
			return ignored
		}
	}
	k.Configurations = slices.DeleteFunc(k.Configurations, skipsIn("configurations"))
	k.Crds = slices.DeleteFunc(k.Crds, skipsIn("crds"))
	k.Replacements = slices.DeleteFunc(k.Replacements, func(r types.ReplacementField) bool {
		return skipsIn("replacements")(r.Path)
	})
	if skipsIn("openapi")(k.OpenAPI["path"]) {
		k.OpenAPI = nil
	}
}

// skipOrRefuse notes a part that a build leaves out. A controller that reads Git never gets an
// ignored file, so its build fails.
func (r *run) skipOrRefuse(b kustomized, f *folder, s Skipped) {
	if s.Cause != CauseIgnoredByGit || !r.building.Owner.ReadsGit() {
		r.skipPart(s, r.inputsOfSkipped(b, f, s))
		return
	}
	r.problem(Problem{
		File:    s.File,
		Line:    s.Line,
		Name:    f.dir,
		Message: fmt.Sprintf("%q not found, because Git ignores it", s.Name),
	})
}

// ReadsGit reports whether a resource certainly builds the files of a commit as they are. It is false for nil.
func (r *Resource) ReadsGit() bool {
	if r == nil || r.Assumed {
		return false
	}
	if deploy.KindIn(r.Object) == flux.KindKustomization {
		return r.Implied || values.StringAt(r.Object, "spec", "sourceRef", "kind") == "GitRepository"
	}
	hasPlugin := func(source map[string]any) bool { return source["plugin"] != nil }
	return deploy.KindIn(r.Object) == argocd.KindApplication &&
		values.At(r.Object, "spec", "source", "plugin") == nil &&
		!slices.ContainsFunc(values.MapsAt(r.Object, "spec", "sources"), hasPlugin)
}
