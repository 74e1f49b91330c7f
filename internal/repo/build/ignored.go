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

// A kustomization file may name a file that .gitignore keeps out of the repository, such as an env file with secrets.
// That works for a script that writes the file first, but not for a controller that builds from Git.

const (
	// CauseIgnoredByGit is the Skipped.Cause of an ignored file, if no controller builds the overlay from Git.
	CauseIgnoredByGit = "file that Git ignores"
	// RemedyIgnoredByGit is the Skipped.Remedy that goes with CauseIgnoredByGit.
	RemedyIgnoredByGit = "if a script writes it, exclude the overlay in .portcullis.yaml; otherwise commit it"
)

// isIgnoredByGit reports whether an entry of the kustomization file is missing from the checkout and ignored by Git.
func (w *rewriter) isIgnoredByGit(name string) bool {
	fullPath, ok := resolve(w.folder.dir, name)
	isInThisRepository := ok && mountOf(fullPath) == "."
	if !isInThisRepository || w.repository.isFile(fullPath) {
		return false
	}
	return remote.IgnoredByGit(w.repository.files, fullPath)
}

// skipIgnored records that the build leaves out an ignored file, which the kustomization names at the given field.
func (w *rewriter) skipIgnored(name string, field ...string) {
	skipped := Skipped{Name: name, Reason: "Git ignores it", Cause: CauseIgnoredByGit, Remedy: RemedyIgnoredByGit}
	w.skip(skipped, field...)
}

// skipIfIgnored records a file as skipped if Git ignores it.
func (w *rewriter) skipIfIgnored(name, field string) (skipped bool) {
	if !w.isIgnoredByGit(name) {
		return false
	}
	w.skipIgnored(name, field)
	return true
}

// dropIgnoredSettings removes the settings whose files Git ignores, so that the rest of the overlay still builds.
func (w *rewriter) dropIgnoredSettings() {
	kustomization := &w.folder.kustomization

	kustomization.Configurations = slices.DeleteFunc(kustomization.Configurations, func(name string) bool {
		return w.skipIfIgnored(name, "configurations")
	})
	kustomization.Crds = slices.DeleteFunc(kustomization.Crds, func(name string) bool {
		return w.skipIfIgnored(name, "crds")
	})
	kustomization.Replacements = slices.DeleteFunc(kustomization.Replacements, func(r types.ReplacementField) bool {
		return w.skipIfIgnored(r.Path, "replacements")
	})

	if w.skipIfIgnored(kustomization.OpenAPI["path"], "openapi") {
		kustomization.OpenAPI = nil
	}
}

// reportOmittedPart reports a part of a folder that the build leaves out. It usually counts as not checked.
// An ignored file is an error if the owner builds from Git, because that controller never gets the file.
func (r *run) reportOmittedPart(build folderBuild, f *folder, skipped Skipped) {
	if skipped.Cause == CauseIgnoredByGit && r.building.Owner.ReadsGit() {
		r.reportProblem(Problem{
			File:    skipped.File,
			Line:    skipped.Line,
			Name:    f.dir,
			Message: fmt.Sprintf("%q not found, because Git ignores it", skipped.Name),
		})
		return
	}

	digest := r.skippedPartDigest(build, f, skipped)
	r.result.FilesAroundGap[digest] = append(r.result.FilesAroundGap[digest], build.inputs...)
	r.reportSkippedPart(skipped, digest)
}

// ReadsGit reports whether the resource certainly builds the files of a commit as they are.
// An OCI artifact or an Argo CD plugin, in contrast, may add files. It returns false for nil.
func (r *Resource) ReadsGit() bool {
	if r == nil || r.Assumed {
		return false
	}

	kind := deploy.KindIn(r.Object)
	if kind == flux.KindKustomization {
		return r.Implied || values.StringAt(r.Object, "spec", "sourceRef", "kind") == "GitRepository"
	}
	return kind == argocd.KindApplication && !hasPluginSource(r.Object)
}

func hasPluginSource(application map[string]any) bool {
	for _, source := range values.MapsAt(application, "spec", "sources") {
		if source["plugin"] != nil {
			return true
		}
	}
	return values.At(application, "spec", "source", "plugin") != nil
}
