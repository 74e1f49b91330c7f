package crosscheck_test

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/crosscheck"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// problemCase is a cluster with at most one problem.
type problemCase struct {
	name              string
	objects           []string // Manifests, in the namespace "shop" unless they name another.
	unrenderedRelease string   // The name of a release whose objects are not known.
	wantProblem       string   // A substring of "code path: rule; remedy", or empty for no problem.
}

// runProblemCases checks the objects of each case against each other, in a subtest.
func runProblemCases(t *testing.T, tests []problemCase) {
	t.Helper()

	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			input := wholeCluster(t, tt.objects)
			if name := tt.unrenderedRelease; name != "" {
				input.Gaps = append(input.Gaps, references.ReleaseGap(name, "shop", []string{name}, nil))
			}

			expectProblem(t, findProblems(input), tt.wantProblem)
		})
	}
}

// expectProblem requires exactly one problem that contains want, or none if want is empty.
func expectProblem(t *testing.T, problems []string, want string) {
	t.Helper()

	if want == "" {
		if len(problems) > 0 {
			t.Errorf("problems = %q, want none", problems)
		}
		return
	}
	if len(problems) != 1 {
		t.Fatalf("problems = %q, want exactly one, containing %q", problems, want)
	}
	if got := problems[0]; !strings.Contains(got, want) {
		t.Errorf("problem = %q, want it to contain %q", got, want)
	}
}

// wholeCluster returns a cluster that has the given manifests and nothing else.
func wholeCluster(tb testing.TB, manifests []string) crosscheck.Input {
	tb.Helper()

	input := crosscheck.Input{Table: references.NewTable(), Complete: true, IsWholeCluster: true}
	for _, manifest := range manifests {
		tree, err := values.Decode([]byte(manifest))
		if err != nil {
			tb.Fatalf("parsing %s: %v", manifest, err)
		}
		parsed := &unstructured.Unstructured{Object: tree}
		input.Objects = append(input.Objects, crosscheck.Object{Unstructured: parsed, Namespace: "shop"})
	}

	return input
}

// findProblems returns a line "code path: rule; remedy" for each proven problem.
// It includes suggestions of a targetPort, which only a change can prove.
func findProblems(input crosscheck.Input) []string {
	cluster := crosscheck.New(input)

	var lines []string
	for _, checked := range input.Objects {
		for _, problem := range cluster.Check(checked.Unstructured) {
			remedy := problem.RemedyText()
			if !problem.Unproven || strings.Contains(remedy, "set targetPort") {
				lines = append(lines, fmt.Sprintf("%s %s: %s; %s", problem.Code, problem.Path, problem.Rule, remedy))
			}
		}
	}

	return lines
}

// object returns a manifest. Kind is group/version/Kind, and further metadata may follow the name.
func object(kind, name, rest string) string {
	at := strings.LastIndex(kind, "/")
	return fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {name: %s}, %s}", kind[:at], kind[at+1:], name, rest)
}

// extra holds further fields of a Deployment at three levels, in YAML's flow style.
type extra struct{ spec, pod, container string }

// webDeployment returns the Deployment "web", whose pods have the labels app=web and tier=front.
func webDeployment(fields extra) string {
	return object("apps/v1/Deployment", "web", fmt.Sprintf(`spec: {
  template: {
    metadata: {labels: {app: web, tier: front}},
    spec: {containers: [{name: main, %s}], %s}
  },
  %s
}`, fields.container, fields.pod, fields.spec))
}

// deploymentUsingSecret returns a Deployment that takes its environment from a Secret.
func deploymentUsingSecret(secret string) string {
	return webDeployment(extra{container: "envFrom: [{secretRef: {name: " + secret + "}}]"})
}

// secret returns a Secret with the key "password".
func secret(name string) string { return object("v1/Secret", name, "data: {password: eA==}") }

// service returns a Service with the given fields of its spec.
func service(name, spec string) string {
	return object("v1/Service", name, "spec: {"+spec+"}")
}

// serviceMonitor returns a ServiceMonitor with the given fields of its spec.
func serviceMonitor(name, spec string) string {
	return object("monitoring.coreos.com/v1/ServiceMonitor", name, "spec: {"+spec+"}")
}

// dataVolume makes a pod use the claim "data".
const dataVolume = "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]"

// dataClaim returns the PersistentVolumeClaim "data".
func dataClaim(spec string) string {
	return object("v1/PersistentVolumeClaim", "data", "spec: {"+spec+"}")
}
