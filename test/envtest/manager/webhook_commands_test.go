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

func (s userShell) succeed(ctx context.Context, script string) string {
	GinkgoHelper()
	output, err := s.run(ctx, script)
	Expect(err).NotTo(HaveOccurred(), "$ %s\n%s", script, output)
	return output
}

func (s userShell) fail(ctx context.Context, script string) string {
	GinkgoHelper()
	output, err := s.run(ctx, script)
	Expect(err).To(HaveOccurred(), "$ %s\n%s", script, output)
	return output
}

// copied returns the first group of a pattern in a text.
func copied(text, pattern string) string {
	GinkgoHelper()
	Expect(text).To(MatchRegexp(pattern))
	return regexp.MustCompile(pattern).FindStringSubmatch(text)[1]
}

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
		shell.succeed(ctx, kubectl+` create configmap values --from-literal=values.yaml='global: {hosts: {https: "yes"}}'`)

		By("correcting a label that has another value")
		shell.succeed(ctx, kubectl+" label configmap values operator.gitlab.com/config-source=True")
		shell.succeed(ctx, copied(shell.succeed(ctx, apply), `(kubectl label [^;\[(]*)`))

		By("asking for the details")
		refusal := shell.fail(ctx, apply)
		Expect(refusal).NotTo(ContainSubstring("global.hosts.https"))
		details := strings.ReplaceAll(copied(refusal, `(?m)^ +(kubectl get .*)`), "FILE", "gitlab.yaml")
		Expect(shell.fail(ctx, details)).To(MatchRegexp(`global.hosts.https.*must be a boolean`))
	})

	It("turns Prometheus off, and creates the other RBAC objects", func(ctx SpecContext) {
		namespace := webhookSuite.namespace(ctx, "skipped")
		apply := "kubectl -n " + namespace + " apply --dry-run=server -f gitlab.yaml"
		set := func(field, value string) {
			keys := strings.Split(field, ".")
			patch := `{"` + strings.Join(keys, `":{"`) + `":` + value + strings.Repeat("}", len(keys))
			shell.succeed(ctx, "kubectl patch --local -f gitlab.yaml --type merge -o yaml -p '"+patch+"' >new; mv new gitlab.yaml")
		}

		set("spec.chart.values.prometheus", "null")
		set(copied(shell.succeed(ctx, apply), `set (\S+) to false; or have an administrator`), "false")
		Expect(shell.succeed(ctx, "portcullis render gitlab.yaml")).NotTo(MatchRegexp("prometheus-server|bundled Prometheus"))

		command := copied(shell.succeed(ctx, apply), `(portcullis render .* -f -)`)
		shell.succeed(ctx, strings.NewReplacer("FILE", "gitlab.yaml", "DIR", `"$HELM_CHARTS"`, "NAMESPACE", namespace).Replace(command))
		shell.succeed(ctx, "kubectl -n "+namespace+" get role/gitlab-webservice rolebinding/gitlab-webservice")
	})

	It("gives the refusal that the installation guide quotes", func(ctx SpecContext) {
		const page = moduleRoot + "/docs/operator/install.md"
		quotation := copied(testfile.Text(GinkgoTB(), page), "is \\*\\*refused\\*\\* with `(.*?)`")

		Expect(shell.fail(ctx, manual.Command(GinkgoTB(), page, "sed s/nginx/NGINX/"))).To(ContainSubstring(quotation))
	})
})
