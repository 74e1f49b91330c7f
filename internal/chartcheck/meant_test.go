package chartcheck_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// refusing is a chart with a named template that may refuse its values, as library charts do, so that the error names no line of it.
func refusing(t *testing.T, defaults, template string) *chart.Chart {
	t.Helper()
	c, err := chart.FromFiles([]chart.File{
		{Name: "Chart.yaml", Data: []byte("apiVersion: v2\nname: web\nversion: 1.0.0\n")},
		{Name: "values.yaml", Data: []byte(defaults)},
		{Name: "templates/_checks.tpl", Data: []byte(`{{ define "checks" }}` + template + `{{ end }}`)},
		{Name: "templates/all.yaml", Data: []byte(`{{ include "checks" . }}`)},
	}, chart.DefaultLimits())
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestARefusalIsToldAtTheValueThatIsMeant(t *testing.T) {
	const (
		services = `{{ range $name, $s := .Values.service }}{{ if not $s.target }}{{ fail (printf "target field is required for Service. (service: %s)" $name) }}{{ end }}
			{{ if not (hasKey $.Values.workloads $s.target) }}{{ fail (printf "No workload found (service: '%s', target: '%s')" $name $s.target) }}{{ end }}{{ end }}`
		volumes = `{{ range .Values.volumes }}{{ if not (has .type (list "claim" "empty")) }}{{ fail (printf "Not a valid volumes.type (%s)" .type) }}{{ end }}{{ end }}`
		paths   = `{{ range $name, $i := .Values.ingress }}{{ if $i.enabled }}{{ range $i.hosts }}{{ range .paths }}{{ if not .port }}{{ fail (printf "No port configured. (ingress: %s, path: %s)" $name .path) }}{{ end }}{{ end }}{{ end }}{{ end }}{{ end }}`
		modes   = `{{ $one := int .Values.singleBinary.replicas }}{{ $many := int .Values.scalable.replicas }}{{ if and (gt $one 0) (gt $many 0) }}{{ fail "You have more than zero replicas for both the single binary and the scalable targets. See https://docs.example.com/storage.size" }}{{ end }}`
	)
	for name, c := range map[string]struct{ defaults, template, values, want string }{
		"a key in parentheses": {"workloads: {main: {}}", services,
			"{workloads: {main: {a: b}}, service: {main: {port: 1}, target: {target: main}}}", "spec.values.service.main"},
		"a value that others need": {"workloads: {main: {}}", services,
			"{service: {main: {target: mian, port: 1}, other: {target: main}}}", "spec.values.service.main.target"},
		"a path without the keys in its middle": {"volumes: {config: {type: empty}}", volumes,
			"{volumes: {config: {type: empty}, data: {type: claims, size: 1Gi}}}", "spec.values.volumes.data.type"},
		"an entry of a list": {"ingress: {}", paths,
			"{ingress: {main: {enabled: true, hosts: [{host: a.example.com, paths: [{path: /api, port: 1}, {path: /web}]}]}}}", "spec.values.ingress.main.hosts[0].paths[1].path"},
		"words that are one key": {"{singleBinary: {replicas: 0}, scalable: {replicas: 3}, storage: {size: 1}}", modes,
			"{a: {replicas: 1}, singleBinary: {replicas: 1}, storage: {size: 2}}", "spec.values.singleBinary.replicas"},
		"one of two that exclude each other": {"{}", `{{ if and .Values.pdb.min .Values.pdb.max }}{{ fail "set either min or max" }}{{ end }}`,
			"{pdb: {enabled: true, min: 1, max: 2}}", "spec.values.pdb.max"},
		"a value whose default is refused as well": {"service: {type: None}", `{{ if ne .Values.service.type "Internal" }}{{ fail "Selected service type is not supported" }}{{ end }}`,
			"{port: 1, service: {port: 1, type: External}}", "spec.values.service.type"},
		"a path that is not set": {"{}", `{{ if .Values.config }}{{ $_ := .Values.config.version | required ".Values.config.version must be set" }}{{ end }}`,
			"{config: {level: debug}}", "spec.values.config.version"},
		"a value that the text does not name": {"{}", `{{ if eq (toString .Values.size) "9" }}{{ fail "this is too much" }}{{ end }}`,
			"{port: 1, size: 9, host: a}", "spec.values.size"},
		"a map with a missing key that the text does not place": {"{}", `{{ if not .Values.workloads }}{{ fail "nothing to run" }}{{ end }}
			{{ range .Values.volumes }}{{ if eq (toString .type) "nfs" }}{{ $_ := required "server not set" .server }}{{ else }}{{ $_ := required "type not set" .type }}{{ end }}{{ end }}`,
			"{port: 1, workloads: {a: {b: c}}, volumes: {config: {type: empty}, media: {type: nfs, size: 1}}}", "spec.values.volumes.media"},
		"a single key with a dot before it": {"{}", `{{ if .Values.secrets }}{{ fail "'.secrets' has been removed, use '.store.secret' instead" }}{{ end }}{{ $_ := .Values.store.secret }}`,
			"{store: {size: 1}, secrets: {a: b}}", "spec.values.secrets"},
		"nothing that a person wrote": {"{}", `{{ fail "the port of the cluster is never right" }}`,
			"{port: 1, host: a}", "spec.values"},
	} {
		t.Run(name, func(t *testing.T) {
			var written map[string]any
			if err := yaml.Unmarshal([]byte(c.values), &written); err != nil {
				t.Fatal(err)
			}
			release := chartcheck.Release{
				Key: object.ReleaseKey{Namespace: "apps", Name: "web"}, Chart: refusing(t, c.defaults, c.template),
				Effective:    values.Merge(values.Tree(values.FreeForm, "spec.values", written)),
				Capabilities: render.Capabilities{KubeVersion: "1.34.0", APIVersions: []string{"v1"}}, Fields: chartcheck.Fields{Spec: "spec", Chart: "spec.chart"},
			}
			_, faults, err := release.Render(t.Context(), build.Tools(render.Render))
			if err == nil {
				t.Fatal("the chart refuses nothing")
			}
			var got []string
			for _, f := range faults {
				got = append(got, f.Field)
			}
			if diff := cmp.Diff(c.want, strings.Join(got, " ")); diff != "" {
				t.Errorf("-want +got:\n%s\n%+v", diff, faults)
			}
		})
	}
}
