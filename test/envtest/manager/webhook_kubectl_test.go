//go:build bridge

package manager_test

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/test/envtest/managers"
)

var _ = DescribeTable("kubectl apply prints the layout of each finding",
	func(ctx SpecContext, namespace, mode, wantUpdatePreamble string) {
		const (
			wrongZone  = `global: {time_zone: Europe/Berln}`
			wrongTypes = `{global: {hosts: {https: "yes"}}, gitlab: {webservice: {minReplicas: two}}}`
		)
		// A finding is a line with its field and code, and indented lines below it.
		const (
			indentedLines = `(  .+\n)+`
			zoneFinding   = `spec.chart.values.global.time_zone:? \[SettingInvalid\]\n` + indentedLines +
				`  Fix: did you mean "Europe/Berlin"\?\n` +
				`  Source: .+\n`
			typeFindings = `\* \S+minReplicas:? \[SchemaViolation\]\n` + indentedLines + `\n` +
				`\* \S+https:? \[SchemaViolation\]\n` + indentedLines
		)
		core := good(webhookSuite.namespace(ctx, namespace))
		refused := func(values string) string {
			output, err := kubectlApply(ctx, mode, with(core, values))
			Expect(err).To(HaveOccurred(), output)
			return output
		}

		By("refusing a creation, of which kubectl prints the causes")
		invalid := `(?m)^The GitLabCore "gitlab" is invalid: `
		Expect(refused(wrongZone)).To(MatchRegexp(invalid + zoneFinding + `\z`))
		Expect(refused(wrongTypes)).To(MatchRegexp(invalid + `\n` + typeFindings + `\z`))

		By("creating the valid resource")
		Expect(kubectlApply(ctx, mode, core)).To(ContainSubstring("gitlabcore.apps.gitlab.com/gitlab"))

		By("refusing an update, of which kubectl prints the message")
		forbidden := `(?m)^Error from server \(Forbidden\): ` + wantUpdatePreamble +
			`admission webhook \S+ denied the request: GitLabCore "gitlab" has `
		Expect(refused(wrongZone)).To(MatchRegexp(forbidden + `1 error:\n\n\* ` + zoneFinding + `\z`))
		Expect(refused(wrongTypes)).To(MatchRegexp(forbidden + `2 errors:\n\n` + typeFindings + `\z`))
	},
	Entry("below its JSON", "client-side", "--server-side=false", `error when applying patch:\n\{(.+\n)+for: .+`),
	Entry("without JSON for a server-side apply", "server-side", "--server-side", ""),
)

var _ = DescribeTable("kubectl apply answers a malformed spec as the manual says",
	func(ctx SpecContext, namespace, mode, spec, wantOutput string) {
		manifest := "apiVersion: apps.gitlab.com/v2alpha1\nkind: GitLabCore\n" +
			"metadata: {name: gitlab, namespace: " + webhookSuite.namespace(ctx, namespace) + "}\n" +
			"spec: " + spec

		output, err := kubectlApplyText(ctx, mode, []byte(manifest))

		Expect(err).To(HaveOccurred(), output)
		Expect(output).To(MatchRegexp(wantOutput))
	},
	Entry("with the webhook's example for a wrong type", "wrong-type", "--server-side=false",
		"{version: 10.3.0}", `\{type: Static, version: 10.3.0\}`),
	Entry("with the API server's error for a wrong type, server-side", "wrong-type-server", "--server-side",
		"{version: 10.3.0}", "failed to create typed patch object.*expected map"),
	Entry("with the API server's error for an unknown field, server-side", "unknown-field", "--server-side",
		"{hostnam: gitlab.example.com}", "hostnam: field not declared in schema"),
)

// kubectlApply applies a resource with the real kubectl, and returns all that it prints.
func kubectlApply(ctx context.Context, mode string, core *v2alpha1.GitLabCore) (string, error) {
	GinkgoHelper()
	manifest, err := yaml.Marshal(untyped(core).Object)
	Expect(err).NotTo(HaveOccurred())

	return kubectlApplyText(ctx, mode, manifest)
}

// kubectlApplyText is kubectlApply for a manifest that need not fit the Go type.
func kubectlApplyText(ctx context.Context, mode string, manifest []byte) (string, error) {
	GinkgoHelper()
	kubectl := filepath.Join(os.Getenv("KUBEBUILDER_ASSETS"), "kubectl")
	command := exec.CommandContext(ctx, kubectl, "apply", mode, "-f", "-")
	command.Env = []string{
		"KUBECONFIG=" + managers.Kubeconfig(GinkgoTB(), webhookSuite.Server),
		"HOME=" + GinkgoT().TempDir(),
	}
	command.Stdin = bytes.NewReader(manifest)

	output, err := command.CombinedOutput()
	GinkgoWriter.Printf("$ kubectl apply %s\n%s", mode, output)
	return string(output), err
}
