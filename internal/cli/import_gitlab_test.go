//go:build bridge

package cli_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/test/charts"
)

const helmValues = `USER-SUPPLIED VALUES:
global:
  edition: ce
  gatewayApi: {enabled: false, installEnvoy: false, configureCertmanager: false}
  appConfig: {object_store: {enabled: true, connection: {secret: storage, key: connection}}}
  psql: {host: pg.example.com, password: {secret: pg, key: password}}
  redis: {host: redis.example.com}
registry: {storage: {secret: registry-storage}}
`

// withStdin returns a function that runs the command on standard input, with the stand-in of chart 10.4.1.
func withStdin(t *testing.T) func(stdin, args string) answer {
	t.Helper()
	dir, shelf := t.TempDir(), t.TempDir()
	if err := charts.GitLab().WriteArchives(shelf, "10.4.1"); err != nil {
		t.Fatal(err)
	}
	return func(stdin, args string) answer {
		if err := os.WriteFile(filepath.Join(dir, "stdin"), []byte(stdin), 0o600); err != nil {
			t.Fatal(err)
		}
		return runIn(t, dir, shelf, strings.Fields(args))
	}
}

const importArgs = "import gitlab -f - -n prod --chart-version 10.4.1 "

func TestImportGitLab(t *testing.T) {
	run := withStdin(t)
	utf16 := "\xff\xfe" + strings.Join(strings.Split(strings.ReplaceAll(helmValues, "\n", "\r\n"), ""), "\x00") + "\x00"
	for name, c := range map[string]struct {
		values, args string
		code         int
		want         []string
	}{
		"a running release": {helmValues, "", cli.ExitOK, []string{
			"adoptHelmRelease: true", "edition: ce", "secret: pg", "registry.enabled: true", "installCertmanager: true -> false",
			"unmanaged  Deployment", "No workload restarts", "create serviceaccount gitlab-manager", "-l owner=helm,name=gitlab", "helm uninstall",
		}},
		"saved by PowerShell": {utf16, "", cli.ExitOK, []string{"host: pg.example.com"}},
		"computed values":     {strings.Replace(helmValues, "USER-SUPPLIED", "COMPUTED", 1), "", cli.ExitOK, []string{"without --all"}},
		"a refused value":     {strings.Replace(helmValues, "redis.example.com", "[]", 1), "", cli.ExitFaults, []string{"stdin:7:11: error"}},
		"no values":           {"USER-SUPPLIED VALUES:\nnull\n", "", cli.ExitFaults, []string{"not compared"}},
		"an empty pipe":       {"", "", cli.ExitFailure, []string{"stdin is empty"}},
		"invalid YAML":        {helmValues + "a: b: c\n", "", cli.ExitFailure, []string{"line 9"}},
		"too large":           {strings.Repeat("#", 2<<20), "", cli.ExitFailure, []string{"1 MiB"}},
		"a missing chart":     {helmValues, "--chart-version 9.7.1", cli.ExitFailure, []string{"9.7.1", "--pull", "--charts"}},
	} {
		got := run(c.values, importArgs+c.args)
		for _, want := range c.want {
			if got.code != c.code || !strings.Contains(got.stdout+got.stderr, want) {
				t.Errorf("%s: exit code %d, want %d and %q:\n%s%s", name, got.code, c.code, want, got.stdout, got.stderr)
				break
			}
		}
	}
}

func TestImportGitLabMovesCredentialsToASecret(t *testing.T) {
	run := withStdin(t)
	written := helmValues + `prometheus: {token: hidden-1, url: "postgres://u:hidden-2@db", env: [{name: DB_PASSWORD, value: hidden-3}],
  containers: "- name: a\n  env:\n  - name: DB_PASSWORD\n    value: hidden-4\n", config: "smtp:\n  password: hidden-5\n"}` + "\n"
	resource, secret := run(written, importArgs), run(written, importArgs+"--print-secret")
	if all := resource.stdout + resource.stderr; resource.code != cli.ExitOK || strings.Contains(all, "hidden-") {
		t.Fatalf("exit code %d:\n%s", resource.code, all)
	}
	effective := run(resource.stdout+"---\n"+secret.stdout, "values --show-secrets -f -")
	if strings.Count(effective.stdout, "hidden-") != 5 {
		t.Errorf("the resource and its Secret lost a value:\n%s%s", effective.stdout, effective.stderr)
	}
}
