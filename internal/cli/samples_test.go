//go:build bridge

package cli_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/test/charts"
)

func TestEverySamplePolicyPassesItsTests(t *testing.T) {
	shelf := t.TempDir()
	for _, err := range []error{charts.GitLab().WriteArchives(shelf, "10.3.0"), charts.Siphon().WriteArchives(shelf, "1.18.0")} {
		if err != nil {
			t.Fatal(err)
		}
	}
	got := runIn(t, "../../config", shelf, []string{"policy", "test", "samples/policies"})
	if got.code != cli.ExitOK {
		t.Errorf("exits with %d:\n%s%s", got.code, got.stdout, got.stderr)
	}
	for _, policy := range []string{"replicas", "object-storage", "passwords", "tls", "limits"} {
		if strings.Count(got.stdout, "ok    samples/policies/"+policy+"_test.yaml: ") < 2 {
			t.Errorf("%s has no example that passes and one that does not:\n%s", policy, got.stdout)
		}
	}
	if checked := runIn(t, "../../config", shelf, []string{"validate", "samples/policies"}); checked.code != cli.ExitOK {
		t.Errorf("a policy is invalid:\n%s", checked.stdout)
	}
}
