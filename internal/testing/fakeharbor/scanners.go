package fakeharbor

import (
	"fmt"
	"net/http"
	"strings"
)

func (h *Harbor) scanners() {
	h.handle("GET /scanners", func(w http.ResponseWriter, r *http.Request) {
		shown := h.sorted("scanners")
		for i, o := range shown {
			shown[i] = without(o, "access_credential", "id")
		}
		list(w, r, shown, func(Object) bool { return true })
	})
	h.handle("GET /scanners/{uuid}", func(w http.ResponseWriter, r *http.Request) {
		if o, _, ok := h.scanner(w, r); ok {
			send(w, without(o, "access_credential", "id"))
		}
	})
	h.handle("POST /scanners", func(w http.ResponseWriter, r *http.Request) {
		o, ok := h.registration(w, r, 0)
		if !ok {
			return
		}
		if strings.Contains(text(o, "url"), "://"+Dead) || lockedOut(text(o, "url"), text(o, "access_credential")) {
			refuse(w, http.StatusInternalServerError, "internal server error")
			return
		}
		o["is_default"] = len(h.objects["scanners"]) == 0
		h.add("scanners", o)
		h.scannersMade++
		o["uuid"] = fmt.Sprintf("00000000-0000-4000-8000-%012d", h.scannersMade)
		w.Header().Set("Location", r.URL.Path+"/"+text(o, "uuid"))
		w.WriteHeader(http.StatusCreated)
	})
	h.handle("PUT /scanners/{uuid}", func(w http.ResponseWriter, r *http.Request) {
		is, id, ok := h.scanner(w, r)
		if !ok {
			return
		}
		o, ok := h.registration(w, r, id)
		if !ok {
			return
		}
		if is["is_default"] == true && o["disabled"] == true {
			refuse(w, http.StatusInternalServerError, "internal server error")
			return
		}
		o["id"], o["uuid"], o["is_default"] = is["id"], is["uuid"], is["is_default"]
		h.objects["scanners"][id] = o
	})
	h.handle("PATCH /scanners/{uuid}", h.promote)
	h.handle("DELETE /scanners/{uuid}", func(w http.ResponseWriter, r *http.Request) {
		if o, id, ok := h.scanner(w, r); ok {
			delete(h.objects["scanners"], id)
			send(w, without(o, "access_credential", "id"))
		}
	})
}

// promote makes a scanner the default one.
func (h *Harbor) promote(w http.ResponseWriter, r *http.Request) {
	o, _, ok := h.scanner(w, r)
	if !ok {
		return
	}
	change, ok := body(w, r)
	if !ok || change["is_default"] != true {
		return
	}
	if o["disabled"] == true {
		refuse(w, http.StatusNotFound, "set default failed")
		return
	}
	for _, other := range h.objects["scanners"] {
		other["is_default"] = other["id"] == o["id"]
	}
}

func (h *Harbor) scanner(w http.ResponseWriter, r *http.Request) (Object, int64, bool) {
	for id, o := range h.objects["scanners"] {
		if text(o, "uuid") == r.PathValue("uuid") {
			return o, id, true
		}
	}
	refuse(w, http.StatusNotFound, "scanner "+r.PathValue("uuid")+" not found")
	return nil, 0, false
}

// registration reads the body of a scanner: what it leaves out is false or empty.
func (h *Harbor) registration(w http.ResponseWriter, r *http.Request, id int64) (Object, bool) {
	o, ok := body(w, r)
	if !ok {
		return nil, false
	}
	out := Object{}
	for _, field := range []string{"name", "description", "url", "auth", "access_credential"} {
		out[field] = text(o, field)
	}
	for _, flag := range []string{"skip_certVerify", "use_internal_addr", "disabled"} {
		out[flag] = o[flag] == true
	}
	if out["auth"] != "" && out["access_credential"] == "" {
		out["access_credential"] = text(h.objects["scanners"][id], "access_credential")
	}
	out["url"] = h.normalizeURL(text(out, "url"))
	switch auth := text(out, "auth"); {
	case text(out, "name") == "" || text(out, "name") == "Trivy" || !strings.HasPrefix(text(out, "url"), "http"):
		refuse(w, http.StatusBadRequest, "missing or reserved name, or invalid URL")
	case auth != "" && auth != "Basic" && auth != "Bearer" && auth != "APIKey":
		refuse(w, http.StatusBadRequest, "auth type "+auth+" is not supported")
	case auth != "" && text(out, "access_credential") == "":
		refuse(w, http.StatusBadRequest, "access_credential is required for auth type "+auth)
	case id != 0 && h.taken("scanners", out, id, "url"):
		refuse(w, http.StatusInternalServerError, "internal server error")
	case h.taken("scanners", out, id, "name") || h.taken("scanners", out, id, "url"):
		refuse(w, http.StatusConflict, "a scanner of this name or url exists")
	default:
		return out, true
	}
	return nil, false
}
