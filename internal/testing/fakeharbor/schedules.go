package fakeharbor

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
)

// schedules answers for the jobs gc, purgeaudit and scanAll. Each is the one object of its sort, or none.
func (h *Harbor) schedules() {
	for _, job := range []string{"gc", "purgeaudit", "scanAll"} {
		at := "/system/" + job + "/schedule"
		h.handle("GET "+at, func(w http.ResponseWriter, _ *http.Request) {
			if !h.scannable(w, job) {
				return
			}
			for _, o := range h.objects[job] {
				send(w, scheduleShown(job, o))
			}
		})
		h.handle("PUT "+at, func(w http.ResponseWriter, r *http.Request) { h.setSchedule(w, r, job) })
	}
}

// scannable refuses what has to do with scans as long as there is no default scanner.
func (h *Harbor) scannable(w http.ResponseWriter, job string) bool {
	if job == "scanAll" && !h.taken("scanners", Object{"is_default": true}, 0, "is_default") {
		refuse(w, http.StatusPreconditionFailed, "no scanner is configured, it's not possible to scan")
		return false
	}
	return true
}

// scheduleShown has the parameters in a text, without that of a dry run for gc, and none for scanAll.
func scheduleShown(job string, o Object) Object {
	parameters, _ := o["parameters"].(Object)
	if job == "gc" {
		parameters = without(parameters, "dry_run")
	}
	text, _ := json.Marshal(parameters)
	schedule, _ := o["schedule"].(Object)
	shown := without(schedule)
	shown["next_scheduled_time"] = "0001-01-01T00:00:00.000Z"
	out := Object{"id": o["id"], "schedule": shown}
	if job != "scanAll" {
		out["job_parameters"] = string(text)
	}
	return out
}

func (h *Harbor) setSchedule(w http.ResponseWriter, r *http.Request, job string) {
	o, ok := body(w, r)
	if !ok || !h.scannable(w, job) {
		return
	}
	schedule, _ := o["schedule"].(Object)
	parameters, _ := o["parameters"].(Object)
	workers, counted := parameters["workers"]

	maxWorkers := int64(10)
	purgeSelector := "include_event_types"
	if h.olderThan("2.13.0") {
		maxWorkers = 5
		purgeSelector = "include_operations"
	}

	switch kind := text(schedule, "type"); {
	case schedule == nil || job == "gc" && parameters == nil:
		w.WriteHeader(http.StatusInternalServerError)
	case job == "gc" && counted && (whole(parameters, "workers") < 1 || whole(parameters, "workers") > maxWorkers):
		refuse(w, http.StatusBadRequest, "workers must be between 1 and "+decimal(maxWorkers))
	case job == "purgeaudit" && parameters["audit_retention_hour"] == nil:
		refuse(w, http.StatusBadRequest, "audit_retention_hour should provide")
	case job == "purgeaudit" && parameters[purgeSelector] == nil:
		refuse(w, http.StatusBadRequest, purgeSelector+" should provide")
	case job == "scanAll" && kind == "Manual":
		refuse(w, http.StatusBadRequest, "fail to update scan all schedule as wrong schedule type: Manual")
	case kind == "None":
		delete(h.objects, job)
	case !slices.Contains([]string{"Hourly", "Daily", "Weekly", "Custom"}, kind):
		// Harbor answers that all is well, and does nothing.
	case len(strings.Fields(text(schedule, "cron"))) != 6:
		refuse(w, http.StatusBadRequest, "invalid cron string")
	case h.refuseDatelessCron(w, text(schedule, "cron")):
	default:
		if delete(h.objects, job); job == "gc" && workers == nil {
			parameters["workers"] = 0.0
		}
		h.add(job, Object{"schedule": schedule, "parameters": parameters})
	}
}
