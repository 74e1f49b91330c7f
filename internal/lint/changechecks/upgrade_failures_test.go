package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// A failure that only an install has would hit a new cluster but not the running one, so it is a warning.
func TestARunningReleaseIsRefusedOnlyIfItsUpgradeFails(t *testing.T) {
	const (
		lookUpSecret         = `{{ $old := lookup "v1" "Secret" .Release.Namespace "auth" }}`
		invalidRestartPolicy = "never" // The valid spelling is Never.
	)
	changedValues := "values: {a: " + Changed("1", "2") + "}" // Starts an upgrade.
	claim := Claim{Name: "data"}.YAML()
	integerSchema := Files{"charts/web/values.schema.json": `{"properties": {"a": {"type": "integer"}}}`}

	RunCasesIgnoring(t, []string{"UnknownValue"}, []Case{
		{
			Name: "refuses an invalid object that only upgrades render",
			Files: FluxRelease{
				Template: renderedIf(".Release.IsUpgrade", job{Name: "j", RestartPolicy: invalidRestartPolicy}.YAML()),
				Spec:     changedValues,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error ObjectInvalid"},
			WantMatch:    `apps/web.yaml:7:\d+: error: `, // The line of the changed value.
		},
		{
			Name: "warns of an invalid install hook",
			Files: FluxRelease{
				Template: Added(job{
					Name:          "j",
					Annotations:   "helm.sh/hook: pre-install",
					RestartPolicy: invalidRestartPolicy,
				}.YAML()),
			}.Files(),
			WantFindings: []string{"warning ObjectInvalid"},
			WantOutput:   "an install on a new cluster fails",
		},
		{
			Name: "warns of a template that fails only at install",
			Files: FluxRelease{
				Template: claim + renderedIf("and .Release.IsInstall (eq (int .Values.a) 2)", `{{ fail "no" }}`),
				Spec:     changedValues,
			}.Files(),
			WantFindings: []string{"warning RenderFailed"},
			WantOutput:   "an install on a new cluster fails",
		},
		{
			Name: "accepts an upgrade that looks up the release's own Secret",
			Files: FluxRelease{
				Template: lookUpSecret + renderedIf("and .Release.IsUpgrade (not $old.data)", `{{ fail "no" }}`) +
					Object{Kind: "Secret", Name: "auth", Body: "stringData: {a: b}"}.YAML(),
				Spec: changedValues,
			}.Files(),
		},
		{
			Name: "compares installs if the upgrade needs a Secret from outside",
			Files: FluxRelease{
				Template: lookUpSecret + renderedIf("and .Release.IsUpgrade (not $old)", `{{ fail "no" }}`),
				Spec:     changedValues,
			}.Files(),
			WantOutput: "compared as installs",
		},
		{
			Name: "warns of a failing upgrade if some values are unknown",
			Files: FluxRelease{
				Template: renderedIf(".Release.IsUpgrade", `{{ fail "no" }}`),
				Spec:     changedValues + "\n  valuesFrom: [{kind: Secret, name: more}]",
			}.Files(),
			WantFindings: []string{"warning RenderFailed"},
		},
		{
			Name: "refuses a hook and a Job of one name that are post-rendered together",
			Files: FluxRelease{
				Template: job{Name: "j"}.YAML() + Added(job{Name: "j", Annotations: "helm.sh/hook: pre-delete"}.YAML()),
				Spec:     "postRenderStrategy: combined",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error PostRenderFailed"},
		},
		{
			Name: "accepts a hook and a Job of one name that are post-rendered separately",
			Files: FluxRelease{
				Template: job{Name: "j"}.YAML() + Added(job{Name: "j", Annotations: "helm.sh/hook: pre-delete"}.YAML()),
				Spec:     "postRenderStrategy: separate",
			}.Files(),
		},
		{
			Name: "warns of a schema violation if upgrades skip the schema",
			Files: FluxRelease{
				Template: claim,
				Spec:     "upgrade: {disableSchemaValidation: true}\n  values: {a: " + Changed("1", "x") + "}",
			}.Files().With(integerSchema),
			WantFindings: []string{"warning SchemaViolation"},
		},
		{
			Name: "refuses a schema violation of a new release, which is installed",
			Files: FluxRelease{Template: claim}.Files().With(integerSchema).With(Files{
				"apps/ns.yaml": Namespace("web"),
				"apps/web.yaml": Added(HelmRelease{
					Name: "web",
					Spec: "upgrade: {disableSchemaValidation: true}\n  values: {a: x}",
				}.YAML()),
			}),
			WantExitCode: 1,
			WantFindings: []string{"error SchemaViolation"},
		},
	})
}
