package fakeharbor

import (
	"net/http"
	"strings"
)

func (h *Harbor) replications() {
	h.handle("GET /replication/policies", func(w http.ResponseWriter, r *http.Request) {
		shown := h.sorted("replications")
		for i, o := range shown {
			shown[i] = replicationShown(o)
		}
		list(w, r, shown, func(Object) bool { return true })
	})
	h.handle("GET /replication/policies/{id}", func(w http.ResponseWriter, r *http.Request) {
		if o, _, ok := h.find(w, r, "replications"); ok {
			send(w, replicationShown(o))
		}
	})
	h.handle("POST /replication/policies", func(w http.ResponseWriter, r *http.Request) {
		if o, ok := h.replication(w, r, 0); ok {
			created(w, r, h.add("replications", o))
		}
	})
	h.handle("PUT /replication/policies/{id}", func(w http.ResponseWriter, r *http.Request) {
		is, id, ok := h.find(w, r, "replications")
		if !ok {
			return
		}
		if o, ok := h.replication(w, r, id); ok {
			o["id"], o["creation_time"] = is["id"], is["creation_time"]
			h.objects["replications"][id] = o
		}
	})
	h.handle("DELETE /replication/policies/{id}", func(w http.ResponseWriter, r *http.Request) {
		if _, id, ok := h.find(w, r, "replications"); ok {
			delete(h.objects["replications"], id)
		}
	})
}

// replication reads a policy as Harbor does: what a body leaves out is false or empty, also in a change.
func (h *Harbor) replication(w http.ResponseWriter, r *http.Request, id int64) (Object, bool) {
	o, ok := body(w, r)
	if !ok {
		return nil, false
	}
	out := Object{"name": text(o, "name"), "description": text(o, "description"), "dest_namespace": text(o, "dest_namespace")}
	for _, flag := range []string{"deletion", "override", "enabled", "copy_by_chunk", "single_active_replication"} {
		out[flag] = o[flag] == true
	}
	if h.olderThan("2.14.0") {
		delete(out, "single_active_replication")
	}
	out["replicate_deletion"] = out["deletion"]
	out["speed"] = max(0, float64(whole(o, "speed")))
	out["dest_namespace_replace_count"] = -1.0
	if count, named := o["dest_namespace_replace_count"]; named {
		out["dest_namespace_replace_count"] = count
	}
	remote := 0
	for _, side := range []string{"src_registry", "dest_registry"} {
		at, _ := o[side].(Object)
		if out[side] = (Object{"id": 0.0, "name": "Local", "type": "harbor"}); whole(at, "id") == 0 {
			continue
		}
		remote++
		is, known := h.objects["registries"][whole(at, "id")]
		if !known {
			refuse(w, http.StatusNotFound, "registry not found")
			return nil, false
		}
		out[side] = registryShown(is)
	}
	if remote != 1 {
		refuse(w, http.StatusBadRequest, "either src_registry or dest_registry should be empty and the other one shouldn't be empty")
		return nil, false
	}
	if filters := objectsIn(o, "filters"); len(filters) > 0 {
		out["filters"] = o["filters"]
	}
	if out["trigger"] = o["trigger"]; !h.replicable(w, out, id) {
		return nil, false
	}
	return out, true
}

// replicable checks the trigger, the filters and the name.
func (h *Harbor) replicable(w http.ResponseWriter, o Object, id int64) bool {
	trigger, _ := o["trigger"].(Object)
	settings, _ := trigger["trigger_settings"].(Object)
	cron := strings.Fields(text(settings, "cron"))
	for _, f := range objectsIn(o, "filters") {
		_, isList := f["value"].([]any)
		if isList != (text(f, "type") == "label") || text(f, "decoration") != "" && text(f, "type") != "label" && text(f, "type") != "tag" {
			refuse(w, http.StatusBadRequest, "invalid filter")
			return false
		}
	}
	switch kind := text(trigger, "type"); {
	case text(o, "name") == "":
		refuse(w, http.StatusBadRequest, "empty name")
	case trigger != nil && kind != "manual" && kind != "event_based" && kind != "scheduled":
		refuse(w, http.StatusBadRequest, "invalid trigger type")
	case kind == "scheduled" && (len(cron) != 6 || cron[0] != "0" || cron[1] == "*"):
		refuse(w, http.StatusBadRequest, "invalid cron string for scheduled trigger")
	case kind == "scheduled" && h.refuseDatelessCron(w, text(settings, "cron")):
	case kind == "event_based" && o["single_active_replication"] == true:
		refuse(w, http.StatusInternalServerError, "internal server error")
	case h.taken("replications", o, id, "name"):
		refuse(w, http.StatusConflict, "replication policy "+text(o, "name")+" already exists")
	default:
		return true
	}
	return false
}

// replicationShown leaves out that a policy is off.
func replicationShown(o Object) Object {
	if o["enabled"] != true {
		return without(o, "enabled")
	}
	return o
}
