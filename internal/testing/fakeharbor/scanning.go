package fakeharbor

import "net/http"

// scanning answers for the scanner of a project and for the system CVE allowlist.
func (h *Harbor) scanning() {
	h.handle("GET /projects/{project}/scanner", h.projectScanner)
	h.handle("GET /projects/{project}/scanner/candidates", func(w http.ResponseWriter, r *http.Request) {
		shown := h.sorted("scanners")
		for i, o := range shown {
			shown[i] = without(o, "access_credential", "id")
		}
		list(w, r, shown, func(Object) bool { return true })
	})
	h.handle("PUT /projects/{project}/scanner", func(w http.ResponseWriter, r *http.Request) {
		if project, _, ok := h.project(w, r); ok {
			if choice, ok := body(w, r); ok {
				project["scanner"] = choice["uuid"]
			}
		}
	})
	h.handle("GET /system/CVEAllowlist", func(w http.ResponseWriter, _ *http.Request) {
		allowlist := Object{"items": []any{}}
		if stored := h.sorted("allowlist"); len(stored) > 0 {
			allowlist = stored[0]
		}
		send(w, allowlist)
	})
	h.handle("PUT /system/CVEAllowlist", func(w http.ResponseWriter, r *http.Request) {
		if o, ok := body(w, r); ok {
			h.objects["allowlist"] = map[int64]Object{1: o}
		}
	})
}

// projectScanner answers with the chosen scanner, else the default one, else nothing.
func (h *Harbor) projectScanner(w http.ResponseWriter, r *http.Request) {
	project, _, ok := h.project(w, r)
	if !ok {
		return
	}

	found := Object{}
	for _, o := range h.sorted("scanners") {
		isChosen := o["uuid"] == project["scanner"]
		isFallback := len(found) == 0 && o["is_default"] == true
		if isChosen || isFallback {
			found = without(o, "access_credential", "id")
		}
	}

	send(w, found)
}
