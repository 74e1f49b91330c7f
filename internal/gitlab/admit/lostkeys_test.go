package admit_test

import (
	"context"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// copyingChart copies a map, as the published charts do with their database. Only a component that is off reads sslMode.
const copyingChart = `{{- $db := dict }}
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

func TestLostKeysCostOneRender(t *testing.T) {
	catalogue := build.Catalogue(t, fstest.MapFS{
		"gitlab/Chart.yaml":              {Data: []byte("{apiVersion: v2, name: gitlab, version: 10.4.1, appVersion: v19.4.1}")},
		"gitlab/values.yaml":             {Data: []byte(copiedDefaults)},
		"gitlab/templates/settings.yaml": {Data: []byte(copyingChart)},
	})
	for written, want := range map[string]struct {
		renders  int
		findings string
	}{
		"database: {username: a}":                         {1, ""},
		"pool: {size: 3}":                                 {2, ""},
		"database: {usernam: a}":                          {2, `database.usernam did you mean "username"?`},
		"database: {sslmode: all}":                        {2, "database.sslmode"},
		"database: {tls: true, user: a}, pool: {size: 3}": {2, `database.tls database.user did you mean "username"?`},
		"server: {port: 2}":                               {1, ""},
		"server: {forks: 2}":                              {2, "server.forks"},
		"cache: {size: 3}":                                {2, ""},
		// The chart refuses the marked depth, which costs a further render only if other keys wait for an answer.
		"queue: {size: 3}":                        {2, ""},
		"queue: {size: 3}, database: {tls: true}": {3, "database.tls"},
	} {
		renders := 0
		r := build.Reviewer(t, build.Facts{Offline: true, Charts: catalogue}, func(ctx context.Context, req render.Request) (render.Result, error) {
			renders++
			return render.Render(ctx, req)
		})
		review, err := r.Review(t.Context(), admit.Request{New: object(t, good+"  chart: {values: {"+written+"}}\n", "")})
		if err != nil {
			t.Fatal(err)
		}
		var found []string
		for _, f := range review.Verdict.Faults {
			if f.Code == finding.UnknownValue {
				found = append(found, strings.TrimSpace(strings.TrimPrefix(f.Field, "spec.chart.values.")+" "+f.Remedy))
			}
		}
		if strings.Join(found, " ") != want.findings || renders != want.renders {
			t.Errorf("%s: got %q after %d renders, want %v", written, found, renders, want)
		}
	}
}
