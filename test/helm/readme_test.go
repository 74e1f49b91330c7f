package helm_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
)

var (
	readmeCommand = regexp.MustCompile(`(?m)^(deployed=.*\n.*\nhelm get values .* \| )?portcullis helm validate (.*\\\n)*.*`)
	advisedAPI    = regexp.MustCompile(` --api-versions \S+`)
)

// TestHelmAgreesWithTheReadme runs the README's commands on the charts in PUBLISHED_CHARTS, and then the upgrade that they check.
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
	readme := strings.ReplaceAll(string(read(t, "../../README.md")), "https://charts.gitlab.io", address)
	commands := readmeCommand.FindAllString(readme, -1)
	if len(commands) != 2 {
		t.Fatalf("want the checks of an install and of an upgrade, got %q", commands)
	}
	s.succeed(t, commands[0])

	const upgrade = "helm upgrade --install gitlab gitlab/gitlab -f values.yaml --create-namespace --no-hooks --version "
	s.succeed(t, "helm repo add gitlab "+address)
	defer s.run(t, "helm uninstall gitlab --no-hooks")
	s.succeed(t, upgrade+"10.2.4")
	findings, code := s.run(t, commands[1])
	if code != 1 || !strings.Contains(findings, "TCPRoute helm-readme/gitlab-gitlab-shell") {
		t.Fatalf("exit code %d\n%s", code, findings)
	}
	trial{upgrade + "10.3.0", 1, `no matches for kind "TCPRoute"`}.check(t, s)

	s.succeed(t, "helm show crds gitlab/gitlab --version 10.3.0 | kubectl apply --server-side --force-conflicts -f -")
	s.succeed(t, "kubectl wait --for condition=Established crd --all")
	s.succeed(t, commands[1]+strings.Join(advisedAPI.FindAllString(findings, -1), ""))
	s.succeed(t, upgrade+"10.3.0")
}

// TestHelmAgreesOnARetry runs the README's check of an upgrade after that upgrade has failed.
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

	commands := readmeCommand.FindAllString(string(read(t, "../../README.md")), -1)
	forShop := strings.NewReplacer("gitlab/gitlab", "./shop", "gitlab", "shop", "10.2.4", "1.0.0")
	trial{forShop.Replace(commands[1]), 1, `UpdateRefused`}.check(t, s)
}
