package build

import (
	"fmt"
	"path"
	"strings"
)

// sourceFolder returns the folder of this repository that a Kustomization applies, or why it applies none.
func (r *run) sourceFolder(cluster string, k *fluxKustomization) (dir, reason string) {
	ref := k.Spec.SourceRef
	if ref.Namespace == "" {
		ref.Namespace = k.Metadata.Namespace
	}
	source := fmt.Sprintf("%s %s/%s", ref.Kind, ref.Namespace, ref.Name)
	wanted := k.Spec.Path
	if ref.Kind == "ExternalArtifact" {
		translated, found := r.artifactPath(cluster, ref.Namespace, ref.Name, wanted)
		if !found {
			return "", fmt.Sprintf("its source %s is not made from folders of this repository", source)
		}
		wanted = translated
	}
	dir, ok := r.locate(ref.Kind, k, wanted)
	url := ""
	if object := r.objects.find(objectKey{cluster, ref.Kind, ref.Namespace, ref.Name}); object != nil {
		url = textAt(object, "spec", "url")
	}
	here := url != "" && repositoryName(url) == repositoryName(r.options.Remote)
	switch {
	case ok && (dir != "." || here || ref.Name == "flux-system"):
		return dir, ""
	case here || url == "" || ref.Name == "flux-system":
		return "", fmt.Sprintf("its folder %q is not in this repository", path.Clean(wanted))
	default:
		return "", fmt.Sprintf("its source %s is another repository", source)
	}
}

// locate finds the folder of a path. An OCI artifact often holds one folder of the repository, so its paths start there: in
// a folder above the file of the Kustomization.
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

// repositoryName reduces the URLs of a repository to one form: the same one can be cloned over SSH and over HTTPS.
func repositoryName(url string) string {
	url = strings.ToLower(strings.TrimSpace(url))
	if _, rest, found := strings.Cut(url, "://"); found {
		url = rest
	}
	if _, rest, found := strings.Cut(url, "@"); found {
		url = rest
	}
	return strings.TrimSuffix(strings.TrimSuffix(strings.Replace(url, ":", "/", 1), "/"), ".git")
}

// artifactPath translates a path inside an ExternalArtifact into one of this repository. An ArtifactGenerator makes it by
// copying folders.
func (r *run) artifactPath(cluster, namespace, name, wanted string) (string, bool) {
	wanted = path.Join("/", wanted)
	for _, generator := range r.objects.all(cluster, "ArtifactGenerator", namespace) {
		artifacts, _ := at(generator, "spec", "artifacts").([]any)
		for _, entry := range artifacts {
			artifact, _ := entry.(map[string]any)
			if textAt(artifact, "name") != name {
				continue
			}
			steps, _ := at(artifact, "copy").([]any)
			for _, entry := range steps {
				step, _ := entry.(map[string]any)
				if found, ok := translate(textAt(step, "from"), textAt(step, "to"), wanted); ok {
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
