package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestRemediation(t *testing.T) {
	const (
		loss         = "error DataLoss"
		mayLose      = "warning DataLoss"
		refused      = "error UpdateRefused"
		mayBeRefused = "warning UpdateRefused"
	)
	claim := Claim("data", "1Gi", "")
	selector := Workload("Deployment", "web", "<<a|b>>", "a", "")
	remediation := func(settings string) string { return "upgrade: {remediation: {" + settings + "}}" }
	expectOutcomes(t, map[string]outcome{
		"remediation without retries": {Flux(claim+selector, remediation("strategy: uninstall")), refused, ""},
		"remediation without data":    {Flux(Claim("data"+keep, "1Gi", "")+selector, remediation("strategy: uninstall, retries: 1")), mayBeRefused, "installs it again"},
		"last failure remediated":     {Flux(claim+selector, remediation("strategy: uninstall, remediateLastFailure: true")), loss + ", " + refused, ""},
		"remediation turned on":       {Flux(claim, remediation("strategy: <<rollback|uninstall>>, retries: 1")), mayLose, "apps/web.yaml:7"},
	})
}
