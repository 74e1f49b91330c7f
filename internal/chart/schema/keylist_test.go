package schema

import (
	"fmt"
	"strings"
	"testing"
)

func TestAWrongKeyGetsASafeSuggestionOrTheKeysOfItsMap(t *testing.T) {
	mailer := readingChart(t, "mailer", "{smtp: {address: a, port: 1, workerProcesses: 1}}",
		`{{ .Values.smtp.domain }}{{ if .Values.smtp.workerPool }}{{ fail "removed" }}{{ end }}`)
	mailer.values["smtp"].(map[string]any)["neverRead"] = "a"

	relay := readingChart(t, "relay", "{smtp: {address: a}}",
		`{{ .Values.smtp.login.user }}{{ if .Values.smtp.pool.size }}{{ fail "removed" }}{{ end }}`+
			`{{ if and .Values.smtp.auth (not .Values.smtp.login.user) }}{{ fail "needs a user" }}{{ end }}`)

	const workerDefaults = `
image: w
global: {image: {registry: a}}
logFormat: {style: a}
probe: {periodSeconds: 1}
init:
  logFormat: a
  probe: {periodSeconds: 1, failureThreshold: 1}`
	worker := readingChart(t, "worker", workerDefaults, "{{ if .Values.global.app.site_agent.enabled }}{{ end }}")
	site := readingChart(t, "site", "{global: {app: {site_agent: {secret: a}}, image: {pullPolicy: a}}}", "")
	site.charts = []made{{name: "suite", charts: []made{worker}}}

	// A warning lists the "known keys" if it has no suggestion.
	tests := []struct {
		name     string
		chart    made
		values   string
		wantText string
	}{
		{
			name:     "lists the closest key first, and no removed or unread key",
			chart:    mailer,
			values:   "smtp: {workers: 2}",
			wantText: "known keys: workerProcesses, address, domain, port;",
		},
		{
			name:     "lists an undeclared map and a flag that needs another key, and no removed map",
			chart:    relay,
			values:   "smtp: {workers: 2}",
			wantText: "known keys: address, auth, login;",
		},
		{
			name:     "suggests no removed key",
			chart:    mailer,
			values:   "smtp: {workerPol: 2}",
			wantText: "known keys: workerProcesses,",
		},
		{
			name:     "neither suggests nor lists a global of a disabled subchart",
			chart:    shopWithStats(t),
			values:   "global: {scrapeIntervall: 2}",
			wantText: "known keys: mail, proxy, region, tls;",
		},
		{
			name:     "suggests a global of an enabled subchart",
			chart:    shopWithStats(t),
			values:   "{global: {scrapeIntervall: 2}, stats: {install: true}}",
			wantText: `did you mean "scrapeInterval"?`,
		},
		{
			name:     "suggests a disabled subchart that the user named",
			chart:    shopWithStats(t),
			values:   "statsRetention: 2",
			wantText: `move it to "stats.retention"`,
		},
		{
			name:     "suggests a disabled subchart that the user misspelled",
			chart:    shopWithStats(t),
			values:   "statss: {install: true}",
			wantText: `did you mean "stats"?`,
		},
		{
			name:     "suggests no farther key if the nearest has another type",
			chart:    site,
			values:   "worker: {logFormat: json}",
			wantText: "known keys:",
		},
		{
			name:     "suggests no farther map if the nearest does not read the entry",
			chart:    site,
			values:   "worker: {probe: {failureThreshold: 2}}",
			wantText: "known keys:",
		},
		{
			name:     "suggests no global registry that only a subchart declares",
			chart:    site,
			values:   "global: {imageRegistry: example.com}",
			wantText: "known keys:",
		},
		{
			name:     "suggests no undeclared switch",
			chart:    site,
			values:   "site-agent: {enabled: false}",
			wantText: "known keys:",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			written := freeFormValues(decode(t, tt.values))

			warnings, err := NewChecker().Unknown(t.Context(), tt.chart.chart(t), written, nil)
			if err != nil {
				t.Fatalf("Unknown() error = %v", err)
			}
			if len(warnings) != 1 {
				t.Fatalf("warnings = %q, want one", lines(warnings))
			}

			if got := warnings[0].Text(); !strings.Contains(got, tt.wantText) {
				t.Errorf("warning = %q, want it to contain %q", got, tt.wantText)
			}
		})
	}
}

func TestTheListedKeysLeaveOutAKeyThatTheSchemaRefuses(t *testing.T) {
	const schema = `{"additionalProperties": false, "properties": {"address": {}, "workerPool": false}}`
	mailer := made{name: "mailer", schema: schema}.chart(t)

	got := lines(check(t, NewChecker(), mailer, freeFormValues(decode(t, "threads: 2"))))

	if want := "known keys: address;"; len(got) != 1 || !strings.Contains(got[0], want) {
		t.Errorf("findings = %q, want one with %q", got, want)
	}
}

func TestALongListOfKeysKeepsTheClosestAndCountsTheRest(t *testing.T) {
	keys := keyList{settings: []string{"workerProcesses"}}
	for i := range 100 {
		keys.settings = append(keys.settings, fmt.Sprintf("setting%02d", i))
	}

	got := keys.note("workers")

	if want := "known keys: workerProcesses, setting00,"; !strings.HasPrefix(got, want) {
		t.Errorf("note = %q, want it to start with %q", got, want)
	}
	if want := "setting12 and 87 more"; !strings.HasSuffix(got, want) {
		t.Errorf("note = %q, want it to end with %q", got, want)
	}
}
