package fakeharbor

import (
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// artifacts registers the routes for the stored "artifacts". Each has a repository ("project/name"), a digest and
// tags. An index has references, and a signed artifact has accessories; both name other artifacts.
func (h *Harbor) artifacts() {
	h.handle("GET /projects/{project}/repositories", h.listRepositories)
	h.handle("GET /projects/{project}/repositories/{repository}/artifacts", h.listArtifacts)
	h.handle("GET /projects/{project}/repositories/{repository}/artifacts/{digest}", h.getArtifact)
}

// listRepositories answers with the repositories of a project that have an artifact.
func (h *Harbor) listRepositories(w http.ResponseWriter, r *http.Request) {
	var repositories []Object
	for _, artifact := range h.sorted("artifacts") {
		name := artifact["repository"]
		if !slices.ContainsFunc(repositories, func(known Object) bool { return known["name"] == name }) {
			repositories = append(repositories, Object{"name": name})
		}
	}

	list(w, r, repositories, func(repository Object) bool {
		return strings.HasPrefix(text(repository, "name"), r.PathValue("project")+"/")
	})
}

// listArtifacts answers with the artifacts of a repository, and shows their accessories only on request.
func (h *Harbor) listArtifacts(w http.ResponseWriter, r *http.Request) {
	repository, ok := repositoryOf(w, r)
	if !ok {
		return
	}

	artifacts := h.listed(repository)
	if len(artifacts) == 0 && !h.olderThan(Development) {
		refuse(w, http.StatusNotFound, "repository "+repository+" not found")
		return
	}

	if r.URL.Query().Get("with_accessory") != "true" {
		for i, artifact := range artifacts {
			artifacts[i] = maps.Clone(artifact)
			delete(artifacts[i], "accessories")
		}
	}

	list(w, r, artifacts, func(Object) bool { return true })
}

// getArtifact answers with the artifact of a digest.
func (h *Harbor) getArtifact(w http.ResponseWriter, r *http.Request) {
	repository, ok := repositoryOf(w, r)
	if !ok {
		return
	}

	artifact := h.artifact(repository, r.PathValue("digest"))
	if artifact == nil {
		refuse(w, http.StatusNotFound, "artifact not found")
		return
	}

	send(w, artifact)
}

// repositoryOf returns "project/name" for a request. It answers 404 unless slashes in the name are escaped twice.
func repositoryOf(w http.ResponseWriter, r *http.Request) (string, bool) {
	name, err := url.PathUnescape(r.PathValue("repository"))
	if err != nil || strings.Contains(r.PathValue("repository"), "/") {
		refuse(w, http.StatusNotFound, "path "+r.URL.Path+" was not found")
		return "", false
	}
	return r.PathValue("project") + "/" + name, true
}

// listed returns the artifacts of a repository, newest first, without accessories and without the children of indexes
// that have no tag.
func (h *Harbor) listed(repository string) []Object {
	all := slices.DeleteFunc(h.sorted("artifacts"), func(o Object) bool { return o["repository"] != repository })
	var children, accessories []string
	for _, o := range all {
		children = append(children, texts(o, "references", "child_digest")...)
		accessories = append(accessories, texts(o, "accessories", "digest")...)
	}

	all = slices.DeleteFunc(all, func(o Object) bool {
		untaggedChild := len(texts(o, "tags", "name")) == 0 && slices.Contains(children, text(o, "digest"))
		return untaggedChild || slices.Contains(accessories, text(o, "digest"))
	})
	slices.Reverse(all)
	slices.SortStableFunc(all, func(a, b Object) int {
		return strings.Compare(text(b, "push_time"), text(a, "push_time"))
	})
	return all
}

// artifact returns the artifact with a digest, or nil.
func (h *Harbor) artifact(repository, digest string) Object {
	for _, o := range h.objects["artifacts"] {
		if o["repository"] == repository && o["digest"] == digest {
			return o
		}
	}
	return nil
}

// repositories counts those of a project. A test may also set the number in the project.
func (h *Harbor) repositories(project Object) int64 {
	names := map[string]bool{}
	for _, o := range h.objects["artifacts"] {
		if strings.HasPrefix(text(o, "repository"), text(project, "name")+"/") {
			names[text(o, "repository")] = true
		}
	}
	return max(int64(len(names)), whole(project, "repo_count"))
}

// entriesOf returns the objects in a list field.
func entriesOf(o Object, field string) []Object {
	items, _ := o[field].([]any)
	var out []Object
	for _, item := range items {
		entry, _ := item.(Object)
		out = append(out, entry)
	}
	return out
}

// texts returns one string of each object in a list field: texts(artifact, "tags", "name") are the tags' names.
func texts(o Object, field, of string) []string {
	var out []string
	for _, entry := range entriesOf(o, field) {
		out = append(out, text(entry, of))
	}
	return out
}
