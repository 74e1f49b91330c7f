package helm_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
)

func TestAChartAPIVersionIsRefusedAsByHelm4(t *testing.T) {
	const (
		define   = `api() { printf 'apiVersion: %s\nname: shop\nversion: 1.0.0\n' "$1" >shop/Chart.yaml; }; `
		validate = "portcullis helm validate shop ./shop"
		refused  = `set apiVersion: v2 in its Chart.yaml`
	)
	command := program.Command(t)

	for _, c := range []trial{
		{"api v3; " + validate, 1, refused},
		{"api apps/v1; COPYFILE_DISABLE=1 tar czf shop.tgz shop; " + validate + ".tgz", 1, refused},
		{"api ''; " + validate, 0, `^1 passed`},
		{"api v3; cp -R shop sub; mkdir shop/charts; rm -r sub/templates; mv sub shop/charts; api v2; " + validate, 0, `^1 passed`},
		// Helm 3 may have installed the running release.
		{"api v3; commit; " + validate + " --base HEAD --set replicas=2", 1, refused},
		{"api v3; commit; api v2; " + validate + " --base HEAD", 0, `^1 passed`},
		{"api v3; commit; api v2; rm shop/templates/data.yaml; " + validate + " --base HEAD", 1, `DataLoss`},
	} {
		c.script = define + c.script
		c.check(t, newShell(t, command))
	}
}
