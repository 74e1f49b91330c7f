package fakeharbor

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

func (h *Harbor) webhooks() {
	const at = "/projects/{project}/webhook/policies"
	h.handle("GET "+at, h.partsOf("webhooks"))
	h.handle("GET "+at+"/{id}", h.oneOf("webhooks"))
	h.handle("DELETE "+at+"/{id}", h.deleteOf("webhooks"))
	h.handle("POST "+at, func(w http.ResponseWriter, r *http.Request) {
		_, project, ok := h.project(w, r)
		if !ok {
			return
		}
		if o, ok := h.webhook(w, r, project, 0); ok {
			created(w, r, h.add("webhooks", o))
		}
	})
	h.handle("PUT "+at+"/{id}", func(w http.ResponseWriter, r *http.Request) {
		old, id, ok := h.part(w, r, "webhooks")
		if !ok {
			return
		}
		if o, ok := h.webhook(w, r, whole(old, "project"), id); ok {
			// Harbor takes the creation time from the request.
			o["id"], o["creation_time"] = float64(id), cmp.Or(text(o, "creation_time"), "0001-01-01T00:00:00.000Z")
			h.objects["webhooks"][id] = o
		}
	})
}

// webhook reads a policy as Harbor keeps it: enabled is false where it is absent, and http targets get a format.
func (h *Harbor) webhook(w http.ResponseWriter, r *http.Request, project, id int64) (Object, bool) {
	o, ok := body(w, r)
	if !ok {
		return nil, false
	}
	events := []any{
		"PUSH_ARTIFACT", "PULL_ARTIFACT", "DELETE_ARTIFACT", "QUOTA_EXCEED", "QUOTA_WARNING", "SCANNING_FAILED", "SCANNING_STOPPED",
		"SCANNING_COMPLETED", "REPLICATION", "TAG_RETENTION",
	}
	named, _ := o["event_types"].([]any)
	targets, _ := o["targets"].([]any)
	if len(named) == 0 || len(targets) == 0 || slices.ContainsFunc(named, func(e any) bool { return !slices.Contains(events, e) }) {
		refuse(w, http.StatusBadRequest, "empty or unsupported event types or targets")
		return nil, false
	}
	for _, t := range targets {
		target, _ := t.(Object)
		kind, format := text(target, "type"), text(target, "payload_format")
		if kind != "http" && kind != "slack" || kind == "slack" && format != "" || text(target, "address") == "" {
			refuse(w, http.StatusBadRequest, "unsupported target, or set payload format is not allowed for slack")
			return nil, false
		}
		if kind == "http" && format == "" {
			target["payload_format"] = "Default"
		}
		if h.version == Patched215 {
			target["address"] = rewriteWebhookAddress(text(target, "address"))
		}
	}
	o["project"], o["enabled"] = float64(project), o["enabled"] == true
	if h.taken("webhooks", o, id, "project", "name") {
		refuse(w, http.StatusConflict, "webhook policy "+text(o, "name")+" already exists")
		return nil, false
	}
	return o, true
}

// rewriteWebhookAddress returns an address as Harbor 2.15.5 stores it: without a login or a trailing slash, with its
// host in lower case, and with its path escaped.
func rewriteWebhookAddress(address string) string {
	parsed, err := url.ParseRequestURI(strings.TrimRight(strings.Trim(address, " "), "/"))
	if err != nil {
		return address
	}

	parsed.Host = strings.ToLower(parsed.Host)
	parsed.User = nil
	return parsed.String()
}
