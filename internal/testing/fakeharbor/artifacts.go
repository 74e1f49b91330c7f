package fakeharbor

import (
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// artifacts lists the objects of the sort "artifacts". Each has a repository, named with its project, a digest and tags. An index has
// references, and a signed artifact has accessories; both name other artifacts.
func (h *Harbor) artifacts() {
	h.handle("GET /projects/{project}/repositories", func(w http.ResponseWriter, r *http.Request) {
		var repositories []Object
		for _, o := range h.sorted("artifacts") {
			if !slices.ContainsFunc(repositories, func(known Object) bool { return known["name"] == o["repository"] }) {
				repositories = append(repositories, Object{"name": o["repository"]})
			}
		}
		list(w, r, repositories, func(o Object) bool { return strings.HasPrefix(text(o, "name"), r.PathValue("project")+"/") })
	})
	const at = "GET /projects/{project}/repositories/{repository}/artifacts"
	h.handle(at, func(w http.ResponseWriter, r *http.Request) {
		name, ok := repositoryOf(w, r)
		if !ok {
			return
		}
		listed := h.listed(name)
		for i, o := range listed {
			if r.URL.Query().Get("with_accessory") != "true" {
				listed[i] = maps.Clone(o)
				delete(listed[i], "accessories")
			}
		}
		list(w, r, listed, func(Object) bool { return true })
	})
	h.handle(at+"/{digest}", func(w http.ResponseWriter, r *http.Request) {
		name, ok := repositoryOf(w, r)
		if o := h.artifact(name, r.PathValue("digest")); ok && o != nil {
			send(w, o)
		} else if ok {
			refuse(w, http.StatusNotFound, "artifact not found")
		}
	})
}

func repositoryOf(w http.ResponseWriter, r *http.Request) (string, bool) {
	name, err := url.PathUnescape(r.PathValue("repository"))
	if err != nil || strings.Contains(r.PathValue("repository"), "/") {
		refuse(w, http.StatusNotFound, "path "+r.URL.Path+" was not found")
		return "", false
	}
	return r.PathValue("project") + "/" + name, true
}

// listed returns the artifacts of a repository, newest first, without accessories and without the children of indexes that have no tag.
func (h *Harbor) listed(repository string) []Object {
	all := slices.DeleteFunc(h.sorted("artifacts"), func(o Object) bool { return o["repository"] != repository })
	var children, accessories []string
	for _, o := range all {
		children = append(children, texts(o, "references", "child_digest")...)
		accessories = append(accessories, texts(o, "accessories", "digest")...)
	}
	all = slices.DeleteFunc(all, func(o Object) bool {
		return slices.Contains(accessories, text(o, "digest")) || len(texts(o, "tags", "name")) == 0 && slices.Contains(children, text(o, "digest"))
	})
	slices.Reverse(all)
	slices.SortStableFunc(all, func(a, b Object) int { return strings.Compare(text(b, "push_time"), text(a, "push_time")) })
	return all
}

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

// entriesOf returns the objects in a list, and texts one field of each.
func entriesOf(o Object, field string) []Object {
	items, _ := o[field].([]any)
	var out []Object
	for _, item := range items {
		entry, _ := item.(Object)
		out = append(out, entry)
	}
	return out
}

func texts(o Object, field, of string) []string {
	var out []string
	for _, entry := range entriesOf(o, field) {
		out = append(out, text(entry, of))
	}
	return out
}
