package cli_test

import (
	"encoding/pem"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// import harbor prints resources for what a Harbor has, and never the password that it logs in with.
func TestImportHarbor(t *testing.T) {
	harbor := fakeharbor.New()
	server := httptest.NewTLSServer(harbor)
	defer server.Close()
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	files := fstest.MapFS{"ca.pem": {Data: certificate}}
	login := "--password-stdin --ca-file ca.pem --url " + server.URL

	tests := []struct {
		name          string
		args          string
		forbiddenPath string // Harbor answers it with 403.
		wantExitCode  int
		wantStdout    string // If empty, nothing may be printed.
		wantStderr    string
	}{
		{
			name:       "imports into a namespace",
			args:       login + " -n registry",
			wantStdout: "namespace: registry",
			wantStderr: `Secret "harbor-credentials"`,
		},
		{
			name:       "imports with a cluster-wide connection",
			args:       login + " --cluster-connection company",
			wantStdout: "kind: ClusterHarborConnection",
		},
		{
			name:          "prints the rest if one kind is forbidden",
			args:          login,
			forbiddenPath: "/scanners",
			wantExitCode:  cli.ExitFailure,
			wantStdout:    "caBundle:",
			wantStderr:    "not imported: scanners",
		},
		{
			name:         "fails for an unknown user",
			args:         login + " -u stranger",
			wantExitCode: cli.ExitFailure,
			wantStderr:   "401",
		},
		{
			name:         "fails for an unknown project",
			args:         login + " --project none",
			wantExitCode: cli.ExitFailure,
			wantStderr:   `project "none" does not exist`,
		},
		{
			name:         "refuses an invalid namespace",
			args:         login + " -n Team_A",
			wantExitCode: cli.ExitFailure,
			wantStderr:   "invalid --namespace",
		},
		{
			name:         "refuses credentials in the URL",
			args:         strings.Replace(login, "://", "://admin:"+fakeharbor.Password+"@", 1),
			wantExitCode: cli.ExitFailure,
			wantStderr:   "must not contain credentials",
		},
		{
			name:         "suggests --ca-file for an unknown certificate",
			args:         "--password-stdin --url " + server.URL,
			wantExitCode: cli.ExitFailure,
			wantStderr:   "--ca-file",
		},
		{
			name:         "needs a password",
			args:         "--url " + server.URL,
			wantExitCode: cli.ExitFailure,
			wantStderr:   "no password",
		},
		{name: "needs a URL", wantExitCode: cli.ExitFailure, wantStderr: "set --url"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			harbor.Heal() // Remove the fault of an earlier case.
			if tt.forbiddenPath != "" {
				harbor.Fail(fakeharbor.Fault{Path: tt.forbiddenPath, Status: http.StatusForbidden})
			}
			var stdout, stderr strings.Builder
			env := cli.Env{
				Name:   "portcullis",
				Stdin:  strings.NewReader(fakeharbor.Password + "\r\n"),
				Stdout: &stdout,
				Stderr: &stderr,
				DirFS:  func(string) fs.FS { return files },
				Lookup: func(string) (string, bool) { return "", false },
			}

			exitCode := cli.Run(t.Context(), env, strings.Fields("import harbor "+tt.args))

			expectExitCode(t, exitCode, tt.wantExitCode, stderr.String())
			expectContains(t, stdout.String(), tt.wantStdout)
			expectContains(t, stderr.String(), tt.wantStderr)
			expectOmits(t, stdout.String()+stderr.String(), fakeharbor.Password)
			if tt.wantStdout == "" && stdout.Len() > 0 {
				t.Errorf("stdout = %q, want none", &stdout)
			}
		})
	}
}
