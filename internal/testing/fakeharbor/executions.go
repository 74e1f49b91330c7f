package fakeharbor

import (
	"io"
	"net/http"
	"slices"
)

// executions registers the routes for runs of retention policies.
// The tasks of every run are the stored "tasks", each with repository, total, retained and log.
func (h *Harbor) executions() {
	h.handle("POST /retentions/{id}/executions", h.startExecution)
	h.handle("GET /retentions/{id}/executions", h.listExecutions)
	h.handle("PATCH /retentions/{policy}/executions/{id}", h.stopExecution)
	h.handle("GET /retentions/{id}/executions/{execution}/tasks", func(w http.ResponseWriter, r *http.Request) {
		list(w, r, h.sorted("tasks"), func(Object) bool { return true })
	})
	h.handle("GET /retentions/{policy}/executions/{execution}/tasks/{id}", h.getTaskLog)
}

// startExecution starts a manual run of a policy.
func (h *Harbor) startExecution(w http.ResponseWriter, r *http.Request) {
	if _, ok := h.retention(r); !ok {
		refuse(w, http.StatusBadRequest, "no such Retention policy with id "+r.PathValue("id"))
		return
	}

	request, ok := body(w, r)
	if !ok {
		return
	}

	run := Object{
		"policy":  r.PathValue("id"),
		"dry_run": request["dry_run"] == true,
		"status":  "Running",
		"trigger": "Manual",
	}

	created(w, r, h.add("executions", run))
}

// listExecutions answers with the runs of a policy, and advances them. A run is Running when it is first listed.
// A dry run succeeds right after that. A real run deletes and succeeds when it is listed again, unless it was stopped.
func (h *Harbor) listExecutions(w http.ResponseWriter, r *http.Request) {
	policy, ok := h.retention(r)
	if !ok {
		refuse(w, http.StatusBadRequest, "no such Retention policy with id "+r.PathValue("id"))
		return
	}

	runs := slices.DeleteFunc(h.sorted("executions"), func(run Object) bool {
		return run["policy"] != r.PathValue("id")
	})
	for _, run := range runs {
		if run["status"] == "Running" && run["listed"] == true {
			h.runRetention(policy)
			run["status"] = "Success"
		}
	}

	list(w, r, runs, func(Object) bool { return true })

	for _, run := range runs {
		run["listed"] = true
		if run["status"] == "Running" && run["dry_run"] == true {
			run["status"] = "Success"
		}
	}
}

// stopExecution stops a run, unless it has ended.
func (h *Harbor) stopExecution(w http.ResponseWriter, r *http.Request) {
	change, ok := body(w, r)
	if !ok {
		return
	}
	if change["action"] != "stop" {
		refuse(w, http.StatusBadRequest, "action should be 'stop'")
		return
	}
	if run, _, ok := h.find(w, r, "executions"); ok && run["status"] == "Running" {
		run["status"] = "Stopped"
	}
}

// getTaskLog answers with the log of a task, as plain text.
func (h *Harbor) getTaskLog(w http.ResponseWriter, r *http.Request) {
	if task, _, ok := h.find(w, r, "tasks"); ok {
		_, _ = io.WriteString(w, text(task, "log"))
	}
}

// proxyRetention is the policy that Harbor gives a new proxy cache.
func proxyRetention(project int64) Object {
	all := func(decoration string) []any {
		return []any{Object{"kind": "doublestar", "decoration": decoration, "pattern": "**"}}
	}
	return Object{
		"project":   float64(project),
		"algorithm": "or",
		"scope":     Object{"level": "project", "ref": float64(project)},
		"trigger":   Object{"kind": "Schedule", "settings": Object{"cron": "0 0 0 * * *"}},
		"rules": []any{Object{
			"action":          "retain",
			"template":        "nDaysSinceLastPull",
			"params":          Object{"nDaysSinceLastPull": 7.0},
			"tag_selectors":   all("matches"),
			"scope_selectors": Object{"repository": all("repoMatches")},
		}},
	}
}
