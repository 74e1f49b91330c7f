//go:build !bridge

package cli_test

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

func TestBuildWithoutTheGitLabKindsRefusesThem(t *testing.T) {
	for _, args := range []string{"validate -", "values -f -", "render -f -", "secrets plan -f -", "plan upgrade -"} {
		kind := "GitLabCore"
		if strings.HasPrefix(args, "secrets") {
			kind = "GitLabSecrets"
		}
		var stdout, stderr bytes.Buffer
		code := cli.Run(t.Context(), cli.Env{
			Name: "portcullis", Stdout: &stdout, Stderr: &stderr,
			Stdin: strings.NewReader("apiVersion: apps.gitlab.com/v2alpha1\nkind: " + kind + "\nmetadata:\n  name: gitlab\n"),
			DirFS: os.DirFS, Lookup: func(string) (string, bool) { return "", false },
		}, strings.Fields(args))
		if code != cli.ExitFaults {
			t.Errorf("%s exits with %d, want %d", args, code, cli.ExitFaults)
		}
		want := "stdin:2:1: error: " + kind + " default/gitlab: kind: " + kind + " is not supported by this build of portcullis; " +
			"rebuild it with -tags bridge [KindUnknown]\n"
		if got := stdout.String() + stderr.String(); !strings.HasPrefix(got, want) {
			t.Errorf("%s says %q, want %q", args, got, want)
		}
	}
}
