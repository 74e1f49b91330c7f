package build

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const causeFluxSource = "Flux source not available"

// location is the folder that a Flux Kustomization applies, with the rules by which its source leaves out files.
type location struct {
	dir string
	// ignore holds spec.ignore and spec.sparseCheckout of the source.
	ignore remote.Filter
	// hasGitRepository is true if the manifest of the GitRepository was found, so that ignore is complete.
	hasGitRepository bool
	// copiedBy is set if an ArtifactGenerator copies the folder.
	copiedBy *folderCopy
}

// resolveSource finds the folder that spec.sourceRef and spec.path of a Flux Kustomization refer to.
// If the folder is not available, it returns an obstacle that says why.
func (r *run) resolveSource(cluster string, kustomization *fluxKustomization) (location, *obstacle) {
	specPath := kustomization.Spec.Path
	if strings.Contains(specPath, "${") {
		reason := fmt.Sprintf("its path %q has a variable", specPath)
		return location{}, &obstacle{reason: reason, cause: causeVariable, remedy: remedyVariable}
	}

	ref := kustomization.Spec.SourceRef
	ref.Namespace = cmp.Or(ref.Namespace, kustomization.Metadata.Namespace)
	source := r.objects.find(objectKey{cluster: cluster, kind: ref.Kind, namespace: ref.Namespace, name: ref.Name})

	if ref.Kind == "GitRepository" && source != nil {
		// Flux keeps a path inside the source, so ../../apps and /apps both mean apps.
		pathInSource := strings.TrimPrefix(path.Clean("/"+specPath), "/")
		source, pathInSource = r.followIncludes(cluster, source, pathInSource)
		return r.resolveGitFolder(source, path.Clean(pathInSource))
	}

	// Any other source is assumed to be made from this repository if the folder exists here.
	localPath := specPath
	isPathKnown := true
	var artifacts []generatedArtifact
	var copiedBy *folderCopy
	if ref.Kind == "ExternalArtifact" {
		artifacts = r.findArtifacts(cluster, ref.Namespace, ref.Name)
		localPath, copiedBy = resolveArtifactPath(artifacts, specPath)
		isPathKnown = copiedBy != nil
	}
	dir, exists := r.findLocalFolder(kustomization, localPath)

	// Every repository has a top folder, so that only counts for the source from which Flux was installed.
	isConclusive := dir != "." || ref.Name == remote.Bootstrap
	if isPathKnown && exists && isConclusive {
		if copiedBy != nil {
			return r.resolveCopiedFolder(cluster, dir, copiedBy)
		}
		return location{dir: dir, ignore: remote.ReadGitRepository(source).Ignore}, nil
	}

	format := "folder %[1]q of %[2]s %[3]s/%[4]s is not in this repository"
	copied := r.inputsOf(artifacts)
	if len(copied.Files) > 0 {
		format = "the copy steps of %[2]s %[3]s/%[4]s do not take folder %[1]q whole from one folder of this repository"
	}

	reason := fmt.Sprintf(format, path.Clean(specPath), ref.Kind, ref.Namespace, ref.Name)
	return location{}, &obstacle{reason: reason, cause: causeFluxSource, inputs: copied.Files, digest: copied.Digest}
}

// resolveCopiedFolder returns the location of a folder that an ArtifactGenerator copies. If the files of this
// repository come from one GitRepository, its revision and ignore rules apply as they do without the generator.
// A build cannot read several revisions, so the work tree stands in for several sources.
func (r *run) resolveCopiedFolder(cluster, dir string, copiedBy *folderCopy) (location, *obstacle) {
	hasSeveralSources := slices.ContainsFunc(copiedBy.artifact, func(step copyStep) bool {
		return step.isLocal && step.alias != copiedBy.step.alias
	})
	if copiedBy.step.gitRepository == nil || hasSeveralSources {
		ignore := remote.ReadGitRepository(copiedBy.step.gitRepository).Ignore
		if !ignore.ChecksOutPartOf(dir) {
			// This is not certain, because spec.include may bring the folder.
			copied := r.inputsOf([]generatedArtifact{copiedBy.artifact})
			return location{}, &obstacle{
				reason: fmt.Sprintf("sparseCheckout may leave folder %q out of the source", dir),
				cause:  causeFluxSource,
				inputs: copied.Files,
				digest: copied.Digest,
			}
		}
		return location{dir: dir, ignore: ignore, copiedBy: copiedBy}, nil
	}

	folder, failure := r.resolveGitFolder(r.followIncludes(cluster, copiedBy.step.gitRepository, dir))
	folder.copiedBy = copiedBy
	return folder, failure
}

