package render

import (
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	engine3 "helm.sh/helm/v3/pkg/engine"
	"helm.sh/helm/v4/pkg/chart/loader/archive"
	loader4 "helm.sh/helm/v4/pkg/chart/v2/loader"
	engine4 "helm.sh/helm/v4/pkg/engine"
	releaseutil4 "helm.sh/helm/v4/pkg/release/v1/util"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

func helm4Request(c *chart.Chart, values map[string]any) Request {
	req := requestFor(c, values)
	req.Helm4 = true
	return req
}

func mustPrepare(t *testing.T, c *chart.Chart) *Prepared {
	t.Helper()
	p, err := Prepare(c)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// agreesWithHelm4 compares two renders of one prepared chart with Helm's own loader and engine, and returns Helm's error.
func agreesWithHelm4(t *testing.T, req Request) error {
	t.Helper()
	var files []*archive.BufferedFile
	for _, f := range req.Chart.Files() {
		files = append(files, &archive.BufferedFile{Name: f.Name, Data: f.Data})
	}
	loaded, err := loader4.LoadFiles(files)
	if err != nil {
		t.Fatal(err)
	}
	p := mustPrepare(t, req.Chart)
	loaded, data, err := mustPrepare(t, req.Chart).helm4Data(isolate(req), loaded)
	if err != nil {
		t.Fatal(err)
	}
	want, wantErr := engine4.Engine{}.RenderWithContext(t.Context(), loaded, data)
	randomName := func(name, _ string) bool { return strings.Contains(name, "/tests/") }
	maps.DeleteFunc(want, randomName)
	for range 2 {
		got, err := p.executeHelm4(t.Context(), isolate(req))
		if (err != nil) != (wantErr != nil) {
			t.Fatalf("got error %v, Helm has %v", err, wantErr)
		}
		maps.DeleteFunc(got.Files, randomName)
		if diff := cmp.Diff(want, got.Files); err == nil && diff != "" {
			t.Fatalf("(-helm +ours):\n%s", diff)
		}
	}
	return wantErr
}

// agreesWithHelm3 compares the operator's render with that of Helm 3's engine.
func agreesWithHelm3(t *testing.T, req Request) {
	t.Helper()
	p := mustPrepare(t, req.Chart)
	c, data, err := mustPrepare(t, req.Chart).helm3Data(isolate(req))
	if err != nil {
		t.Fatal(err)
	}
	want, wantErr := engine3.Render(c, data)
	for range 2 {
		got, err := p.execute(t.Context(), isolate(req))
		if diff := cmp.Diff(want, got.Files); (err != nil) != (wantErr != nil) || err == nil && diff != "" {
			t.Fatalf("got error %v, Helm 3 has %v (-helm +ours):\n%s", err, wantErr, diff)
		}
	}
}

func TestTemplatesAgreeWithHelm(t *testing.T) {
	valid := []string{
		`{{ toYaml .Values }}{{ toYamlPretty .Values.m }}{{ toToml .Values.m }}{{ toJson .Chart }}{{ toJson .Release }}{{ typeOf .Template }}`,
		`{{ range list "" " " "# none" "null" "~" "---" }}{{ set (fromYaml .) "a" 1 }}{{ toJson (fromYaml .) }}{{ toJson (fromYamlArray .) }}{{ end }}`,
		`{{ set (fromToml "") "a" 1 }}{{ set (fromJson "") "a" 1 }}{{ toJson (fromJson "null") }}{{ toJson (fromJsonArray "null") }}`,
		`{{ fromYamlArray "- a" }}{{ fromJsonArray "[1]" }}{{ fromToml "a = 1" }}{{ $_ := set (fromYaml "a: 1") "a" 2 }}{{ fromYaml "a: 1" }}`,
		``, `{{ toYaml .Values }}{{ mustToYaml .Values }}{{ toYamlPretty .Values }}{{ toToml .Values.m }}{{ toJson .Chart }}{{ .Chart.nothing }}`,
		`{{ fromYaml "a: [" }}{{ fromYaml "" }}{{ fromYaml "- a" }}{{ (fromYaml "a: 1").a }}{{ fromJson "x" }}{{ fromJson "{\"a\":1}" }}{{ kindOf (fromYaml "") }}`,
		`{{ fromYamlArray "- a" }}{{ fromJsonArray "[1]" }}{{ fromToml "a = 1" }}{{ durationSeconds "1m" }}{{ durationRoundTo "61s" "1m" }}{{ mustToYaml .Values.no }}`,
		`{{ include "who" . }}{{ template "who" }}{{ include "lib" . }}{{ .Template.Name }}{{ .Subcharts.b.Values.x }}{{ .Files.Get "f" }}{{ (.Files.Glob "f").AsConfig }}`,
		`{{ tpl "{{ define \"who\" }}inner{{ end }}{{ include \"who\" . }}" . }}{{ include "who" . }}{{ tpl "" . }}{{ tpl "{{/* c */}}" . }}{{ tpl "<no value>" . }}`,
		`{{ tpl "{{ tpl .Values.t . }}{{ .Values.no }}{{ template \"who\" }}" . | len }}{{ include (print .Template.BasePath "/_h.tpl") . }}`,
		`{{ .Capabilities.APIVersions.Has "v1" }}{{ "x" | .Capabilities.APIVersions.Has | not }}{{ has "v1" .Capabilities.APIVersions }}{{ .Values.Has }}`,
		`{{ .Capabilities.KubeVersion }}{{ print 1 nil .Values.no }}{{ printf "%s" .Values.no }}{{ seq 3 }}{{ until 2 }}{{ concat (list 1) (list 2) }}{{ keys dict | toJson }}`,
		`{{ required "m" .Values.m }}{{ required "m" false }}{{ lookup "v1" "Secret" "a" "b" }}{{ $_ := set .Values.m "k" (add1 .Values.m.k) }}{{ (deepCopy .).Values.m }}`,
		`{{ $c := deepCopy . }}{{ $_ := set $c.Values.m "k" 9 }}{{ .Values.m }}{{ $c.Files.Get "f" }}{{ typeOf $c.Values }}{{ toJson (omit $c "Capabilities") }}`,
	}
	invalid := []string{
		`{{ deepCopy .Values.no }}`,
		`{{ env "HOME" }}`, `{{ if false }}{{ nothing }}{{ end }}`, `{{ include "none" . }}`, `{{ required "m" "" }}`, `{{ fail "no" }}`, `{{ .Values.no.below }}`,
		`{{ mustToDuration "x" }}`, `{{ tpl "{{" . }}`, `{{ tpl .Values.no . }}`, `{{ fromYamlArray 1 }}`, `{{ define "l" }}{{ include "l" . }}{{ end }}{{ include "l" . }}`,
	}
	for _, text := range slices.Concat(valid, invalid) {
		t.Run(text, func(t *testing.T) {
			c := chartOf(t, map[string]string{
				"Chart.yaml":  "{apiVersion: v2, name: top, version: 1.0.0, dependencies: [{name: sub, version: 1.x, alias: a}, {name: sub, version: 1.x, alias: b}]}",
				"values.yaml": "m: {k: 1, gone: null}\nt: '{{ .Release.Name }}'\n---\nb: {x: 2}\n", "f": "content",
				"templates/t.yaml": text, "templates/_h.tpl": `{{ define "who" }}top{{ end }}`, "templates/_z.tpl": `{{ define "who" }}later{{ end }}`,
				"charts/sub/Chart.yaml": "{apiVersion: v2, name: sub, version: 1.0.0}", "charts/sub/values.yaml": "x: 1",
				"charts/sub/templates/s.yaml": `{{ define "who" }}sub{{ end }}{{ include "who" . }}{{ .Chart.Name }}{{ .Chart.IsRoot }}{{ .Values }}`,
				"charts/lib/Chart.yaml":       "{apiVersion: v2, name: lib, version: 1.0.0, type: library}",
				"charts/lib/templates/_l.tpl": `{{ define "lib" }}lib{{ end }}`, "charts/lib/templates/no.yaml": `{{ broken`,
			})
			agreesWithHelm3(t, requestFor(c, nil))
			if err := agreesWithHelm4(t, helm4Request(c, nil)); (err != nil) != slices.Contains(invalid, text) {
				t.Errorf("Helm's error is %v", err)
			}
		})
	}
}

func TestThePublishedChartAgreesWithHelm4(t *testing.T) {
	if err := agreesWithHelm4(t, helm4Request(published(t), gitlabValues(t))); err != nil {
		t.Fatal(err)
	}
}

func TestSplittingAgreesWithHelm4(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pieces := []string{"---\n", "--- # c\n", "---", "\n", "  ", "a: 1\n", "t: |+\n  ---", "\r\n"}
	for range 2000 {
		var text strings.Builder
		for range random.IntN(10) {
			text.WriteString(pieces[random.IntN(len(pieces))])
		}
		var want []string
		parts := releaseutil4.SplitManifests(text.String())
		for i := range len(parts) {
			want = append(want, parts["manifest-"+strconv.Itoa(i)]+"\n")
		}
		if got := manifest(text.String(), true); !slices.Equal(got, want) {
			t.Fatalf("%q: got %q, want %q", text.String(), got, want)
		}
	}
}

func TestTheLastBlockScalarKeepsItsNewline(t *testing.T) {
	for _, helm4 := range []bool{false, true} {
		for end, want := range map[string]string{"|\n  a": "a\n", "|\n  a\n\n---\n": "a\n", ">\n  a\n": "a\n", "|-\n  a\n": "a"} {
			docs, err := readFile("t.yaml", "apiVersion: v1\nkind: K\nlast: "+end, helm4)
			if err != nil || docs[0].content["last"] != want {
				t.Errorf("%q with Helm 4 %v: got %v (%v), want %q", end, helm4, docs, err, want)
			}
		}
	}
}

func TestTheOutputLimitStopsARenderThatIsUnderWay(t *testing.T) {
	for _, text := range []string{
		`{{ range until 9999 }}{{ range until 9999 }}{{ range until 9999 }}some text{{ end }}{{ end }}{{ end }}`, `{{ repeat 99999999999 "x" }}`,
		`{{ $s := "x" }}{{ range until 99 }}{{ $s = print $s $s }}{{ end }}`, `{{ until 99999999999 }}`, `{{ seq 99999999999 }}`, `{{ indent 99999999999 "" }}`,
		`{{ tpl "{{ range 99999999999 }}some text{{ end }}" . | len }}`, `{{ randAlpha 99999999999 }}`,
	} {
		req := helm4Request(oneTemplate(t, text), nil)
		req.Limits.Output = 1 << 20
		_, err := Render(t.Context(), req)
		if failure, ok := errors.AsType[*Error](err); !ok || failure.Kind != Limit {
			t.Errorf("%s: got %v, want a limit", text, err)
		}
	}
}

func TestAFailureHasNoInlineCredential(t *testing.T) {
	_, err := Render(t.Context(), requestFor(oneTemplate(t, `{{ fail (printf "bad postgres://u:%s@db" .Values.p) }}`), map[string]any{"p": "pw"}))
	if failure, ok := errors.AsType[*Error](err); !ok || failure.Text != "bad postgres://u:[masked]@db" {
		t.Errorf("got %v", err)
	}
}

func TestAProbeChangesOnlyWithAValueThatIsUsed(t *testing.T) {
	c := oneTemplate(t, `{{ randAlpha 9 }}{{ now }}{{ uuidv4 }}{{ toYaml .Values | sha256sum }}{{ (genSignedCert .Values.host nil nil 1 (genCA "a" 1)).Cert }}`)
	p := mustPrepare(t, c)
	probe := func(host, unused string) string {
		digest, err := p.Probe(t.Context(), helm4Request(c, map[string]any{"host": host, "unused": unused}))
		if err != nil {
			t.Fatal(err)
		}
		return digest
	}
	if base := probe("a", "a"); base != probe("a", "b") || base == probe("b", "a") {
		t.Error("the digest does not follow the used value alone")
	}
}
