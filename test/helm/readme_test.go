package helm_test

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

const helmPage = "docs/command/helm.md"

var (
	// installCheck finds the documented one-line check of a first install.
	installCheck = regexp.MustCompile(`(?m)^portcullis helm validate .*`)
	// upgradeCheck finds the documented script that pipes the deployed values into the check of an upgrade.
	upgradeCheck = regexp.MustCompile(`(?m)^deployed=.*\nhelm .* \| portcullis helm validate (.*\\\n)*.*`)
	// advisedAPI finds the flag that a finding suggests for an API that the cluster already serves.
	advisedAPI = regexp.MustCompile(` --api-versions \S+`)
)

// The documented checks must predict what Helm does with the real GitLab charts in PUBLISHED_CHARTS.
// The cluster in JUDGE_KUBECONFIG must not have the chart's CRDs.
func TestHelmAgreesWithTheReadme(t *testing.T) {
	kubeconfig := os.Getenv("JUDGE_KUBECONFIG")
	published := os.Getenv("PUBLISHED_CHARTS")
	if kubeconfig == "" || published == "" {
		t.Skip("JUDGE_KUBECONFIG or PUBLISHED_CHARTS is not set")
	}

	sh := newShell(t)
	sh.setenv("KUBECONFIG", kubeconfig)
	sh.setenv("HELM_NAMESPACE", "helm-readme")
	for _, archive := range []string{"gitlab-10.2.4.tgz", "gitlab-10.3.0.tgz"} {
		sh.write(t, archive, readFile(t, published, archive))
	}
	sh.write(t, "values.yaml", readFile(t, "../../examples/helm/values.yaml"))
	sh.mustRun(t, "helm repo add gitlab "+serveChartRepository(t, sh.dir))

	const helmUpgrade = "helm upgrade --install gitlab gitlab/gitlab -f values.yaml --create-namespace --no-hooks"
	checkInstall := documentedCommand(t, "README.md", installCheck)
	checkUpgrade := documentedCommand(t, helmPage, upgradeCheck)

	// The check and Helm both accept an install.
	sh.mustRun(t, checkInstall)
	defer sh.run(t, "helm uninstall gitlab --no-hooks")
	sh.mustRun(t, helmUpgrade+" --version 10.2.4")

	// Both refuse the upgrade, which needs a CRD that Helm does not update.
	findings, exitCode := sh.run(t, checkUpgrade)
	if exitCode != 1 {
		t.Fatalf("exit code of the upgrade check = %d, want 1; output:\n%s", exitCode, findings)
	}
	if want := "TCPRoute helm-readme/gitlab-gitlab-shell"; !strings.Contains(findings, want) {
		t.Fatalf("output of the upgrade check:\n%s\nwant it to name %s", findings, want)
	}
	sh.expect(t, scriptCase{
		script:     helmUpgrade + " --version 10.3.0",
		wantExit:   1,
		wantOutput: `no matches for kind "TCPRoute"`,
	})

	// Both accept the upgrade once the user has followed the advice.
	sh.mustRun(t, "helm show crds gitlab/gitlab --version 10.3.0 | kubectl apply --server-side --force-conflicts -f -")
	sh.mustRun(t, "kubectl wait --for condition=Established crd --all")
	advisedFlags := strings.Join(advisedAPI.FindAllString(findings, -1), "")
	sh.mustRun(t, checkUpgrade+advisedFlags)
	sh.mustRun(t, helmUpgrade+" --version 10.3.0")
}

// Helm records the values of a failed upgrade too. The documented check must compare with the deployed values,
// or a retry would look like no change.
func TestHelmAgreesOnARetry(t *testing.T) {
	kubeconfig := os.Getenv("JUDGE_KUBECONFIG")
	if kubeconfig == "" {
		t.Skip("JUDGE_KUBECONFIG is not set")
	}

	sh := newShell(t)
	sh.setenv("KUBECONFIG", kubeconfig)
	sh.setenv("HELM_NAMESPACE", "helm-retry")
	defer sh.run(t, "helm uninstall shop")
	sh.mustRun(t, "helm install shop ./shop --create-namespace")

	// The upgrade fails, because the tier is in a Deployment's selector.
	sh.mustRun(t, "echo 'tier: front' >values.yaml")
	sh.expect(t, scriptCase{
		script:     "helm upgrade shop ./shop -f values.yaml",
		wantExit:   1,
		wantOutput: `immutable`,
	})

	// The documented check, adapted to this chart, predicts that a retry fails too.
	checkUpgrade := documentedCommand(t, helmPage, upgradeCheck)
	forShop := strings.NewReplacer("gitlab/gitlab", "./shop", "gitlab", "shop", "10.2.4", "1.0.0")
	sh.expect(t, scriptCase{
		script:     forShop.Replace(checkUpgrade),
		wantExit:   1,
		wantOutput: `UpdateRefused`,
	})
}

// documentedCommand returns a command of a page without -n, because the tests set HELM_NAMESPACE.
func documentedCommand(t *testing.T, page string, pattern *regexp.Regexp) string {
	t.Helper()
	command := pattern.FindString(string(readFile(t, "../..", page)))
	if command == "" {
		t.Fatalf("%s has no command that matches %s", page, pattern)
	}
	return strings.ReplaceAll(command, " -n gitlab", "")
}
