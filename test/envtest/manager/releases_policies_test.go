//go:build bridge

package manager_test

import (
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/gitops/admission"
)

var _ = Describe("A ReleasePolicy", func() {
	It("rejects new offenders of the releases that it names, as far as their values are known", func(ctx SpecContext) {
		enforced, warned := namespace(ctx, admission.GateEnforce), namespace(ctx, "")
		stored := release(enforced, "stored", "2, hosts: [a.test, b.test]")
		Expect(releaseWorld.Live.Create(ctx, stored)).To(Succeed())
		create := func(name, resources, validations string) {
			Eventually(func() error {
				return releaseWorld.Live.Create(ctx, read(`apiVersion: portcullis.dev/v1alpha1
kind: ReleasePolicy
metadata: {name: `+name+`}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], resources: `+resources+`, operations: [CREATE, UPDATE]}]
    namespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, operator: In, values: [`+enforced+`, `+warned+`]}]}
  validationActions: [Deny]
  validations: `+validations), client.FieldValidation("Strict"))
			}, chartPatience, chartPoll).Should(Succeed())
		}
		create("wildcard", `["*"]`, `[{expression: "false"}]`)
		create("hosts", "[helmreleases, applications]",
			`[{expression: "values.hosts.all(h, h.endsWith('.com'))", message: wrong domain}, {expression: "size(objects) > 99"}]`)
		dryRun := func(u *unstructured.Unstructured) error { return releaseWorld.Live.Create(ctx, u, client.DryRunAll) }
		Eventually(func() error { return dryRun(release(enforced, "new", "2, hosts: [a.com, b.test]")) }, chartPatience, chartPoll).
			Should(MatchError(ContainSubstring(
				"spec.values.hosts[1] [PolicyViolated]\n  wrong domain\n  Details: found \"b.test\", ReleasePolicy hosts")))
		Expect(dryRun(release(enforced, "new", "2, hosts: [a.com]"))).To(Succeed())
		Expect(dryRun(release(warned, "new", "2, hosts: [a.test]"))).To(Succeed())
		Expect(dryRun(read(`apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: app, namespace: ` + enforced + `}
spec:
  project: default
  destination: {name: in-cluster, namespace: web}
  source: {repoURL: "` + webRepository.URL + `", chart: web, targetRevision: 1.0.0, helm: {valuesObject: {hosts: [a.test]}}}`))).
			To(MatchError(ContainSubstring("spec.source.helm.valuesObject.hosts[0] [PolicyViolated]\n  wrong domain")))

		By("leaving a value undecided that valuesFrom may set")
		open := release(enforced, "new", "2")
		Expect(unstructured.SetNestedSlice(open.Object, []any{map[string]any{"kind": "ConfigMap", "name": "more"}}, "spec", "valuesFrom")).To(Succeed())
		Expect(dryRun(open)).To(Succeed())

		By("comparing an update per offender")
		update := func(hosts string) error {
			return releaseWorld.Live.Patch(ctx, stored, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"values":{"hosts":`+hosts+`}}}`)))
		}
		Expect(update(`["a.test","b.test","c.test"]`)).To(MatchError(And(ContainSubstring("c.test"), Not(ContainSubstring("b.test")))))
		Expect(update(`["b.test"]`)).To(Succeed())
	})
})
