package fakeharbor

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// artifacts lists the objects of the sort "artifacts". Each has a repository, named with its project, a digest and tags.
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
	h.handle("GET /projects/{project}/repositories/{repository}/artifacts", func(w http.ResponseWriter, r *http.Request) {
		name, err := url.PathUnescape(r.PathValue("repository"))
		if err != nil || strings.Contains(r.PathValue("repository"), "/") {
			refuse(w, http.StatusNotFound, "path "+r.URL.Path+" was not found")
			return
		}
		newestFirst := h.sorted("artifacts")
		slices.SortStableFunc(newestFirst, func(a, b Object) int { return strings.Compare(text(b, "push_time"), text(a, "push_time")) })
		list(w, r, newestFirst, func(o Object) bool { return o["repository"] == r.PathValue("project")+"/"+name })
	})
}
