package resourceset

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestExpand(t *testing.T) {
	read := func(text string) map[string]any {
		tree, err := values.Decode([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		return tree
	}
	providers := []map[string]any{
		read("{metadata: {name: my-env, labels: {a: b}}, spec: {type: Static, defaultValues: {team: static}}}"),
		read("{metadata: {name: reviews}, spec: {type: GitHubPullRequest}}"),
	}
	named := func(name string) string { return "resources: [{kind: A, metadata: {name: '" + name + "'}}]" }
	team := named("<< inputs.team | slugify >>")
	for spec, want := range map[string]string{
		named("a"): "a",
		"inputs: [{team: A B}, {team: c}, {team: c}], " + team:                                          "a-b c",
		"inputs: [{team: a}], steps: [{" + team + "}]":                                                  "a",
		"inputsFrom: [{selector: {matchLabels: {a: b}}}], " + team:                                      "static",
		"inputs: [{team: a}], inputsFrom: [{name: reviews}], " + team:                                   "a unchecked",
		"inputsFrom: [{name: elsewhere}], " + team:                                                      "unchecked",
		"inputs: [{teem: a}], " + team:                                                                  "error",
		named("<< until 999999999 >>"):                                                                  "unchecked",
		named(`<< env "HOME" >>`):                                                                       "error",
		`resourcesTemplate: "<< range until 2 >>\n---\nmetadata: {name: a<< . >>}\n<< end >>"`:          "a0 a1",
		"resources: [{metadata: {name: a, annotations: {fluxcd.controlplane.io/reconcile: disabled}}}]": "",
		"inputStrategy: {name: Permute}, inputs: [{x: a}, {x: b}], inputsFrom: [{name: my-env}], " + named("<< inputs.set.x >>-<< inputs.my_env.team >>"): "a-static b-static",
	} {
		expanded := Expand(read("{metadata: {name: set}, spec: {"+spec+"}}"), providers)
		var got []string
		for _, object := range expanded.Objects {
			got = append(got, (&unstructured.Unstructured{Object: object.Content}).GetName())
		}
		for _, p := range expanded.Problems {
			got = append(got, map[bool]string{true: "unchecked", false: "error"}[p.Unchecked])
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: %v, want %s; %v", spec, got, want, expanded.Problems)
		}
	}
}