// followIncludes returns the GitRepository that really holds a folder, and the folder's path in it.
// With spec.include, a GitRepository copies fromPath of another GitRepository to its own toPath.
func (r *run) followIncludes(cluster string, source map[string]any, dir string) (map[string]any, string) {
	namespace := values.StringAt(source, "metadata", "namespace")

	for _, include := range values.MapsAt(source, "spec", "include") {
		name := values.StringAt(include, "repository", "name")
		included := r.objects.find(objectKey{cluster: cluster, kind: "GitRepository", namespace: namespace, name: name})

		toPath := path.Join(".", cmp.Or(values.StringAt(include, "toPath"), name))
		rest, isInside := strings.CutPrefix(dir+"/", toPath+"/")
		if isInside && included != nil {
			return included, path.Join(".", values.StringAt(include, "fromPath"), rest)
		}
	}

	return source, dir
}

// resolveGitFolder opens the revision that a GitRepository names, and returns the location of a folder in it.
func (r *run) resolveGitFolder(source map[string]any, pathInSource string) (location, *obstacle) {
	git := remote.ReadGitRepository(source)
	if git.Bootstrap && r.repository.isDir(pathInSource) {
		git.Ref = "" // Even a cluster that follows tags gets the work tree, with the next tag.
	}

	tree, err := r.openGitRepository(git, pathInSource)
	if err != nil {
		isRevisionMissing := errors.Is(err, remote.ErrNoRevision)
		return location{}, &obstacle{
			reason:    err.Error(),
			cause:     remote.Cause,
			remedy:    remote.Remedy(err),
			certain:   isRevisionMissing,
			notServed: isRevisionMissing,
		}
	}

	mountPoint := r.repository.files.mount(tree, git.URL, git.Ref)
	dir, ok := resolve(mountPoint, pathInSource)
	if !ok || !r.repository.isDir(dir) || remote.EmptySubmodule(tree.Files, pathInSource) != "" {
		return location{}, &obstacle{
			reason:  fmt.Sprintf("folder %q not found", tree.Label(pathInSource)),
			cause:   remote.CauseNotCheckedOut,
			remedy:  remote.RemedyCheckOut,
			certain: tree.Lacks(pathInSource),
		}
	}

	if !git.Ignore.ChecksOutPartOf(pathInSource) {
		reason := fmt.Sprintf("sparseCheckout leaves folder %q out of the source", pathInSource)
		return location{}, &obstacle{reason: reason, certain: true}
	}
	return location{dir: dir, ignore: git.Ignore, hasGitRepository: true}, nil
}

// openGitRepository returns the files of a GitRepository. The resolver may guess that the URL is the checked
// repository. That guess is only accepted if dir is an existing subfolder of the checked repository.
func (r *run) openGitRepository(git remote.GitRepository, dir string) (remote.Tree, error) {
	resolver := r.repository.files.resolver
	tree, err := git.Open(resolver.Open, dir)
	if err != nil {
		return remote.Tree{}, err
	}

	isGuess := tree.Key == "" && !git.Bootstrap && !resolver.Is(git.URL)
	if !isGuess {
		return tree, nil
	}
	if dir != "." && r.repository.isDir(dir) {
		return tree, nil
	}
	return git.Open(resolver.OpenOther, dir)
}

// findLocalFolder looks for the path of a Kustomization in the checked repository.
func (r *run) findLocalFolder(kustomization *fluxKustomization, specPath string) (string, bool) {
	dir, ok := resolve(".", "./"+strings.TrimLeft(specPath, "/"))
	if !ok {
		return "", false
	}
	if r.repository.isDir(dir) {
		return dir, true
	}
	if kustomization.Spec.SourceRef.Kind == "GitRepository" {
		return "", false
	}

	// An OCI artifact often holds only one folder of the repository, and its paths start there.
	// Try each folder above the file of the Kustomization, the outermost first.
	file := kustomization.position("metadata", "name").File
	artifactRoot := "."
	for segment := range strings.SplitSeq(path.Dir(file), "/") {
		artifactRoot = path.Join(artifactRoot, segment)
		if candidate := path.Join(artifactRoot, dir); r.repository.isDir(candidate) {
			return candidate, true
		}
	}
	return "", false
}
