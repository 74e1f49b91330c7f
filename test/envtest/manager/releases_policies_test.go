//go:build bridge

package manager_test

import (
	"fmt"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/gitops/admission"
)

var _ = Describe("A ReleasePolicy", func() {
	It("refuses new violations in the known values of HelmReleases and Applications", func(ctx SpecContext) {
		enforced := namespace(ctx, admission.GateEnforce)
		warnOnly := namespace(ctx, "")
		dryRun := func(u *unstructured.Unstructured) error { return releaseWorld.Live.Create(ctx, u, client.DryRunAll) }

		By("storing a release with two wrong hosts, and then the policies")
		stored := releaseWithHosts(enforced, "stored", "[a.test, b.test]")
		Expect(releaseWorld.Live.Create(ctx, stored)).To(Succeed())
		// A wildcard does not select releases, or this policy would refuse them all.
		createDenyPolicy(ctx, denyPolicy{
			name:        "wildcard",
			namespaces:  []string{enforced, warnOnly},
			resources:   `["*"]`,
			validations: `[{expression: "false"}]`,
		})
		// The webhook does not render these releases, so the rule about objects refuses none.
		createDenyPolicy(ctx, denyPolicy{
			name:       "hosts",
			namespaces: []string{enforced, warnOnly},
			resources:  "[helmreleases, applications]",
			validations: `
  - {expression: "values.hosts.all(h, h.endsWith('.com'))", message: wrong domain}
  - {expression: "size(objects) > 99"}`,
		})

		By("refusing a new HelmRelease at the wrong host")
		Eventually(func() error {
			return dryRun(releaseWithHosts(enforced, "new", "[a.com, b.test]"))
		}, chartPatience, chartPoll).Should(MatchError(ContainSubstring(
			"spec.values.hosts[1] [PolicyViolated]\n  wrong domain\n  Details: found \"b.test\", ReleasePolicy hosts")))

		By("admitting right hosts, and wrong ones in a namespace that only warns")
		Expect(dryRun(releaseWithHosts(enforced, "new", "[a.com]"))).To(Succeed())
		Expect(dryRun(releaseWithHosts(warnOnly, "new", "[a.test]"))).To(Succeed())

		By("refusing a new Application at the wrong host")
		err := dryRun(applicationWithHosts(enforced, "[a.test]"))
		Expect(err).To(MatchError(ContainSubstring(
			"spec.source.helm.valuesObject.hosts[0] [PolicyViolated]\n  wrong domain")))

		By("admitting a release whose hosts may come from valuesFrom")
		withoutHosts := release(enforced, "new", "2")
		valuesFrom := []any{map[string]any{"kind": "ConfigMap", "name": "more"}}
		Expect(unstructured.SetNestedSlice(withoutHosts.Object, valuesFrom, "spec", "valuesFrom")).To(Succeed())
		Expect(dryRun(withoutHosts)).To(Succeed())

		By("refusing an update only for the wrong host that it adds")
		setHosts := func(hosts string) error {
			return releaseWorld.Live.Patch(ctx, stored, jsonMergePatch(`{"spec":{"values":{"hosts":`+hosts+`}}}`))
		}
		err = setHosts(`["a.test","b.test","c.test"]`)
		Expect(err).To(MatchError(ContainSubstring("c.test")))
		Expect(err).NotTo(MatchError(ContainSubstring("b.test")))
		Expect(setHosts(`["b.test"]`)).To(Succeed())
	})
})

// denyPolicy describes a ReleasePolicy with the action Deny. Its resources and validations are YAML lists.
type denyPolicy struct {
	name        string
	namespaces  []string
	resources   string
	validations string
}

// createDenyPolicy stores a policy as soon as the webhook answers.
func createDenyPolicy(ctx SpecContext, p denyPolicy) {
	GinkgoHelper()
	manifest := fmt.Sprintf(`
apiVersion: portcullis.dev/v1alpha1
kind: ReleasePolicy
metadata: {name: %s}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], resources: %s, operations: [CREATE, UPDATE]}]
    namespaceSelector:
      matchExpressions: [{key: kubernetes.io/metadata.name, operator: In, values: [%s]}]
  validationActions: [Deny]
  validations: %s
`, p.name, p.resources, strings.Join(p.namespaces, ", "), p.validations)

	Eventually(func() error {
		return releaseWorld.Live.Create(ctx, read(manifest), client.FieldValidation("Strict"))
	}, chartPatience, chartPoll).Should(Succeed())
}

// releaseWithHosts returns a HelmRelease with two replicas and a YAML list of hosts.
func releaseWithHosts(namespace, name, hosts string) *unstructured.Unstructured {
	return release(namespace, name, "2, hosts: "+hosts)
}

// applicationWithHosts returns an Application of the same chart with a YAML list of hosts.
func applicationWithHosts(namespace, hosts string) *unstructured.Unstructured {
	return read(fmt.Sprintf(`
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: app, namespace: %s}
spec:
  project: default
  destination: {name: in-cluster, namespace: web}
  source:
    repoURL: %q
    chart: web
    targetRevision: 1.0.0
    helm: {valuesObject: {hosts: %s}}
`, namespace, webRepository.URL, hosts))
}
