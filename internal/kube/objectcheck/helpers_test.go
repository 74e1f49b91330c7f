package objectcheck_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
)

type target = objectcheck.Target

// expectProblem requires exactly one problem whose line "severity path text\n" starts with wantPrefix.
// An empty wantPrefix requires that there is no problem.
func expectProblem(t *testing.T, problems []objectcheck.Problem, wantPrefix string) {
	t.Helper()

	var lines []string
	for _, problem := range problems {
		text := problem.Fault(&unstructured.Unstructured{}).Text()
		lines = append(lines, fmt.Sprintf("%s %s %s\n", problem.Severity, problem.Path, text))
	}

	if wantPrefix == "" {
		if len(lines) > 0 {
			t.Errorf("problems = %q, want none", lines)
		}
		return
	}
	if len(lines) != 1 {
		t.Fatalf("problems = %q, want exactly one, starting with %q", lines, wantPrefix)
	}
	if !strings.HasPrefix(lines[0], wantPrefix) {
		t.Errorf("problem = %q, want it to start with %q", lines[0], wantPrefix)
	}
}

// checkBuiltIn returns the problems of an object's fields and of its API version.
func checkBuiltIn(t *testing.T, object *unstructured.Unstructured, cluster target) []objectcheck.Problem {
	t.Helper()

	return slices.Concat(objectcheck.Check(t.Context(), object, cluster), objectcheck.CheckAPIServed(object, cluster))
}

// parse decodes a YAML manifest.
func parse(t *testing.T, text string) *unstructured.Unstructured {
	t.Helper()

	u := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(text), u); err != nil {
		t.Fatal(err)
	}
	return u
}

// manifest returns an object named "a". The body is a YAML flow mapping without its braces.
func manifest(apiVersion, kind, body string) string {
	return "{apiVersion: " + apiVersion + ", kind: " + kind + ", metadata: {name: a}, " + body + "}"
}

// fields holds further fields of a pod's only container and of its spec, in YAML's flow style.
type fields struct{ container, spec string }

// pod returns a Pod that is valid without the extra fields.
func pod(extra fields) string {
	return manifest("v1", "Pod", "spec: {containers: [{name: a, image: b, "+extra.container+"}], "+extra.spec+"}")
}

// workload returns an object of a kind in apps/v1, with further fields of its pod spec.
func workload(kind, podSpec string) string {
	return manifest("apps/v1", kind, `spec: {
  selector: {matchLabels: {a: b}},
  template: {metadata: {labels: {a: b}}, spec: {containers: [{name: a, image: b}], `+podSpec+`}}
}`)
}
