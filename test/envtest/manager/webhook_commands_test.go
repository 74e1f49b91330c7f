//go:build bridge

package manager_test

import (
	"context"
	"regexp"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/testing/manual"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

var _ = Describe("Following the webhook's answer", func() {
	var shell userShell
	BeforeEach(func(ctx SpecContext) {
		shell = newUserShell(GinkgoTB(), webhookSuite.Server, "10.3.0")
		shell.succeed(ctx, `cp -R "$ROOT/examples" "$ROOT/examples/gitlab.yaml" .`)
	})

	It("shows the mistake in a ConfigMap, for a manifest without a namespace", func(ctx SpecContext) {
		kubectl := "kubectl -n " + webhookSuite.namespace(ctx, "details")
		apply := kubectl + " apply --dry-run=server -f gitlab.yaml"
		shell.succeed(ctx, `echo '    valuesFrom: [{kind: ConfigMap, name: values}]' >>gitlab.yaml`)
		const wrongValues = `global: {hosts: {https: "yes"}}`
		shell.succeed(ctx, kubectl+" create configmap values --from-literal=values.yaml='"+wrongValues+"'")

		By("correcting a label that has another value")
		shell.succeed(ctx, kubectl+" label configmap values operator.gitlab.com/config-source=True")
		warning := shell.succeed(ctx, apply)
		shell.succeed(ctx, firstSubmatch(warning, `(kubectl label [^;\[(]*)`))

		By("asking for the details")
		refusal := shell.fail(ctx, apply)
		Expect(refusal).NotTo(ContainSubstring("global.hosts.https"))
		details := strings.ReplaceAll(firstSubmatch(refusal, `(?m)^ +(kubectl get .*)`), "FILE", "gitlab.yaml")
		Expect(shell.fail(ctx, details)).To(MatchRegexp(`global.hosts.https.*must be a boolean`))
	})

	It("turns Prometheus off, and creates the other RBAC objects", func(ctx SpecContext) {
		namespace := webhookSuite.namespace(ctx, "skipped")
		apply := "kubectl -n " + namespace + " apply --dry-run=server -f gitlab.yaml"

		By("setting the field that the warning about the bundled Prometheus names")
		shell.setField(ctx, "spec.chart.values.prometheus", "null")
		field := firstSubmatch(shell.succeed(ctx, apply), `set (\S+) to false; unless they exist already`)
		shell.setField(ctx, field, "false")
		rendered := shell.succeed(ctx, "portcullis render gitlab.yaml")
		Expect(rendered).To(ContainSubstring("gitlab-webservice"))
		Expect(rendered).NotTo(MatchRegexp("prometheus-server|bundled Prometheus"))

		By("running the command in the warning about the other RBAC objects")
		command := firstSubmatch(shell.succeed(ctx, apply), `(portcullis render .* -f -)`)
		placeholders := strings.NewReplacer("FILE", "gitlab.yaml", "DIR", `"$HELM_CHARTS"`, "NAMESPACE", namespace)
		shell.succeed(ctx, placeholders.Replace(command))
		shell.succeed(ctx, "kubectl -n "+namespace+" get role/gitlab-webservice rolebinding/gitlab-webservice")
	})

	It("gives the refusal that the installation guide quotes", func(ctx SpecContext) {
		const page = moduleRoot + "/docs/operator/install.md"
		quotation := firstSubmatch(testfile.Text(GinkgoTB(), page), "`([^`\n]*\"NGINX\"[^`\n]*)`")

		refusal := shell.fail(ctx, manual.Command(GinkgoTB(), page, "sed s/nginx/NGINX/"))

		Expect(refusal).To(ContainSubstring(quotation))
	})
})

// succeed returns the output of a script that must succeed.
func (s userShell) succeed(ctx context.Context, script string) string {
	GinkgoHelper()
	output, err := s.run(ctx, script)
	Expect(err).NotTo(HaveOccurred(), "$ %s\n%s", script, output)
	return output
}

// fail returns the output of a script that must fail.
func (s userShell) fail(ctx context.Context, script string) string {
	GinkgoHelper()
	output, err := s.run(ctx, script)
	Expect(err).To(HaveOccurred(), "$ %s\n%s", script, output)
	return output
}

// setField sets a dotted path in gitlab.yaml to a JSON value.
func (s userShell) setField(ctx context.Context, field, value string) {
	GinkgoHelper()
	keys := strings.Split(field, ".")
	patch := `{"` + strings.Join(keys, `":{"`) + `":` + value + strings.Repeat("}", len(keys))
	s.succeed(ctx, "kubectl patch --local -f gitlab.yaml --type merge -o yaml -p '"+patch+"' >new; mv new gitlab.yaml")
}

// firstSubmatch returns the first group of a pattern in a text.
func firstSubmatch(text, pattern string) string {
	GinkgoHelper()
	Expect(text).To(MatchRegexp(pattern))
	return regexp.MustCompile(pattern).FindStringSubmatch(text)[1]
}
