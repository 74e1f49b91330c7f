//go:build bridge

package cli_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// helmValues is the output of helm get values for a working GitLab.
const helmValues = `USER-SUPPLIED VALUES:
global:
  edition: ce
  gatewayApi: {enabled: false, installEnvoy: false, configureCertmanager: false}
  appConfig: {object_store: {enabled: true, connection: {secret: storage, key: connection}}}
  psql: {host: pg.example.com, password: {secret: pg, key: password}}
  redis: {host: redis.example.com}
registry: {storage: {secret: registry-storage}}
`

const importArgs = "import gitlab -f - -n prod --chart-version 10.4.1 "

// import gitlab turns the values of a Helm release into a GitLabCore, and says what the handover would change.
func TestImportGitLabReadsHelmValues(t *testing.T) {
	runWithStdin := newStdinRunner(t)
	crlf := strings.ReplaceAll(helmValues, "\n", "\r\n")
	// A byte order mark, and a zero byte after each ASCII character.
	utf16 := "\xff\xfe" + strings.Join(strings.Split(crlf, ""), "\x00") + "\x00"

	tests := []struct {
		name         string
		stdin        string
		flags        string
		wantExitCode int
		wantOutput   []string
	}{
		{
			name:  "prints the resource, the differences and the steps",
			stdin: helmValues,
			wantOutput: []string{
				"adoptHelmRelease: true",
				"edition: ce",
				"secret: pg",
				"registry.enabled: true",
				"installCertmanager: true -> false",
				"unmanaged  Deployment",
				"No workload restarts",
				"create serviceaccount gitlab-manager",
				"-l owner=helm,name=gitlab",
				"helm uninstall",
			},
		},
		{
			name:       "reads UTF-16, as PowerShell saves it",
			stdin:      utf16,
			wantOutput: []string{"host: pg.example.com"},
		},
		{
			name:       "advises against computed values",
			stdin:      strings.Replace(helmValues, "USER-SUPPLIED", "COMPUTED", 1),
			wantOutput: []string{"without --all"},
		},
		{
			name:         "reports an invalid value at its line",
			stdin:        strings.Replace(helmValues, "redis.example.com", "[]", 1),
			wantExitCode: cli.ExitFaults,
			wantOutput:   []string{"stdin:7:11: error"},
		},
		{
			name:         "does not compare a release without values",
			stdin:        "USER-SUPPLIED VALUES:\nnull\n",
			wantExitCode: cli.ExitFaults,
			wantOutput:   []string{"not compared"},
		},
		{name: "refuses empty input", wantExitCode: cli.ExitFailure, wantOutput: []string{"stdin is empty"}},
		{
			name:         "refuses invalid YAML",
			stdin:        helmValues + "a: b: c\n",
			wantExitCode: cli.ExitFailure,
			wantOutput:   []string{"line 9"},
		},
		{
			name:         "refuses input of 2 MiB",
			stdin:        strings.Repeat("#", 2<<20),
			wantExitCode: cli.ExitFailure,
			wantOutput:   []string{"1 MiB"},
		},
		{
			name:         "says how to get a missing chart",
			stdin:        helmValues,
			flags:        "--chart-version 9.7.1",
			wantExitCode: cli.ExitFailure,
			wantOutput:   []string{"9.7.1", "--pull", "--charts"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := runWithStdin(t, tt.stdin, importArgs+tt.flags)

			output := got.stdout + got.stderr
			expectExitCode(t, got.code, tt.wantExitCode, output)
			expectContains(t, output, tt.wantOutput...)
		})
	}
}

// The printed resource has no credential, and none is lost: with the Secret of --print-secret, it has all five again.
func TestImportGitLabMovesCredentialsToASecret(t *testing.T) {
	runWithStdin := newStdinRunner(t)
	const withFiveCredentials = helmValues + `prometheus:
  token: hidden-1
  url: "postgres://u:hidden-2@db"
  env: [{name: DB_PASSWORD, value: hidden-3}]
  containers: "- name: a\n  env:\n  - name: DB_PASSWORD\n    value: hidden-4\n"
  config: "smtp:\n  password: hidden-5\n"
`

	resource := runWithStdin(t, withFiveCredentials, importArgs)
	expectExitCode(t, resource.code, cli.ExitOK, resource.stderr)
	expectOmits(t, resource.stdout+resource.stderr, "hidden-")

	secret := runWithStdin(t, withFiveCredentials, importArgs+"--print-secret")
	expectExitCode(t, secret.code, cli.ExitOK, secret.stderr)

	merged := runWithStdin(t, resource.stdout+"---\n"+secret.stdout, "values --show-secrets -f -")
	if got := strings.Count(merged.stdout, "hidden-"); got != 5 {
		t.Errorf("the resource and its Secret have %d credentials, want 5:\n%s%s", got, merged.stdout, merged.stderr)
	}
}

// newStdinRunner returns a function that runs the command on standard input, with the stand-in of chart 10.4.1.
func newStdinRunner(t *testing.T) func(t *testing.T, stdin, args string) answer {
	t.Helper()

	dir, chartsDir := t.TempDir(), t.TempDir()
	noError(t, charts.GitLab().WriteArchives(chartsDir, "10.4.1"))

	return func(t *testing.T, stdin, args string) answer {
		t.Helper()

		repoFiles{"stdin": stdin}.writeTo(t, dir)
		return runIn(t, dir, chartsDir, strings.Fields(args))
	}
}
