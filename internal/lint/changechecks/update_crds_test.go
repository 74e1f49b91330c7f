package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The API server refuses both updates. Recreating the CRD by force deletes all its resources.
func TestACRDCannotChangeItsScopeOrDropItsStoredVersion(t *testing.T) {
	crdWithChangedScope := diskCRDWithScope(Changed("Namespaced", "Cluster"))
	crdWithRenamedVersion := strings.Replace(
		DiskCRD{Group: "example.com"}.YAML(),
		"name: v1,",
		"name: "+Changed("v1", "v2")+",",
		1,
	)

	RunCases(t, []Case{
		{
			Name: "refuses a new scope in the crds folder",
			Files: FluxRelease{}.Files().With(Files{
				"charts/web/crds/a.yaml": crdWithChangedScope,
				".portcullis.yaml":       "{version: 1, fluxVersion: '2.9'}",
			}),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
		},
		{
			Name: "accepts a new scope in a crds folder that upgrades skip",
			Files: FluxRelease{Spec: "upgrade: {crds: Skip}"}.Files().With(Files{
				"charts/web/crds/a.yaml": crdWithChangedScope,
			}),
		},
		{
			Name:         "refuses a new scope in a template",
			Files:        FluxRelease{Template: crdWithChangedScope}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   "spec.scope: field is immutable",
		},
		{
			Name: "reports a loss for a new scope under force",
			Files: fluxManifest{
				Manifest:          crdWithChangedScope,
				KustomizationSpec: "prune: true, force: true",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "spec.scope",
		},
		{
			Name: "refuses a renamed storage version",
			Files: ArgoRelease{
				Template: crdWithRenamedVersion,
				Spec:     AutomatedPrune,
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error UpdateRefused"},
			WantOutput:   "v1 is the version that its resources are stored in",
		},
	})
}
