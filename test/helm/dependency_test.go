package helm_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
)

// Plain HTTP is refused before any request, so this test needs no server.
func TestADependencyUsesOnlyTheFlagsOfHelm(t *testing.T) {
	const script = `
echo 'dependencies: [{name: web, version: 1.2.0, repository: "@own"}]' >>shop/Chart.yaml
echo 'repositories: [{name: own, url: "http://127.0.0.1:1"}]' >own.yaml
portcullis helm validate shop ./shop --dependency-update --repository-config own.yaml`

	trial{script, 2, `use --plain-http \[ChartPending\]`}.check(t, newShell(t, program.Command(t)))
}
