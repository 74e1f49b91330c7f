package fakeharbor

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

const (
	membersPerTeam = 3
	robotsPerTeam  = 2
)

// AddTeams fills an empty Harbor with the projects team0001, team0002 and so on, whose IDs are their numbers.
// Each project has three members and two robots.
func (h *Harbor) AddTeams(tb testing.TB, count int) {
	tb.Helper()

	for user := range membersPerTeam {
		h.post(tb, "/users", fmt.Sprintf(
			`{"username": "dev%[1]d", "email": "dev%[1]d@example.com", "realname": "Dev", "password": %q}`,
			user, Password))
	}

	for id := 1; id <= count; id++ {
		name := fmt.Sprintf("team%04d", id)
		h.post(tb, "/projects", fmt.Sprintf(`{"project_name": %q, "metadata": {"public": "false"}}`, name))

		for user := range membersPerTeam {
			h.post(tb, "/projects/"+name+"/members",
				fmt.Sprintf(`{"role_id": 2, "member_user": {"username": "dev%d"}}`, user))
		}
		for robot := range robotsPerTeam {
			h.post(tb, "/robots", fmt.Sprintf(`{"name": "ci%d", "level": "project", "duration": -1, "permissions": [
				{"kind": "project", "namespace": %q, "access": [{"resource": "repository", "action": "pull"}]}]}`,
				robot, name))
		}
	}
}

// AddPolicies gives each project of AddTeams a label, a webhook, an immutable tag rule and a retention policy.
func (h *Harbor) AddPolicies(tb testing.TB) {
	tb.Helper()

	const selectors = `"tag_selectors": [{"kind": "doublestar", "decoration": "matches", "pattern": "v*"}],
		"scope_selectors": {"repository": [{"kind": "doublestar", "decoration": "repoMatches", "pattern": "**"}]}`

	for id := 1; id <= len(h.Objects("projects")); id++ {
		project := fmt.Sprint("/projects/", id)
		h.post(tb, "/labels", fmt.Sprintf(`{"name": "approved", "scope": "p", "project_id": %d}`, id))
		h.post(tb, project+"/webhook/policies", `{"name": "chat", "enabled": true, "event_types": ["PUSH_ARTIFACT"],
			"targets": [{"type": "http", "address": "https://chat.example.com/hook"}]}`)
		h.post(tb, project+"/immutabletagrules",
			`{"action": "immutable", "template": "immutable_template", `+selectors+`}`)
		h.post(tb, "/retentions", fmt.Sprintf(`{"algorithm": "or", "scope": {"level": "project", "ref": %d},
			"trigger": {"kind": "Schedule", "settings": {"cron": ""}},
			"rules": [{"action": "retain", "template": "always", "params": {}, %s}]}`, id, selectors))
	}
}

// post creates an object as the administrator.
func (h *Harbor) post(tb testing.TB, path, body string) {
	tb.Helper()

	request := httptest.NewRequestWithContext(tb.Context(), http.MethodPost, Prefix+path, strings.NewReader(body))
	request.Header.Set("Content-Type", "application/json")
	request.SetBasicAuth(Admin, Password)

	response := httptest.NewRecorder()
	h.ServeHTTP(response, request)
	if response.Code != http.StatusCreated {
		tb.Fatalf("POST %s = %d %s, want 201", path, response.Code, response.Body)
	}
}
