//go:build bridge

package manager_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/portcullis-operator/portcullis/internal/gitops/admission"
)

// warnings are what the API server says beside its answers.
type warnings []string

// HandleWarningHeaderWithContext takes in one of them.
func (w *warnings) HandleWarningHeaderWithContext(_ context.Context, _ int, _, text string) {
	*w = append(*w, text)
}

// listening returns a client and the warnings that it gets.
func listening() (client.Client, *warnings) {
	GinkgoHelper()
	heard, config := &warnings{}, rest.CopyConfig(releaseWorld.Config)
	config.WarningHandlerWithContext = heard
	return releaseWorld.Connect(GinkgoTB(), config), heard
}

// application is an Application with the fields of its sources.
func application(namespace, name, sources string) *unstructured.Unstructured {
	GinkgoHelper()
	u := read(`apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: ` + name + `}
spec: {project: default, destination: {name: in-cluster, namespace: web}, ` + sources + `}`)
	u.SetNamespace(namespace)
	return u
}

// chartWith is a source with the chart and some values.
func chartWith(values string) string {
	return `{repoURL: "` + webRepository.URL + `", chart: web, targetRevision: 1.0.0, helm: {valuesObject: ` + values + `}}`
}

// reviews counts the Applications that the API server asked about.
func reviews() (total float64) {
	GinkgoHelper()
	families, err := metrics.Registry.Gather()
	Expect(err).NotTo(HaveOccurred())
	for _, family := range families {
		for _, m := range family.GetMetric() {
			for _, label := range m.GetLabel() {
				if family.GetName() == "controller_runtime_webhook_requests_total" && label.GetValue() == "/validate/argoproj.io" {
					total += m.GetCounter().GetValue()
				}
			}
		}
	}
	return total
}

// followed waits for the chart, which an Application of another namespace asks for.
func followed(ctx SpecContext) {
	GinkgoHelper()
	in := namespace(ctx, admission.GateEnforce)
	Expect(releaseWorld.Live.Create(ctx, application(in, "first", "source: "+chartWith("{}")))).To(Succeed())
	Eventually(func() bool {
		return apierrors.IsInvalid(releaseWorld.Live.Create(ctx, application(in, "second", "source: "+chartWith("{replicas: many}")), client.DryRunAll))
	}, chartPatience, chartPoll).Should(BeTrue())
}

var _ = Describe("An Application", func() {
	BeforeEach(followed)

	It("with a wrong value is refused, warned of or left alone, as its namespace says", func(ctx SpecContext) {
		const fault = "spec.source.helm.valuesObject.replicas: must be a whole number, not a string; " +
			"this namespace does not enforce the checks (chart web 1.0.0"
		source := "source: " + chartWith("{replicas: many}")
		refusal := releaseWorld.Live.Create(ctx, application(namespace(ctx, admission.GateEnforce), "web", source))
		Expect(apierrors.IsInvalid(refusal)).To(BeTrue())
		Expect(refusal).To(MatchError(ContainSubstring(
			"spec.source.helm.valuesObject.replicas [SchemaViolation]\n  must be a whole number, not a string\n  Source: chart web 1.0.0")))

		c, heard := listening()
		Expect(c.Create(ctx, application(namespace(ctx, admission.GateOff), "web", source))).To(Succeed())
		Expect(*heard).To(BeEmpty())
		Expect(c.Create(ctx, application(namespace(ctx, ""), "web", source))).To(Succeed())
		Expect(*heard).To(ConsistOf(ContainSubstring(fault)))
	})

	It("keeps its values", func(ctx SpecContext) {
		u := application(namespace(ctx, admission.GateEnforce), "web", "source: "+chartWith("{image: {tag: '1.0'}, hosts: [{name: a}], none: null}"))
		asked := u.DeepCopy()
		Expect(releaseWorld.Live.Create(ctx, u)).To(Succeed())
		Expect(u.Object["spec"]).To(Equal(asked.Object["spec"]))
	})

	It("with several sources is checked in each that is a chart", func(ctx SpecContext) {
		c, heard := listening()
		in := namespace(ctx, admission.GateEnforce)
		sources := func(values string) string {
			return `sources: [{repoURL: "https://git.example.com/fleet.git", ref: files}, {repoURL: "https://git.example.com/fleet.git", path: extra}, ` + chartWith(values) + `]`
		}
		Expect(c.Create(ctx, application(in, "right", sources("{replicas: 2}")))).To(Succeed())
		Expect(*heard).To(BeEmpty())
		Expect(c.Create(ctx, application(in, "wrong", sources("{replicas: many}")))).To(MatchError(ContainSubstring("spec.sources[2].helm.valuesObject.replicas [SchemaViolation]")))
	})

	It("without a chart passes", func(ctx SpecContext) {
		c, heard := listening()
		in := namespace(ctx, admission.GateEnforce)
		Expect(c.Create(ctx, application(in, "plain", `source: {repoURL: "https://git.example.com/fleet.git", path: apps/web}`))).To(Succeed())
		Expect(c.Create(ctx, application(in, "directory", `source: {repoURL: "https://git.example.com/fleet.git", path: apps, directory: {recurse: true}}`))).To(Succeed())
		Expect(*heard).To(BeEmpty())
	})

	It("is not looked at when Argo CD writes its status or its operation", func(ctx SpecContext) {
		c, heard := listening()
		u := application(namespace(ctx, ""), "web", "source: "+chartWith("{replicas: many}"))
		Expect(c.Create(ctx, u)).To(Succeed())
		Expect(*heard).NotTo(BeEmpty())
		*heard = nil
		before := reviews()
		Expect(before).To(BeNumerically(">", 0))
		for _, written := range []string{
			`{"operation": {"initiatedBy": {"automated": true}, "sync": {"revision": "1.0.0"}}}`,
			`{"operation": null, "status": {"sync": {"status": "Synced"}, "health": {"status": "Healthy"}}}`,
			`{"metadata": {"annotations": {"argocd.argoproj.io/refresh": "normal"}}}`,
		} {
			version := u.GetResourceVersion()
			Expect(c.Patch(ctx, u, client.RawPatch("application/merge-patch+json", []byte(written)))).To(Succeed())
			Expect(u.GetResourceVersion()).NotTo(Equal(version))
		}
		Expect(*heard).To(BeEmpty())
		Expect(reviews()).To(Equal(before))
	})
})
