package resourceset

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestExpandRendersTheResourcesForEachInput(t *testing.T) {
	providers := []map[string]any{
		decodeYAML(t,
			"{metadata: {name: my-env, labels: {a: b}}, spec: {type: Static, defaultValues: {team: static}}}"),
		decodeYAML(t, "{metadata: {name: reviews}, spec: {type: GitHubPullRequest}}"),
	}
	resourcePerTeam := resourceNamed("<< inputs.team | slugify >>")

	tests := []struct {
		name          string
		spec          string
		wantNames     []string
		wantErrors    int
		wantUnchecked int // Problems that only say what could not be expanded offline.
	}{
		{
			name:      "renders once without inputs",
			spec:      resourceNamed("a"),
			wantNames: []string{"a"},
		},
		{
			name:      "renders each input and drops duplicates",
			spec:      "inputs: [{team: A B}, {team: c}, {team: c}], " + resourcePerTeam,
			wantNames: []string{"a-b", "c"},
		},
		{
			name:      "renders the resources of a step",
			spec:      "inputs: [{team: a}], steps: [{" + resourcePerTeam + "}]",
			wantNames: []string{"a"},
		},
		{
			name:      "takes inputs from a static provider that it selects",
			spec:      "inputsFrom: [{selector: {matchLabels: {a: b}}}], " + resourcePerTeam,
			wantNames: []string{"static"},
		},
		{
			name:          "renders the known inputs beside a dynamic provider",
			spec:          "inputs: [{team: a}], inputsFrom: [{name: reviews}], " + resourcePerTeam,
			wantNames:     []string{"a"},
			wantUnchecked: 1,
		},
		{
			name:          "cannot check an unknown provider",
			spec:          "inputsFrom: [{name: elsewhere}], " + resourcePerTeam,
			wantUnchecked: 1,
		},
		{
			name:       "refuses a missing key",
			spec:       "inputs: [{teem: a}], " + resourcePerTeam,
			wantErrors: 1,
		},
		{
			name:          "gives up on a huge list",
			spec:          resourceNamed("<< until 999999999 >>"),
			wantUnchecked: 1,
		},
		{
			name:       "refuses to read the environment",
			spec:       resourceNamed(`<< env "HOME" >>`),
			wantErrors: 1,
		},
		{
			name:      "splits a template into documents",
			spec:      `resourcesTemplate: "<< range until 2 >>\n---\nmetadata: {name: a<< . >>}\n<< end >>"`,
			wantNames: []string{"a0", "a1"},
		},
		{
			name: "leaves out a resource that is not reconciled",
			spec: "resources: [{metadata: {name: a, annotations: {fluxcd.controlplane.io/reconcile: disabled}}}]",
		},
		{
			name: "combines the inputs with Permute",
			spec: "inputStrategy: {name: Permute}, inputs: [{x: a}, {x: b}], inputsFrom: [{name: my-env}], " +
				resourceNamed("<< inputs.set.x >>-<< inputs.my_env.team >>"),
			wantNames: []string{"a-static", "b-static"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			set := decodeYAML(t, "{metadata: {name: set}, spec: {"+tt.spec+"}}")

			expanded := Expand(set, providers)

			var names []string
			for _, object := range expanded.Objects {
				names = append(names, values.StringAt(object.Content, "metadata", "name"))
			}
			if diff := cmp.Diff(tt.wantNames, names); diff != "" {
				t.Errorf("names (-want +got):\n%s", diff)
			}

			unchecked := 0
			for _, problem := range expanded.Problems {
				if problem.Unchecked {
					unchecked++
				}
			}
			if unchecked != tt.wantUnchecked {
				t.Errorf("unchecked parts = %d, want %d; problems: %v", unchecked, tt.wantUnchecked, expanded.Problems)
			}
			if got := len(expanded.Problems) - unchecked; got != tt.wantErrors {
				t.Errorf("errors = %d, want %d; problems: %v", got, tt.wantErrors, expanded.Problems)
			}
		})
	}
}

// resourceNamed returns spec.resources with one resource. The name may be a template, which Flux writes in << >>.
func resourceNamed(name string) string {
	return "resources: [{kind: A, metadata: {name: '" + name + "'}}]"
}

// decodeYAML parses a YAML mapping.
func decodeYAML(t *testing.T, text string) map[string]any {
	t.Helper()

	tree, err := values.Decode([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return tree
}
