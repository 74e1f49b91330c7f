package fakeharbor

import (
	"net/http"
)

func (h *Harbor) retentions() {
	h.handle("POST /retentions", h.addRetention)
	// Harbor answers for a policy that does not exist as if it had failed.
	h.handle("GET /retentions/{id}", func(w http.ResponseWriter, r *http.Request) {
		o, ok := h.retention(r)
		if !ok {
			refuse(w, http.StatusInternalServerError, "internal server error")
			return
		}
		if cron, _ := cronOf(o); cron != "" {
			settings(o)["next_scheduled_time"] = "2030-01-01T00:00:00Z"
		}
		send(w, o)
	})
	h.handle("PUT /retentions/{id}", h.changeRetention)
	h.handle("DELETE /retentions/{id}", func(w http.ResponseWriter, r *http.Request) {
		o, ok := h.retention(r)
		switch {
		case !ok:
			refuse(w, http.StatusBadRequest, "no such Retention policy with id "+r.PathValue("id"))
		case noCron(o):
			w.WriteHeader(http.StatusInternalServerError)
		default:
			h.deleteRetention(o)
		}
	})
}

func (h *Harbor) retention(r *http.Request) (Object, bool) {
	for id, o := range h.objects["retentions"] {
		if decimal(id) == r.PathValue("id") {
			return o, true
		}
	}
	return nil, false
}

func trigger(o Object) Object { t, _ := o["trigger"].(Object); return t }

func settings(o Object) Object { s, _ := trigger(o)["settings"].(Object); return s }

func cronOf(o Object) (string, bool) { cron, ok := settings(o)["cron"].(string); return cron, ok }

// noCron tells a schedule without the key cron, on which Harbor fails.
func noCron(o Object) bool {
	_, has := cronOf(o)
	return text(trigger(o), "kind") == "Schedule" && !has
}

func (h *Harbor) addRetention(w http.ResponseWriter, r *http.Request) {
	o, ok := body(w, r)
	if !ok {
		return
	}
	scope, _ := o["scope"].(Object)
	rules, _ := o["rules"].([]any)
	project, known := h.objects["projects"][whole(scope, "ref")]
	o["project"] = scope["ref"]
	switch {
	case trigger(o) == nil:
		w.WriteHeader(http.StatusInternalServerError)
	case len(rules) > 15 || text(scope, "level") != "project" || !known:
		refuse(w, http.StatusBadRequest, "invalid Project id, or more than 15 rules")
	case h.refuseDatelessCron(w, text(settings(o), "cron")):
	case h.retentionOf(project) != "":
		refuse(w, http.StatusBadRequest, "project already has retention policy "+h.retentionOf(project))
	default:
		created(w, r, h.add("retentions", o))
	}
}

// changeRetention changes a policy. A schedule needs a cron, before and after; an empty one only counts where there was a schedule before.
func (h *Harbor) changeRetention(w http.ResponseWriter, r *http.Request) {
	change, ok := body(w, r)
	if !ok {
		return
	}
	o, ok := h.retention(r)
	scope, _ := change["scope"].(Object)
	was, is := text(trigger(o), "kind"), text(trigger(change), "kind")
	cron, _ := cronOf(change)
	switch {
	case !ok || whole(scope, "ref") != whole(o, "project"):
		refuse(w, http.StatusNotFound, "the retention policy id "+r.PathValue("id")+" does not match")
	case was == is && is == "Schedule" && (noCron(o) || noCron(change)), was == is && is != "Schedule" && is != "", was != is && is == "Schedule" && cron == "":
		w.WriteHeader(http.StatusInternalServerError)
	case h.refuseDatelessCron(w, cron):
	default:
		for _, field := range []string{"rules", "trigger", "algorithm"} {
			o[field] = change[field]
		}
	}
}
