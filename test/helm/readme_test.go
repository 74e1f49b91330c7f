package helm_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
)

const helmPage = "docs/command/helm.md"

var (
	installCheck = regexp.MustCompile(`(?m)^portcullis helm validate .*`)
	upgradeCheck = regexp.MustCompile(`(?m)^deployed=.*\nhelm .* \| portcullis helm validate (.*\\\n)*.*`)
	advisedAPI   = regexp.MustCompile(` --api-versions \S+`)
)

// shownCommand returns a command of a page without its namespace, which each test sets through HELM_NAMESPACE.
func shownCommand(t *testing.T, page string, pattern *regexp.Regexp) string {
	t.Helper()
	command := pattern.FindString(string(read(t, "../..", page)))
	if command == "" {
		t.Fatalf("%s has no command that matches %s", page, pattern)
	}
	return strings.ReplaceAll(command, " -n gitlab", "")
}

// TestHelmAgreesWithTheReadme runs the documented checks on the charts in PUBLISHED_CHARTS, and then the upgrade that they check.
// The cluster in JUDGE_KUBECONFIG must not have the chart's CRDs.
func TestHelmAgreesWithTheReadme(t *testing.T) {
	kubeconfig := os.Getenv("JUDGE_KUBECONFIG")
	published := os.Getenv("PUBLISHED_CHARTS")
	if kubeconfig == "" || published == "" {
		t.Skip("JUDGE_KUBECONFIG or PUBLISHED_CHARTS is not set")
	}
	s := newShell(t, program.Command(t))
	s.env = append(s.env, "KUBECONFIG="+kubeconfig, "HELM_NAMESPACE=helm-readme")
	for _, archive := range []string{"gitlab-10.2.4.tgz", "gitlab-10.3.0.tgz"} {
		s.write(t, archive, read(t, published, archive))
	}
	s.write(t, "values.yaml", read(t, "../../examples/helm/values.yaml"))
	address := serve(t, s.dir)
	s.succeed(t, "helm repo add gitlab "+address)
	s.succeed(t, shownCommand(t, "README.md", installCheck))

	const upgrade = "helm upgrade --install gitlab gitlab/gitlab -f values.yaml --create-namespace --no-hooks --version "
	checkUpgrade := shownCommand(t, helmPage, upgradeCheck)
	defer s.run(t, "helm uninstall gitlab --no-hooks")
	s.succeed(t, upgrade+"10.2.4")
	findings, code := s.run(t, checkUpgrade)
	if code != 1 || !strings.Contains(findings, "TCPRoute helm-readme/gitlab-gitlab-shell") {
		t.Fatalf("exit code %d\n%s", code, findings)
	}
	trial{upgrade + "10.3.0", 1, `no matches for kind "TCPRoute"`}.check(t, s)

	s.succeed(t, "helm show crds gitlab/gitlab --version 10.3.0 | kubectl apply --server-side --force-conflicts -f -")
	s.succeed(t, "kubectl wait --for condition=Established crd --all")
	s.succeed(t, checkUpgrade+strings.Join(advisedAPI.FindAllString(findings, -1), ""))
	s.succeed(t, upgrade+"10.3.0")
}

// TestHelmAgreesOnARetry runs the manual's check of an upgrade after that upgrade has failed.
func TestHelmAgreesOnARetry(t *testing.T) {
	kubeconfig := os.Getenv("JUDGE_KUBECONFIG")
	if kubeconfig == "" {
		t.Skip("JUDGE_KUBECONFIG is not set")
	}
	s := newShell(t, program.Command(t))
	s.env = append(s.env, "KUBECONFIG="+kubeconfig, "HELM_NAMESPACE=helm-retry")
	defer s.run(t, "helm uninstall shop")
	s.succeed(t, "helm install shop ./shop --create-namespace && echo 'tier: front' >values.yaml")
	trial{"helm upgrade shop ./shop -f values.yaml", 1, `immutable`}.check(t, s)

	checkUpgrade := shownCommand(t, helmPage, upgradeCheck)
	forShop := strings.NewReplacer("gitlab/gitlab", "./shop", "gitlab", "shop", "10.2.4", "1.0.0")
	trial{forShop.Replace(checkUpgrade), 1, `UpdateRefused`}.check(t, s)
}
