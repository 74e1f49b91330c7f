package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The old spec lacks the variable, and may create the claim with the default class. The class is immutable, so the
// update under the new spec is then refused. This can happen because a Kustomization may read the new files before its
// parent gives it the new spec.
func TestANewClaimWhoseClassIsANewVariableGetsAWarning(t *testing.T) {
	t.Parallel()

	Case{
		Files: FluxApps{
			Spec:      "prune: true, postBuild: {substitute: {UNUSED: x" + Added(", CLASS: fast") + "}}",
			Manifests: Added(Claim{Name: "data", Namespace: "web", Spec: "storageClassName: '${CLASS:=slow}'"}.YAML()),
		}.Files(),
		WantFindings: []string{"warning UpdateRefused"},
		WantOutput:   "spec.postBuild.substitute first",
	}.Check(t)
}
