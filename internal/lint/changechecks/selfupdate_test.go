package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestRenamedClusterFolder(t *testing.T) {
	claim := Claim("data, namespace: web", "1Gi", "")
	expectExactly(t, map[string]outcome{
		"cluster folder renamed": {Chart(claim).With(Files{"clusters/<<a|b>>/sync.yaml": Cluster("<<a|b>>"), "clusters/<<a|b>>/web.yaml": HelmRelease("web", "")}), "warning SpecNotApplied", ""},
	})
}

func TestRootMovesItsFolder(t *testing.T) {
	runStepCases(t, map[string]outcome{
		"root moves its own folder": {Files{"clusters/<<a|b>>/sync.yaml": Cluster("<<a|b>>")}, "warning SpecNotApplied", "spec.path"},
	})
}
