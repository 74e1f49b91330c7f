package admit_test

import (
	"slices"
	"testing"
	"testing/fstest"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// copyingTemplate copies the maps "database" and "server" key by key, as the published charts do with their database,
// and prints "pool", "queue" and "cache" whole. Only a component that is off reads sslMode.
const copyingTemplate = `{{- $db := dict }}
{{- range $key, $value := .Values.database }}{{ $_ := set $db $key $value }}{{ end }}
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data:
  url: db://{{ $db.username }}@{{ $db.host }}
  {{- if .Values.vault }}
  mode: {{ $db.sslMode }}
  {{- end }}
  pool: {{ .Values.pool.name }}
  options: {{ toJson .Values.pool | quote }}
  {{- $server := dict }}
  {{- range $key, $value := .Values.server }}{{ $_ := set $server $key $value }}{{ end }}
  port: {{ quote $server.port }}
  peers: "{{ range until (int $server.peers) }}{{ if gt . 9 }}{{ fail "a long loop" }}{{ end }}x{{ end }}"
  {{- if gt .Values.queue.depth 100.0 }}{{ fail "the queue is too deep" }}{{ end }}
  queue: {{ toJson .Values.queue | quote }}
  ttl: {{ quote .Values.cache.ttl }}
  cache: {{ toJson .Values.cache | quote }}
`

const copiedDefaults = `
database: {host: db}
pool: {name: main}
server: {port: 4, peers: 2}
queue: {depth: 10}
cache: {ttl: 60}
`

// A template that copies or prints a map touches all its keys. One more render, with marked values, shows which of
// them reach the output.
func TestReviewFindsTheUnusedKeysOfACopiedMapWithFewRenders(t *testing.T) {
	const chartYAML = "{apiVersion: v2, name: gitlab, version: 10.4.1, appVersion: v19.4.1}"
	catalogue := build.Catalogue(t, fstest.MapFS{
		"gitlab/Chart.yaml":              {Data: []byte(chartYAML)},
		"gitlab/values.yaml":             {Data: []byte(copiedDefaults)},
		"gitlab/templates/settings.yaml": {Data: []byte(copyingTemplate)},
	})

	tests := []struct {
		name         string
		values       string
		wantWarnings []string // Each is "key: remedy". The remedy may be empty.
		wantRenders  int
	}{
		{
			name:        "accepts a key that is read from the copy",
			values:      "database: {username: a}",
			wantRenders: 1,
		},
		{
			name:        "accepts a key that has a default",
			values:      "server: {port: 2}",
			wantRenders: 1,
		},
		{
			name:        "accepts a new key of a printed map of strings",
			values:      "pool: {size: 3}",
			wantRenders: 2,
		},
		{
			name:        "accepts a new key of a printed map of numbers",
			values:      "cache: {size: 3}",
			wantRenders: 2,
		},
		{
			name:         "warns of a misspelled key",
			values:       "database: {usernam: a}",
			wantWarnings: []string{`database.usernam: did you mean "username"?`},
			wantRenders:  2,
		},
		{
			name:         "does not suggest a key of a component that is off",
			values:       "database: {sslmode: all}",
			wantWarnings: []string{"database.sslmode: "},
			wantRenders:  2,
		},
		{
			name:         "checks several keys in one render",
			values:       "database: {tls: true, user: a}, pool: {size: 3}",
			wantWarnings: []string{"database.tls: ", `database.user: did you mean "username"?`},
			wantRenders:  2,
		},
		{
			name:         "warns of a key beside the bound of a loop",
			values:       "server: {forks: 2}",
			wantWarnings: []string{"server.forks: "},
			wantRenders:  2,
		},
		{
			name:        "gives up if the chart refuses the marked queue depth",
			values:      "queue: {size: 3}",
			wantRenders: 2,
		},
		{
			name:         "renders again after that refusal if another key is undecided",
			values:       "queue: {size: 3}, database: {tls: true}",
			wantWarnings: []string{"database.tls: "},
			wantRenders:  3,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			renders := 0
			reviewer := build.Reviewer(t, build.Facts{Offline: true, Charts: catalogue}, countingRenderer(&renders))

			review := mustReview(t, reviewer, admit.Request{New: coreWithValues(t, tt.values)})

			if got := unknownKeysWithRemedies(review.Verdict); !slices.Equal(got, tt.wantWarnings) {
				t.Errorf("warnings = %q, want %q", got, tt.wantWarnings)
			}
			if renders != tt.wantRenders {
				t.Errorf("renders = %d, want %d", renders, tt.wantRenders)
			}
		})
	}
}
