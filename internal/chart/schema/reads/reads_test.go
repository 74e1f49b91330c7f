package reads

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	helmchart "helm.sh/helm/v3/pkg/chart"
)

func TestHowTemplatesReadAValue(t *testing.T) {
	for name, tc := range map[string]struct {
		template string
		byName   []string // paths that are read by name
		asAny    []string // paths that are read as any other
		never    []string
	}{
		"by its path":                       {"{{ .Values.a.b }}", []string{"a", "a.b"}, []string{"a.b.c"}, []string{"b", "a.c"}},
		"not for a word elsewhere":          {`{{ print "https://a/b" }} b: {{ "c" }}`, nil, nil, []string{"a", "b", "c"}},
		"in a branch that is not taken":     {"{{ if false }}{{ .Values.a }}{{ else if .Values.b }}{{ else }}{{ .Values.c }}{{ end }}", []string{"a", "b", "c"}, nil, []string{"d"}},
		"through with":                      {"{{ with .Values.a }}{{ .b }}{{ $.Values.c }}{{ else }}{{ .Values.d }}{{ end }}", []string{"a.b", "c", "d"}, nil, []string{"b", "a.c", "a.d"}},
		"through a variable":                {"{{ $x := .Values.a }}{{ $x.b }}{{ $x = .Values.c }}{{ $x.d }}", []string{"a.b", "a.d", "c.d"}, nil, []string{"b", "x"}},
		"set after it was read in a loop":   {"{{ $x := dict }}{{ range .Values.l }}{{ $x.b }}{{ $x = $.Values.a }}{{ end }}", []string{"a.b"}, nil, []string{"b"}},
		"in a loop":                         {"{{ range $k, $v := .Values.a }}{{ $v.b }}{{ .c }}{{ end }}", []string{"a.any.b", "a.any.c"}, []string{"a.any"}, []string{"a.any.d"}},
		"as a whole":                        {"{{ toYaml .Values.a | nindent 4 }}", []string{"a"}, []string{"a.b", "a.b.c"}, []string{"b"}},
		"not for a sum over all values":     {"{{ .Values | toYaml | sha256sum }}", nil, nil, []string{"a"}},
		"with a constant key":               {`{{ index .Values "a-b" "c" }}{{ get .Values "d" }}{{ dig "e" "f" "" .Values }}`, []string{"a-b.c", "d", "e.f"}, nil, []string{"c", "f"}},
		"with a key of a known list":        {`{{ range list "a" "b" }}{{ (index $.Values .).c }}{{ end }}`, []string{"a.c", "b.c"}, nil, []string{"c", "d"}},
		"with a key that nobody knows":      {`{{ index .Values.a (now | toString) }}{{ range keys .Values.b }}{{ . }}{{ end }}`, nil, []string{"a.x", "b.x"}, []string{"c"}},
		"by the name it was asked for":      {`{{ hasKey .Values "old" }}`, []string{"old"}, nil, []string{"new"}},
		"in a named template":               {`{{ define "t" }}{{ .x.b }}{{ end }}{{ include "t" (dict "x" .Values.a "y" .Values) }}`, []string{"a.b"}, nil, []string{"b", "x"}},
		"in a template with a made name":    {`{{ define "t.b" }}{{ .b }}{{ end }}{{ include (printf "t.%s" "b") .Values.a }}`, []string{"a.b"}, nil, []string{"b"}},
		"in what a named template gives":    {`{{ define "t" }}{{ toYaml .Values.a }}{{ end }}{{ (include "t" . | fromYaml).b }}`, []string{"a.b"}, nil, []string{"b", "a.c"}},
		"in a section of a printed text":    {"{{ define `t` }}a:{{ toYaml .Values.a | nindent 2 }}\nc:\n{{ toYaml .Values.c | indent 2 }}{{ end }}{{ (include `t` . | fromYaml).a.b }}", []string{"a.b"}, nil, []string{"a.a", "c.a", "c.b"}},
		"in merged maps":                    {`{{ $m := merge (dict) .Values.a .Values.b }}{{ $m.c }}`, []string{"a.c", "b.c"}, nil, []string{"c", "a.d"}},
		"in a map it was merged into":       {`{{ $m := dict }}{{ $_ := merge $m .Values.a }}{{ $m.c }}`, []string{"a.c"}, nil, []string{"c"}},
		"in the first of some":              {`{{ (pluck "c" .Values.a .Values.b | first).d }}`, []string{"a.c.d", "b.c.d"}, nil, []string{"c", "a.d"}},
		"in a default":                      {`{{ (.Values.a | default .Values.b).c }}`, []string{"a.c", "b.c"}, nil, []string{"c"}},
		"after set":                         {`{{ $_ := set .Values "x" .Values.a }}{{ .Values.x.b }}`, []string{"a.b"}, nil, []string{"b"}},
		"set by a named template":           {`{{ define "t" }}{{ $_ := set . "x" .Values.a }}{{ end }}{{ include "t" . }}{{ .x.b }}`, []string{"a.b"}, nil, []string{"b", "x"}},
		"in a template that walks a tree":   {`{{ define "t" }}{{ range .sub }}{{ include "t" . }}{{ end }}{{ .b }}{{ end }}{{ include "t" .Values.a }}`, []string{"a.b", "a.sub.x.b"}, nil, []string{"b", "a.c"}},
		"in a default value tpl evaluates":  {"", []string{"fromText.b"}, nil, []string{"b"}},
		"in a file tpl evaluates":           {"", []string{"fromFile.b"}, nil, []string{"b"}},
		"a global, from a subchart":         {"", []string{"global.b", "sub.a", "other.a", "sub.global.b"}, nil, []string{"a", "b", "sub.b", "child.a"}},
		"a switch of a subchart":            {"", []string{"sub.on", "subs.on"}, nil, []string{"on"}},
		"not by a template that is not one": {"{{ .Values.a", nil, nil, []string{"a"}},
	} {
		t.Run(name, func(t *testing.T) {
			tree := Of(chartWith(tc.template))
			for use, paths := range map[Use][]string{ByName: tc.byName, AsAny: tc.asAny, Never: tc.never} {
				for _, path := range paths {
					if got := tree.Of(strings.Split(path, ".")); got != use {
						t.Errorf("%s: got %d, want %d", path, got, use)
					}
				}
			}
		})
	}
}

