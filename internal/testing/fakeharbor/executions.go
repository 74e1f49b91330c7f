package fakeharbor

import (
	"io"
	"net/http"
	"slices"
)

// executions answers for runs of retention policies. A run is Running when it is first listed, and then succeeds. One that is not a dry run
// deletes when it is listed again, unless it was stopped. The tasks of any run are the objects of the sort "tasks", each with repository, total,
// retained and log.
func (h *Harbor) executions() {
	const at = "/retentions/{id}/executions"
	h.handle("POST "+at, func(w http.ResponseWriter, r *http.Request) {
		if _, ok := h.retention(r); !ok {
			refuse(w, http.StatusBadRequest, "no such Retention policy with id "+r.PathValue("id"))
		} else if o, ok := body(w, r); ok {
			created(w, r, h.add("executions", Object{"policy": r.PathValue("id"), "dry_run": o["dry_run"] == true, "status": "Running", "trigger": "Manual"}))
		}
	})
	h.handle("GET "+at, func(w http.ResponseWriter, r *http.Request) {
		if _, ok := h.retention(r); !ok {
			refuse(w, http.StatusBadRequest, "no such Retention policy with id "+r.PathValue("id"))
			return
		}

		runs := slices.DeleteFunc(h.sorted("executions"), func(o Object) bool { return o["policy"] != r.PathValue("id") })
		for _, o := range runs {
			if policy, ok := h.retention(r); ok && o["status"] == "Running" && o["listed"] == true {
				h.runRetention(policy)
				o["status"] = "Success"
			}
		}
		list(w, r, runs, func(Object) bool { return true })
		for _, o := range runs {
			if o["listed"] = true; o["status"] == "Running" && o["dry_run"] == true {
				o["status"] = "Success"
			}
		}
	})
	h.handle("PATCH /retentions/{policy}/executions/{id}", func(w http.ResponseWriter, r *http.Request) {
		change, ok := body(w, r)
		if !ok {
			return
		}
		if change["action"] != "stop" {
			refuse(w, http.StatusBadRequest, "action should be 'stop'")
		} else if o, _, ok := h.find(w, r, "executions"); ok && o["status"] == "Running" {
			o["status"] = "Stopped"
		}
	})
	h.handle("GET "+at+"/{execution}/tasks", func(w http.ResponseWriter, r *http.Request) {
		list(w, r, h.sorted("tasks"), func(Object) bool { return true })
	})
	h.handle("GET /retentions/{policy}/executions/{execution}/tasks/{id}", func(w http.ResponseWriter, r *http.Request) {
		if o, _, ok := h.find(w, r, "tasks"); ok {
			_, _ = io.WriteString(w, text(o, "log"))
		}
	})
}

// proxyRetention is the policy that Harbor gives a new proxy cache.
func proxyRetention(project int64) Object {
	all := func(decoration string) []any {
		return []any{Object{"kind": "doublestar", "decoration": decoration, "pattern": "**"}}
	}
	return Object{
		"project": float64(project), "algorithm": "or", "scope": Object{"level": "project", "ref": float64(project)},
		"trigger": Object{"kind": "Schedule", "settings": Object{"cron": "0 0 0 * * *"}},
		"rules": []any{Object{
			"action": "retain", "template": "nDaysSinceLastPull", "params": Object{"nDaysSinceLastPull": 7.0},
			"tag_selectors": all("matches"), "scope_selectors": Object{"repository": all("repoMatches")},
		}},
	}
}
