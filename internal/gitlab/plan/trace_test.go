package plan_test

import (
	"context"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// touchy is a chart without a schema that trips over wrong values in the ways published charts do.
func touchy() fstest.MapFS {
	file := func(text string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(text)} }
	return fstest.MapFS{
		"gitlab/Chart.yaml":  file("apiVersion: v2\nname: gitlab\nversion: " + target + "\ndependencies: [{name: part, version: 1.0.0}]\n"),
		"gitlab/values.yaml": file("tls: {secret: s}\nbucket: b\nlabels: {}\nstore: {kind: disk}\nextraEnv: {}\n"),
		"gitlab/templates/NOTES.txt": file(`{{ if eq .Values.store.kind "tape" }}{{ fail "\nCONFIGURATION CHECKS:\n\nstore:\n    Tape is slow.\n    Set ` + "`store.kind`" + ` to disk.\n\npart:\n    It needs a token in config.token.\n" }}{{ end }}
{{ if and (eq (toString .Values.a) "1") (eq (toString .Values.b) "2") }}{{ fail "these two do not go together" }}{{ end }}`),
		"gitlab/templates/a.yaml": file(`apiVersion: v1
kind: ConfigMap
metadata: {name: c-{{ .Values | toYaml | sha256sum | trunc 7 }}, labels: {{ .Values.labels | toJson }}}
data: {secret: {{ .Values.tls.secret | quote }}}
---
apiVersion: v1
kind: Pod
metadata: {name: p}
spec: {volumes: {{ if or .Values.x .Values.y }}none{{ else }}[]{{ end }}, containers: [{name: a, image: a, env: [{name: B, value: {{ .Values.bucket }}}], volumeMounts: {{ .Values.mounts | default list | toJson }}}]}
{{ tpl (default "" .Values.motd) . }}`),
		"gitlab/charts/part/Chart.yaml":  file("apiVersion: v2\nname: part\nversion: 1.0.0\n"),
		"gitlab/charts/part/values.yaml": file("config: {url: u, token: t}\n"),
		"gitlab/charts/part/templates/a.yaml": file(`{{ with .Values.config }}{{ $_ := .url }}{{ end }}
{{ if .Values.on }}{{ $_ := required "a name is needed" .Values.name }}{{ end }}`),
	}
}

// TestAProblemOfTheTemplatesIsToldAtTheValueBehindIt renders for real, each problem with what else a person wrote around it.
func TestAProblemOfTheTemplatesIsToldAtTheValueBehindIt(t *testing.T) {
	const written = "spec.chart.values."
	for name, c := range map[string]struct {
		values string
		want   []string // field: beginning of the message
	}{
		"text for a map that a template reads":  {`{"tls":"on"}`, []string{written + "tls: must be a map, not text: line 4, at tls.secret"}},
		"a map for text without a default":      {`{"motd":{"a":"b"}}`, []string{written + "motd: line 10, at motd: expected text, found a map"}},
		"text for the map of a subchart's part": {`{"part":{"config":"x"}}`, []string{written + "part.config: must be a map, not text: line 1, at .url (chart"}},
		"a list where the object has text":      {`{"bucket":["x","y z"]}`, []string{written + "bucket: renders Pod p, whose spec.containers[0].env[0].value"}},
		"a map where the object has a list":     {`{"mounts":{"a":"b"}}`, []string{written + "mounts: renders Pod p, whose spec.containers[0].volumeMounts must be a list, not a map"}},
		"a number where the object has text":    {`{"labels":{"a":"b","size":5}}`, []string{written + "labels.size: renders ConfigMap c-"}},
		"what a chart names in its own words": {`{"store":{"kind":"tape"}}`, []string{
			written + "part.config.token: part: It needs a token in config.token.", written + "store.kind: store: Tape is slow.\n    Set `store.kind` to disk.",
		}},
		"a value that is needed":          {`{"part":{"on":true}}`, []string{written + "part.name: a name is needed"}},
		"one of two that exclude another": {`{"a":1,"b":2,"tls":{"secret":"t"}}`, []string{written + "a: these two do not go together"}},
		"one of a value, and one that either of two brings": {`{"mounts":{"a":"b"},"x":true,"y":true}`, []string{
			written + "mounts: renders Pod p, whose", written + "y: renders Pod p, whose spec.volumes must be a list, not a string",
		}},
		"two problems, one behind another": {`{"tls":"on","bucket":{"a":"b"}}`, []string{written + "bucket: must be text, not a map", written + "tls: must be a map, not text"}},
	} {
		t.Run(name, func(t *testing.T) {
			facts := &build.Facts{Charts: build.Catalogue(t, touchy())}
			core := instance(strings.Replace(c.values, "{", `{"extraEnv":{"A":"1","C":"2"},`, 1))
			core.Namespace = "team"
			p, err := plan.Compose(t.Context(), build.Tools(render.Render), gather(t, facts, core), plan.Options{})
			if err != nil {
				t.Fatal(err)
			}
			got := []string{}
			for i, f := range (finding.Verdict{Faults: p.Render(t.Context(), build.Tools(render.Render))}).Sorted().Faults {
				line := f.Field + ": " + f.Text()
				if i < len(c.want) && strings.HasPrefix(line, c.want[i]) {
					line = c.want[i]
				}
				got = append(got, line)
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

// TestTheSearchForAValueEnds: a chart that always refuses is not rendered for every value a person wrote.
func TestTheSearchForAValueEnds(t *testing.T) {
	renders := 0
	tools := build.Tools(func(context.Context, render.Request) (render.Result, error) {
		renders++
		return render.Result{}, &render.Error{Kind: render.Template, Text: "broken"}
	})
	facts := &build.Facts{Charts: build.Catalogue(t, touchy())}
	many := make([]string, 5000)
	for i := range many {
		many[i] = `"k` + strings.Repeat("x", i%50) + `":{"a` + strings.Repeat("y", i/50) + `":1}`
	}
	p, err := plan.Compose(t.Context(), tools, gather(t, facts, instance("{"+strings.Join(many, ",")+"}")), plan.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if faults := p.Render(t.Context(), tools); len(faults) != 1 || faults[0].Field != "spec.chart.values" || renders > 17 {
		t.Errorf("%d renders: %+v", renders, faults)
	}
}