// chartWith returns a chart with one template, and a subchart that it has under two names.
func chartWith(template string) *helmchart.Chart {
	c := &helmchart.Chart{
		Metadata: &helmchart.Metadata{Name: "c", Dependencies: []*helmchart.Dependency{
			{Name: "child", Version: "1.0.0", Alias: "sub", Condition: "sub.on,subs.on"}, nil, {Name: "child", Version: "1.0.0", Alias: "other"},
		}},
		Values:    map[string]any{"text": []any{map[string]any{"t": "{{ .Values.fromText.b }}"}}},
		Files:     []*helmchart.File{{Name: "f", Data: []byte("{{ .Values.fromFile.b }}")}},
		Templates: []*helmchart.File{{Name: "templates/a.yaml", Data: []byte(template)}},
	}
	c.AddDependency(&helmchart.Chart{
		Metadata:  &helmchart.Metadata{Name: "child", Version: "1.0.0"},
		Templates: []*helmchart.File{{Name: "templates/a.yaml", Data: []byte("{{ .Values.a }}{{ .Values.global.b }}")}},
	})
	return c
}

func TestTheKeysOfAMapThatTemplatesAskFor(t *testing.T) {
	tree := Of(chartWith("{{ .Values.m.a }}{{ .Values.m.b }}{{ toYaml .Values.whole }}{{ .Values.both.a }}{{ toYaml .Values.both }}{{ range .Values.each }}{{ .a }}{{ end }}"))
	type answer struct {
		Names []string
		Only  bool
	}
	got := map[string]answer{}
	for _, path := range []string{"m", "whole", "both", "each", "none"} {
		names, only := tree.Names([]string{path})
		got[path] = answer{names, only}
	}
	want := map[string]answer{"m": {[]string{"a", "b"}, true}, "whole": {}, "both": {[]string{"a"}, false}, "each": {}, "none": {}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestTheTypesThatTemplatesAskFor(t *testing.T) {
	tree := Of(chartWith(`{{ if kindIs "string" .Values.a.b }}{{ else if eq (typeOf .Values.c) "map" }}{{ .Values.d }}{{ end }}`))
	for path, want := range map[string]bool{"a.b": true, "c": true, "a": false, "d": false, "none": false} {
		if got := tree.AsksType(strings.Split(path, ".")); got != want {
			t.Errorf("%s: got %v", path, got)
		}
	}
}

// TestAValueOfManyPlacesEnds: each step below it costs as much as there are places.
func TestAValueOfManyPlacesEnds(t *testing.T) {
	var text strings.Builder
	text.WriteString("{{ $v := .Values }}")
	for i := range 20_000 {
		fmt.Fprintf(&text, "{{ $v = .Values.k%d }}", i)
	}
	text.WriteString(strings.Repeat("{{ $v.a.b.c.d }}", 1000))
	if got := Of(chartWith(text.String())).Of([]string{"anything"}); got == Never {
		t.Error("a value was said to be read by nothing")
	}
}

func TestATemplateThatNeverEndsIsTakenForReadingAll(t *testing.T) {
	var text strings.Builder
	for _, name := range []string{"a", "b", "c"} {
		text.WriteString(`{{ define "` + name + `" }}{{ range . }}{{ include "a" (dict "x" .) }}{{ include "b" (list .) }}{{ include "c" . }}{{ end }}{{ end }}`)
	}
	if got := Of(chartWith(text.String() + `{{ include "a" .Values }}`)).Of([]string{"anything"}); got == Never {
		t.Error("a value was said to be read by nothing")
	}
}

// GitLab's chart copies its database settings into themselves, once for each database.
func TestAMapThatIsPutIntoItselfLeavesTheRestKnown(t *testing.T) {
	text := `{{ $db := merge .Values.db .Values.db.main .Values.db.ci }}{{ $_ := set $db "main" $db }}{{ $_ := set $db "ci" $db }}` +
		strings.Repeat(`{{ $db = merge $db.main $db.ci (get $db .Values.name) }}{{ $db.host }}`, 12)
	tree := Of(chartWith(text))
	if host, other := tree.Of([]string{"db", "main", "host"}), tree.Of([]string{"absent"}); host != ByName || other != Never {
		t.Errorf("db.main.host is read as %d, and another key as %d", host, other)
	}
}
