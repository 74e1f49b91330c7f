package build

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestVariablesAreReplacedAsFluxDoes(t *testing.T) {
	for name, c := range map[string]struct {
		postBuild, value string
		want             any
		problems         int
	}{
		"a version in quotes becomes a number": {`substitute: {V: "1.10"}`, `"${V}"`, 1.1, 0},
		"a default":                            {`substitute: {V: a}`, `${W:=b}`, "b", 0},
		"an escaped variable":                  {`substitute: {V: a}`, `$${V}`, "${V}", 0},
		"nothing without a variable":           {`substitute: {}`, `${V:=b}`, "${V:=b}", 0},
		"a default with Always":                {`substituteStrategy: Always`, `${V:=b}`, "b", 0},
		"an undefined variable":                {`substitute: {V: a}`, `x-${W}`, "x-${W}", 1},
		"a variable of an absent Secret":       {`substituteFrom: [{kind: Secret, name: absent}]`, `x-${W}`, "x-${W}", 0},
		"its default":                          {`substituteFrom: [{kind: Secret, name: absent}]`, `${W:-b}`, "b", 0},
		"a part of an encrypted variable":      {`substituteFrom: [{kind: Secret, name: encrypted}]`, `${SECRET:0:1}`, "${SECRET:0:1}", 0},
		"the length of an encrypted one":       {`substituteFrom: [{kind: Secret, name: encrypted}]`, `${#SECRET}`, "${#SECRET}", 0},
		"known ones beside an unknown one":     {`{substituteFrom: [{kind: Secret, name: encrypted}], substitute: {V: a}}`, `${V}.${SECRET}`, "a.${SECRET}", 0},
		"a plain Secret":                       {`substituteFrom: [{kind: Secret, name: plain}]`, `${OPEN}`, "sesame", 0},
		"inline values win":                    {`{substituteFrom: [{kind: Secret, name: plain}], substitute: {OPEN: a}}`, `${OPEN}`, "a", 0},
		"a text that cannot be parsed":         {`substitute: {V: a}`, `${V`, "${V", 1},
	} {
		t.Run(name, func(t *testing.T) {
			result := buildOf(t, map[string]string{
				"clusters/a/sync.yaml": syncOf("a"),
				"clusters/a/apps.yaml": apps + "  postBuild:\n    " + c.postBuild + "\n",
				"clusters/a/secret.yaml": `
apiVersion: v1
kind: Secret
metadata: {name: encrypted, namespace: flux-system}
stringData: {SECRET: "ENC[AES256_GCM,data:abc,type:str]"}
sops: {version: 3.9.0}
---
apiVersion: v1
kind: Secret
metadata: {name: plain, namespace: flux-system}
data: {OPEN: c2VzYW1l}
`,
				"apps/release.yaml": release + "    known: 1\n    value: " + c.value + "\n",
			}, "clusters")
			web := named(t, result, "HelmRelease", "web")
			if got := values.At(web.Object, "spec", "values", "value"); got != c.want {
				t.Errorf("got %v (%T), want %v", got, got, c.want)
			}
			if got := values.At(web.Object, "spec", "values", "known"); got != int64(1) {
				t.Errorf("the value beside it became %v", got)
			}
			if len(result.Problems)+len(web.Undefined) != c.problems {
				t.Errorf("problems %v", result.Problems)
			}
		})
	}
}

func TestAnUndefinedVariableIsReportedAtItsLine(t *testing.T) {
	result := buildOf(t, map[string]string{
		"clusters/a/sync.yaml": syncOf("a"),
		"clusters/a/apps.yaml": apps + "  postBuild: {substitute: {A: a}}\n",
		"apps/release.yaml":    release + "    a: ${A}\n    b: ${AB}\n",
	}, "clusters")
	web := named(t, result, "HelmRelease", "web")
	if diff := cmp.Diff([]Variable{{"AB", values.Path{"spec", "values", "b"}}}, web.Undefined); diff != "" {
		t.Fatalf("-want +got:\n%s", diff)
	}
	if at := web.VariablePosition(web.Undefined[0]); at.File != "apps/release.yaml" || at.Line != 8 {
		t.Errorf("it stands at %v", at)
	}
}

func TestAResourceCanRefuseVariables(t *testing.T) {
	result := buildOf(t, map[string]string{
		"clusters/a/sync.yaml": syncOf("a"),
		"clusters/a/apps.yaml": apps + "  postBuild: {substitute: {A: a}}\n",
		"apps/release.yaml": strings.Replace(release, "name: web", "name: web\n  annotations: {kustomize.toolkit.fluxcd.io/substitute: disabled}", 1) +
			"    a: ${A}\n",
	}, "clusters")
	if got := values.At(named(t, result, "HelmRelease", "web").Object, "spec", "values", "a"); got != "${A}" {
		t.Errorf("it became %v", got)
	}
}

func TestEncryptedValuesStayAsWritten(t *testing.T) {
	result := buildOf(t, map[string]string{
		"apps/kustomization.yaml": "resources: [release.yaml]\n",
		"apps/release.yaml":       release + "    password: ENC[AES256_GCM,data:abc,type:str]\n    open: a\nsops:\n  version: 3.9.0\n",
	}, "apps")
	web := named(t, result, "HelmRelease", "web")
	if diff := cmp.Diff("ENC[AES256_GCM,data:abc,type:str]", values.At(web.Object, "spec", "values", "password")); diff != "" || web.Object["sops"] != nil {
		t.Errorf("-want +got:\n%s\n%v", diff, web.Object)
	}
}
