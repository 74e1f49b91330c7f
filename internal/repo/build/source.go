package build

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// location is the folder that a Flux Kustomization applies, with what its source leaves out.
type location struct {
	dir    string
	ignore remote.Filter
	// known says that the source is a GitRepository in the files, so that it has no other patterns.
	known bool
}

// obstacle says why something is not built. It is certain if the controller fails as well.
type obstacle struct {
	reason, cause, remedy string
	certain               bool
	// ofEnvFile is that of Problem.
	ofEnvFile bool
	// ofEmptyBase says that the kustomization file of a base is empty.
	ofEmptyBase bool
	// notServed says that a Git server does not have the revision to build.
	notServed bool
	// inputs are the files whose content may cause it.
	inputs []string
	// fix corrects a certain failure, whereas remedy gets a skipped build checked.
	fix string
}

// sourceFolder returns the folder that a Kustomization applies, or why it applies none.
func (r *run) sourceFolder(cluster string, k *fluxKustomization) (location, *obstacle) {
	ref := k.Spec.SourceRef
	wanted := k.Spec.Path
	ref.Namespace = cmp.Or(ref.Namespace, k.Metadata.Namespace)
	if strings.Contains(wanted, "${") {
		return location{}, &obstacle{
			reason: fmt.Sprintf("its path %q has a variable", wanted),
			cause:  causeVariable,
			remedy: remedyVariable,
		}
	}

	source := r.objects.find(objectKey{cluster, ref.Kind, ref.Namespace, ref.Name})
	if ref.Kind == "GitRepository" && source != nil {
		return r.gitFolder(cluster, source, strings.TrimPrefix(path.Clean("/"+wanted), "/"))
	}

	found := true
	if ref.Kind == "ExternalArtifact" {
		wanted, found = r.artifactPath(cluster, ref.Namespace, ref.Name, wanted)
	}

	dir, ok := r.locate(ref.Kind, k, wanted)
	if found && ok && (dir != "." || ref.Name == remote.Bootstrap) {
		return location{dir: dir, ignore: remote.ReadGitRepository(source).Ignore}, nil
	}

	reason := fmt.Sprintf(
		"folder %q of %s %s/%s is not in this repository",
		path.Clean(k.Spec.Path),
		ref.Kind,
		ref.Namespace,
		ref.Name,
	)
	return location{}, &obstacle{reason: reason, cause: "Flux source not available"}
}

// gitFolder returns a folder of a GitRepository, or of one that it includes.
func (r *run) gitFolder(cluster string, source map[string]any, wanted string) (location, *obstacle) {
	includes, _ := values.At(source, "spec", "include").([]any)
	for _, entry := range includes {
		include, _ := entry.(map[string]any)
		name := values.StringAt(include, "repository", "name")
		rest, below := strings.CutPrefix(
			wanted+"/",
			path.Join(".", cmp.Or(values.StringAt(include, "toPath"), name))+"/",
		)
		other := r.objects.find(
			objectKey{cluster, "GitRepository", values.StringAt(source, "metadata", "namespace"), name},
		)
		if below && other != nil {
			source, wanted = other, path.Join(".", values.StringAt(include, "fromPath"), rest)
			break
		}
	}

	files := r.repository.files
	wanted = path.Clean(wanted)
	git := remote.ReadGitRepository(source)
	if git.Bootstrap && r.repository.isDir(wanted) {
		git.Ref = "" // A cluster that follows tags gets the work tree with the next one.
	}

	tree, err := git.Open(files.resolver.Open, wanted)
	if err == nil && tree.Key == "" && !git.Bootstrap && !files.resolver.Is(git.URL) &&
		(wanted == "." || !r.repository.isDir(wanted)) {
		tree, err = git.Open(files.resolver.OpenOther, wanted)
	}
	if err != nil {
		notServed := errors.Is(err, remote.ErrNoRevision)
		return location{}, &obstacle{
			reason:    err.Error(),
			cause:     remote.Cause,
			remedy:    remote.Remedy(err),
			certain:   notServed,
			notServed: notServed,
		}
	}

	dir, ok := resolve(files.mount(tree, git.URL, git.Ref), wanted)
	if !ok || !r.repository.isDir(dir) || remote.EmptySubmodule(tree.Files, wanted) != "" {
		return location{}, &obstacle{
			reason:  fmt.Sprintf("folder %q not found", tree.Label(wanted)),
			cause:   remote.CauseNotCheckedOut,
			remedy:  remote.RemedyCheckOut,
			certain: tree.Lacks(wanted),
		}
	}
	if !git.Ignore.ChecksOutPartOf(wanted) {
		return location{}, &obstacle{
			reason:  fmt.Sprintf("sparseCheckout leaves folder %q out of the source", wanted),
			certain: true,
		}
	}

	return location{dir: dir, ignore: git.Ignore, known: true}, nil
}

// locate finds the folder of a path. An OCI artifact often holds one folder of the repository, so
// its paths start there: in a folder above the file of the Kustomization.
func (r *run) locate(kind string, k *fluxKustomization, wanted string) (string, bool) {
	dir, ok := resolve(".", "./"+strings.TrimLeft(wanted, "/"))
	if ok && r.repository.isDir(dir) {
		return dir, true
	}
	if !ok || kind == "GitRepository" {
		return "", false
	}

	above := "."
	for part := range strings.SplitSeq(path.Dir(k.position("metadata", "name").File), "/") {
		above = path.Join(above, part)
		if found := path.Join(above, dir); r.repository.isDir(found) {
			return found, true
		}
	}

	return "", false
}

// artifactPath translates a path inside an ExternalArtifact into one of this repository. An
// ArtifactGenerator makes it by copying folders.
func (r *run) artifactPath(cluster, namespace, name, wanted string) (string, bool) {
	wanted = path.Join("/", wanted)
	for _, generator := range r.objects.all(cluster, "ArtifactGenerator", namespace) {
		artifacts, _ := values.At(generator, "spec", "artifacts").([]any)
		for _, entry := range artifacts {
			artifact, _ := entry.(map[string]any)
			if values.StringAt(artifact, "name") != name {
				continue
			}
			steps, _ := values.At(artifact, "copy").([]any)
			for _, entry := range steps {
				step, _ := entry.(map[string]any)
				if found, ok := translate(values.StringAt(step, "from"), values.StringAt(step, "to"), wanted); ok {
					return found, true
				}
			}
		}
	}

	return "", false
}

// translate follows one copy back: with "@repo/apps/**" copied to "@artifact/x/", /x/web is apps/web.
func translate(from, to, wanted string) (string, bool) {
	_, source, ok := strings.Cut(strings.TrimPrefix(from, "@"), "/")
	_, target, isArtifact := strings.Cut(strings.TrimPrefix(to, "@"), "/")
	if !ok || !isArtifact {
		return "", false
	}

	folder := strings.TrimSuffix(source, "**")
	if strings.ContainsAny(folder, "*?[") {
		return "", false
	}
	if folder != "" && !strings.HasSuffix(folder, "/") { // a folder that is copied itself keeps its name
		target = path.Join(target, path.Base(folder))
	}

	target = path.Join("/", target)
	rest, below := strings.CutPrefix(wanted+"/", strings.TrimSuffix(target, "/")+"/")
	if !below {
		return "", false
	}

	return path.Join(".", folder, rest), true
}
