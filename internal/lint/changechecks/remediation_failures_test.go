package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Flux remediates an upgrade that Helm began to apply. An earlier failure leaves the release and its claims alone.
// Every release here has a claim, and is set to be uninstalled after a failed upgrade.
func TestOnlyAFailureWhileApplyingAnUpgradeUninstallsTheRelease(t *testing.T) {
	const (
		uninstallsOnFailure  = "upgrade: {remediation: {strategy: uninstall, remediateLastFailure: true}}"
		invalidRestartPolicy = "never" // The valid spelling is Never.
	)
	crdWithChangedScope := diskCRDWithScope(Changed("Namespaced", "Cluster"))
	newInvalidJob := Added(job{Name: "j", RestartPolicy: invalidRestartPolicy}.YAML())

	RunCasesIgnoring(t, []string{"UnknownValue"}, []Case{
		{
			Name: "accepts an upgrade that succeeds",
			Files: FluxRelease{
				Template: dataClaim + EmptyConfigMap(Changed("a", "b")),
				Spec:     uninstallsOnFailure,
			}.Files(),
		},
		{
			Name:         "reports the loss for an invalid object",
			Files:        FluxRelease{Template: dataClaim + newInvalidJob, Spec: uninstallsOnFailure}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "error ObjectInvalid"},
			WantMatch:    "then uninstalls.*portcullis:ignore",
		},
		{
			Name: "reports no loss for an invalid install hook",
			Files: FluxRelease{
				Template: dataClaim +
					Added(job{
						Name:          "j",
						Annotations:   "helm.sh/hook: pre-install",
						RestartPolicy: invalidRestartPolicy,
					}.YAML()),
				Spec: uninstallsOnFailure,
			}.Files(),
			WantFindings: []string{"warning ObjectInvalid"},
		},
		{
			Name: "refuses the loss if the update may be refused",
			Files: FluxRelease{
				Template: dataClaim + JobWithChangedImage{Name: "j", Spec: "ttlSecondsAfterFinished: 60"}.YAML(),
				Spec:     uninstallsOnFailure,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "warning UpdateRefused"},
			WantOutput:   "unless the upgrade succeeds",
		},
		{
			Name: "reports no loss for a refused CRD in the crds folder",
			Files: FluxRelease{Template: dataClaim, Spec: uninstallsOnFailure}.Files().With(Files{
				"charts/web/crds/a.yaml": crdWithChangedScope,
			}),
			WantFindings: []string{"warning CRDNotUpgraded", "warning UpdateRefused"},
		},
		{
			Name: "reports no loss if the upgrade does not render",
			Files: FluxRelease{
				Template: dataClaim + newInvalidJob + renderedIf(".Release.IsUpgrade", "{{ fail \"no\" }}\n"),
				Spec:     uninstallsOnFailure,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error ObjectInvalid", "error RenderFailed"},
		},
		{
			Name: "reports the loss for an invalid object that only upgrades render",
			Files: FluxRelease{
				Template: dataClaim + renderedIf(".Release.IsUpgrade", newInvalidJob+"\n"),
				Spec:     uninstallsOnFailure,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "error ObjectInvalid"},
		},
		{
			Name: "reports the loss for an invalid object beside a crds folder",
			Files: FluxRelease{
				Template: dataClaim + newInvalidJob,
				Spec:     uninstallsOnFailure,
			}.Files().With(Files{"charts/web/crds/a.yaml": DiskCRD{Group: "example.com"}.YAML()}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "error ObjectInvalid"},
		},
		{
			Name: "refuses the loss for a field that only server-side apply refuses",
			Files: FluxRelease{
				Template: dataClaim +
					Object{Kind: "ConfigMap", Name: "a", Namespace: "web", Body: Added("extra: 1")}.YAML(),
				Spec: uninstallsOnFailure,
			}.Files().With(Files{".portcullis.yaml": `{version: 1, fluxVersion: "2.9"}`}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss", "warning ObjectInvalid"},
			WantMatch:    "(?s)unless the upgrade succeeds.*before 2.8",
		},
		{
			Name: "reports no loss for a conflict between owners",
			Files: FluxRelease{
				Template: dataClaim,
				Spec:     uninstallsOnFailure + "\n  values: {a: " + Changed("1", "2") + "}",
			}.Files().With(Files{"apps/a.yaml": Added(HelmRelease{Name: "a"}.YAML())}),
			WantExitCode: 1,
			WantFindings: []string{"error OwnerConflict"},
			WantMatch:    "error: .*OwnerConflict",
		},
		{
			Name: "reports no loss for an unknown field under an unknown Flux version",
			Files: FluxRelease{
				Template: dataClaim +
					Object{Kind: "ConfigMap", Name: "a", Namespace: "web", Body: Added("extra: 1")}.YAML(),
				Spec: uninstallsOnFailure,
			}.Files(),
			WantFindings: []string{"warning ObjectInvalid"},
			WantMatch:    "warning: .*ObjectInvalid",
		},
		{
			Name: "reports no loss for values that the schema refuses",
			Files: FluxRelease{
				Template: dataClaim + ConfigMap{Data: "a: '{{ .Values.a }}'"}.YAML(),
				Spec: uninstallsOnFailure + "\n  install: {disableSchemaValidation: true}\n  values: {a: " +
					Changed("1", "x") + "}",
			}.Files().With(Files{"charts/web/values.schema.json": `{"properties": {"a": {"type": "integer"}}}`}),
			WantExitCode: 1,
			WantFindings: []string{"error SchemaViolation"},
		},
	})
}
