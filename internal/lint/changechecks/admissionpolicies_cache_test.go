package changechecks_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/lint/admissionpolicy"
	"github.com/portcullis-operator/portcullis/internal/memo"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Clusters with the same objects share their evaluations, and a later run repeats only the denials.
func TestAPolicyIsEvaluatedOnceForEqualRequests(t *testing.T) {
	const (
		unchangedPassing = 5
		passing          = unchangedPassing + 1 // With the old form of "edited".
		denied           = 2                    // "refused", and the new form of "edited".
		operations       = 2                    // Each form is created and updated.
	)
	manifests := []string{
		Namespace("web"),
		admissionPolicy{Resource: "configmaps", Expression: "object.data.mode != 'debug'"}.YAML(),
		configMapWithMode("refused", "debug"),
		configMapWithMode("edited", Changed("a", "debug")),
	}
	for i := range unchangedPassing {
		manifests = append(manifests, configMapWithMode(fmt.Sprint("c", i), "a"))
	}
	runs := []struct {
		name            string
		wantEvaluations int
	}{
		{
			name:            "first run",
			wantEvaluations: operations * (passing + denied),
		},
		{
			name:            "second run",
			wantEvaluations: operations * denied,
		},
	}

	for _, clusters := range [][]string{{"a"}, {"a", "b", "c"}} {
		t.Run(fmt.Sprintf("%d clusters", len(clusters)), func(t *testing.T) {
			apps := Kustomization{Name: "apps", Path: "./apps", Spec: "prune: true"}.YAML()
			files := Files{"apps/all.yaml": strings.Join(manifests, "")}
			for _, name := range clusters {
				files["clusters/"+name+"/sync.yaml"] = FluxBootstrap(name) + apps
			}
			dir := files.Write(t)
			store := &storeInMemory{}

			for _, run := range runs {
				work, messages := validateInWorkspace(t, dir, store)

				if got := work.Computed(admissionpolicy.Evaluations); got != run.wantEvaluations {
					t.Errorf("%s: evaluations = %d, want %d", run.name, got, run.wantEvaluations)
				}
				if got := strings.Count(messages, "makes the update fail"); got != len(clusters) {
					t.Errorf("%s: denials = %d, want %d:\n%s", run.name, got, len(clusters), messages)
				}
			}
		})
	}
}

// Each case changes one thing that a policy reads beside the object, which has passed before and must now be denied.
func TestAPolicyIsEvaluatedAgainIfAnyOfItsInputsChanges(t *testing.T) {
	devNamespace := Object{Kind: "Namespace", Name: "web", Metadata: "labels: {stage: dev}"}.YAML()
	crdWithChangedDefault := `---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: queues.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Queue, plural: queues}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec: {type: object, properties: {mode: {type: string, default: ` + Changed("a", "b") + `}}}
`

	tests := []struct {
		name      string
		manifests string
		policy    string
	}{
		{
			name:      "the expression",
			manifests: devNamespace,
			policy: admissionPolicy{
				Resource:   "configmaps",
				Expression: "object.data.mode == '" + Changed("a", "b") + "'",
			}.YAML(),
		},
		{
			name: "the Namespace",
			manifests: Object{
				Kind:     "Namespace",
				Name:     "web",
				Metadata: "labels: {stage: " + Changed("dev", "prod") + "}",
			}.YAML(),
			policy: admissionPolicy{
				Resource:   "configmaps",
				Expression: "namespaceObject.metadata.labels.stage == 'dev'",
			}.YAML(),
		},
		{
			name:      "the parameter",
			manifests: devNamespace + configMapWithMode("allowed", Changed("a", "b")),
			policy: admissionPolicy{
				Resource:    "configmaps",
				Expression:  "object.data.mode == params.data.mode",
				Spec:        "paramKind: {apiVersion: v1, kind: ConfigMap}",
				BindingSpec: "paramRef: {name: allowed, parameterNotFoundAction: Deny}",
			}.YAML(),
		},
		{
			name: "a default of the CRD",
			manifests: devNamespace + crdWithChangedDefault +
				Object{
					APIVersion: "example.com/v1",
					Kind:       "Queue",
					Name:       "q",
					Namespace:  "web",
					Body:       "spec: {}",
				}.YAML(),
			policy: admissionPolicy{
				Resource:   "queues",
				Expression: "object.spec.mode == 'a' && object.spec.mode != ''",
			}.YAML(),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			dir := Files{
				"clusters/a/sync.yaml": FluxBootstrap("a"),
				"clusters/a/all.yaml":  tt.manifests + tt.policy + configMapWithMode("web", "a"),
			}.Write(t)
			store := &storeInMemory{}

			for _, run := range []string{"first run", "second run"} {
				_, messages := validateInWorkspace(t, dir, store)

				if want := "fails ValidatingAdmissionPolicy rule"; !strings.Contains(messages, want) {
					t.Errorf("%s: findings = %q, want them to contain %q", run, messages, want)
				}
			}
		})
	}
}

// storeInMemory keeps results between runs, as the cache on disk does.
type storeInMemory struct{ memo.Map[string, []byte] }

func (s *storeInMemory) Get(key []byte) ([]byte, bool) {
	return s.Load(string(key))
}

func (s *storeInMemory) Put(key, value []byte) {
	s.Map.Get(string(key), func() []byte { return value })
}
