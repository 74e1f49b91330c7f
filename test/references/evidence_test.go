package references_test

import (
	"slices"
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Without --pull, a values file at a URL is not read.
func TestARemoteValuesFileIsCountedAsNotChecked(t *testing.T) {
	application := Application{
		Name:   "web",
		Path:   "charts/web",
		Source: "helm: {valueFiles: ['https://example.com/a.yaml']}",
	}

	got := validateRepository(t, WebChart("").With(Files{"root.yaml": application.YAML()}))

	got.expectExitCode(t, exitNotChecked)
	got.expectFindings(t, "ReferenceMissing")
	if len(got.Summary.NotChecked) != 1 {
		t.Errorf("not checked = %+v, want one entry", got.Summary.NotChecked)
	}
}

// Secrets are often kept outside Git, so one that valuesFrom names and no file defines gets only a note.
// It gets a finding if something points to a mistake: a similar name, another kind, or its removal.
func TestAMissingSecretOfValuesNeedsEvidence(t *testing.T) {
	valuesFrom := func(kind, beside string) Files {
		return FluxRelease{
			Spec:          "valuesFrom: [{kind: " + kind + ", name: web-values}]",
			WithNamespace: true,
		}.Files().
			With(Files{"apps/more.yaml": beside})
	}

	tests := []struct {
		name      string
		files     Files
		wantCodes []string
	}{
		{
			name:      "only notes a Secret that is absent",
			files:     valuesFrom("Secret", Object{Kind: "Secret", Name: "login", Namespace: "web"}.YAML()),
			wantCodes: noFindings,
		},
		{
			name:      "reports it beside a Secret with a similar name",
			files:     valuesFrom("Secret", Object{Kind: "Secret", Name: "web-value", Namespace: "web"}.YAML()),
			wantCodes: []string{"ReferenceMissing"},
		},
		{
			name:      "reports it beside a ConfigMap of that name",
			files:     valuesFrom("Secret", EmptyConfigMap("web-values")),
			wantCodes: []string{"ReferenceMissing"},
		},
		{
			name:      "always reports an absent ConfigMap",
			files:     valuesFrom("ConfigMap", Object{Kind: "Secret", Name: "login", Namespace: "web"}.YAML()),
			wantCodes: []string{"ReferenceMissing"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := validateRepository(t, tt.files)

			got.expectFindings(t, tt.wantCodes...)
			wantNoteInstead := len(tt.wantCodes) == 0
			got.expectNotePresence(t, "Secret web/web-values$", wantNoteInstead)
		})
	}

	values := Object{
		Kind:      "Secret",
		Name:      "web-values",
		Namespace: "web",
		Body:      "stringData: {values.yaml: '{}'}",
	}.YAML()
	RunCases(t, []Case{{
		Name:         "reports a change that removes the Secret",
		Files:        valuesFrom("Secret", Removed(values)),
		WantFindings: []string{"warning ReferenceMissing"},
	}})
}

// The Kustomization b waits for a Deployment that needs the Secret db-login.
// If b itself applies that Secret, neither can ever become ready.
func TestASecretIsAppliedTooLateOnlyIfALaterManifestDefinesIt(t *testing.T) {
	deployment := PodOwner{
		Kind:      "Deployment",
		Name:      "web",
		Namespace: "web",
		PodSpec:   "volumes: [{name: a, secret: {secretName: db-login}}]",
	}.YAML()
	rabbitMQ := Object{
		APIVersion: "rabbitmq.com/v1beta1",
		Kind:       "RabbitmqCluster",
		Name:       "db",
		Namespace:  "web",
		Body:       "spec: {}",
	}.YAML()

	tests := []struct {
		name         string
		appliedLater string
		wantCodes    []string
	}{
		{
			name:         "reports the Secret",
			appliedLater: Object{Kind: "Secret", Name: "db-login", Namespace: "web"}.YAML(),
			wantCodes:    []string{"AppliedTooLate"},
		},
		{
			name:         "accepts a resource whose operator may create the Secret",
			appliedLater: rabbitMQ,
			wantCodes:    noFindings,
		},
		{
			name:         "reports the Secret beside such a resource",
			appliedLater: rabbitMQ + Object{Kind: "Secret", Name: "db-login", Namespace: "web"}.YAML(),
			wantCodes:    []string{"AppliedTooLate"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files := TwoKustomizations{
				SpecA:      "wait: true",
				ManifestsA: deployment,
				SpecB:      "dependsOn: [{name: a}]",
				ManifestsB: tt.appliedLater,
			}.Files()

			got := validateRepository(t, files)

			got.expectFindings(t, tt.wantCodes...)
		})
	}
}

func TestAnObjectWithoutANameIsReportedAtItsLine(t *testing.T) {
	named := Kustomization{Name: "apps", Path: "./clusters/eu", Spec: "prune: true"}.YAML()
	unnamed := strings.Replace(named, "name: apps, ", "", 1) // It starts on line 2, below "---".
	files := Files{
		"clusters/eu/sync.yaml": FluxBootstrap("eu"),
		"clusters/eu/apps.yaml": unnamed,
	}

	got := validateRepository(t, files)

	got.expectExitCode(t, exitErrorsFound)
	isAtTheObject := func(f result) bool {
		return f.File == "clusters/eu/apps.yaml" && f.Line == 2 && strings.Contains(f.Message, "has no metadata.name")
	}
	if !slices.ContainsFunc(got.Results, isAtTheObject) {
		t.Errorf("findings = %+v, want one about the missing name at clusters/eu/apps.yaml:2", got.Results)
	}
}
