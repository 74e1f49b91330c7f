package manager_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// The objects that were stored while no webhook was there, by the namespace they live in.
const (
	wrongYesterday   = "wrong-yesterday"
	relabelled       = "relabelled"
	leftAlone        = "left-alone"
	ranLater         = "ran-later"
	goodWhileAway    = "good-while-away"
	wrongWhileAway   = "wrong-while-away"
	checksFailedThen = "checks-failed-then"
)

// storeWhatWasValidYesterday stores objects that today's rules refuse, and some that stay good.
func storeWhatWasValidYesterday(ctx context.Context) {
	GinkgoHelper()
	for _, name := range []string{wrongYesterday, relabelled, leftAlone, wrongWhileAway} {
		core := with(good(webhookSuite.namespace(ctx, name)), `global: {hosts: {https: "yes"}}`)
		core.Finalizers = []string{v2alpha1.FinalizerGitLabCore}
		Expect(webhookSuite.Live.Create(ctx, core)).To(Succeed())
	}
	core := good(webhookSuite.namespace(ctx, checksFailedThen))
	core.Spec.ObjectStorage = nil
	Expect(webhookSuite.Live.Create(ctx, core)).To(Succeed())
	for name, version := range map[string]string{ranLater: "10.4.1", goodWhileAway: ""} {
		core := good(webhookSuite.namespace(ctx, name))
		Expect(webhookSuite.Live.Create(ctx, core)).To(Succeed())
		core.Status.Version = version
		Expect(webhookSuite.Live.Status().Update(ctx, core)).To(Succeed())
	}
}

// change edits the object of a namespace and sends the update.
func change(ctx context.Context, namespace string, edit func(*v2alpha1.GitLabCore), opts ...client.UpdateOption) error {
	GinkgoHelper()
	core := &v2alpha1.GitLabCore{}
	Expect(webhookSuite.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: "gitlab"}, core)).To(Succeed())
	edit(core)
	webhookSuite.warned.take()
	return webhookSuite.Live.Update(ctx, core, opts...)
}

func relabel(core *v2alpha1.GitLabCore) { core.Labels = map[string]string{"tier": "platform"} }

func rehost(core *v2alpha1.GitLabCore) { core.Spec.Hostname = "git.example.com" }

var _ = Describe("A stored GitLabCore that today's rules refuse", func() {
	It("may have its labels and finalizers changed", func(ctx SpecContext) {
		Expect(change(ctx, relabelled, relabel)).To(Succeed())
		Expect(change(ctx, relabelled, func(core *v2alpha1.GitLabCore) { core.Finalizers = append(core.Finalizers, "example.com/another") })).To(Succeed())
		Expect(webhookSuite.warned.take()).To(BeEmpty(), "nobody was asked")
	})

	It("can be mended step by step: what was wrong before warns, what is new is refused", func(ctx SpecContext) {
		const old = "spec.chart.values.global.hosts.https: must be a boolean or null, not a string"
		Expect(change(ctx, wrongYesterday, rehost)).To(Succeed())
		Expect(webhookSuite.warned.take()).To(ContainElement(HavePrefix(old)))

		err := change(ctx, wrongYesterday, func(core *v2alpha1.GitLabCore) {
			core.Spec.Chart.Values = with(core, `{global: {hosts: {https: "yes"}}, gitlab: {webservice: {minReplicas: two}}}`).Spec.Chart.Values
		})
		Expect(refusedUpdate(err)).To(HaveExactElements(HaveField("Field", "spec.chart.values.gitlab.webservice.minReplicas")))
		Expect(webhookSuite.warned.take()).To(ContainElement(HavePrefix(old)))

		err = change(ctx, wrongYesterday, func(core *v2alpha1.GitLabCore) {
			core.Spec.Chart.Values = with(core, `global: {hosts: {https: "no"}}`).Spec.Chart.Values
		})
		Expect(refusedUpdate(err)).To(HaveExactElements(HaveField("Field", "spec.chart.values.global.hosts.https")), "another wrong value is a new fault")
		Expect(change(ctx, wrongYesterday, func(core *v2alpha1.GitLabCore) { core.Spec.Chart = nil })).To(Succeed())
		Expect(webhookSuite.warned.take()).NotTo(ContainElement(ContainSubstring("https")))
	})

	It("is warned of the checks of its chart, all lines of them, while something else is mended", func(ctx SpecContext) {
		Expect(change(ctx, checksFailedThen, rehost)).To(Succeed())
		Expect(webhookSuite.warned.take()).To(ContainElement(And(
			HavePrefix("spec.objectStorage: is not set, and the chart needs it: object storage: "), HaveSuffix("[RenderFailed]"))))
	})

	It("can be deleted, and its finalizer removed", func(ctx SpecContext) {
		deleteInstance(ctx, leftAlone)
	})
})

// deleteInstance deletes the object of a namespace and removes its finalizer.
func deleteInstance(ctx context.Context, namespace string) {
	GinkgoHelper()
	core := &v2alpha1.GitLabCore{}
	key := client.ObjectKey{Namespace: namespace, Name: "gitlab"}
	Expect(webhookSuite.Live.Get(ctx, key, core)).To(Succeed())
	Expect(webhookSuite.Live.Delete(ctx, core)).To(Succeed())
	Expect(webhookSuite.Live.Get(ctx, key, core)).To(Succeed(), "the finalizer holds it")
	core.Finalizers = nil
	Expect(webhookSuite.Live.Update(ctx, core)).To(Succeed())
	Expect(apierrors.IsNotFound(webhookSuite.Live.Get(ctx, key, core))).To(BeTrue())
}

var _ = Describe("A change of a GitLabCore that ran", func() {
	downgrade := func(core *v2alpha1.GitLabCore) { core.Spec.Version.Version = "10.4.0" }

	It("does not get around the version that ran by what it says in its own status", func(ctx SpecContext) {
		err := change(ctx, ranLater, func(core *v2alpha1.GitLabCore) {
			downgrade(core)
			core.Status.Version = "10.3.0"
		})
		Expect(refusedUpdate(err)).To(HaveExactElements(HaveField("Code", "VersionDowngrade")))
		Expect(err.Error()).To(And(ContainSubstring("10.4.0"), ContainSubstring("10.4.1")))
	})

	It("is told of the downgrade beside every other fault, and it never becomes a warning", func(ctx SpecContext) {
		err := change(ctx, ranLater, func(core *v2alpha1.GitLabCore) {
			downgrade(core)
			*core = *with(core, `gitlab: {webservice: {minReplicas: two}}`)
		})
		Expect(refusedUpdate(err)).To(HaveExactElements(
			HaveField("Code", "SchemaViolation"), HaveField("Code", "VersionDowngrade")))
	})

	It("may not drop its spec", func(ctx SpecContext) {
		core := &v2alpha1.GitLabCore{}
		Expect(webhookSuite.Live.Get(ctx, client.ObjectKey{Namespace: ranLater, Name: "gitlab"}, core)).To(Succeed())
		u := untyped(core)
		delete(u.Object, "spec")
		Expect(refusedUpdate(webhookSuite.Live.Update(ctx, u))).To(ContainElement(And(HaveField("Field", "spec"), HaveField("Message", HavePrefix("is required and missing")))))
	})

	It("by server-side apply with a field nobody knows is answered by the API server itself", func(ctx SpecContext) {
		u := untyped(good(ranLater))
		u.Object["spec"].(map[string]any)["hostnmae"] = "gitlab.example.com"
		err := webhookSuite.Live.Apply(ctx, client.ApplyConfigurationFromUnstructured(u), client.FieldOwner("kubectl"), client.ForceOwnership)
		Expect(err).To(MatchError(ContainSubstring("field not declared in schema")))
		Expect(apierrors.IsInternalError(err) || apierrors.ReasonForError(err) == "").To(BeTrue(), "%v", err)
	})
})

var _ = Describe("While the operator is away", Ordered, Serial, func() {
	BeforeAll(func() {
		webhookSuite.operator.stop()
		webhookSuite.operator = nil
	})
	AfterAll(func(ctx SpecContext) {
		webhookSuite.operator = webhookSuite.startOperator()
		webhookSuite.refusesNonsense(ctx)
	})

	It("labels can be changed", func(ctx SpecContext) { Expect(change(ctx, goodWhileAway, relabel)).To(Succeed()) })

	It("an object that is wrong can still be deleted", func(ctx SpecContext) { deleteInstance(ctx, wrongWhileAway) })

	It("its status can be written", func(ctx SpecContext) {
		core := &v2alpha1.GitLabCore{}
		Expect(webhookSuite.Live.Get(ctx, client.ObjectKey{Namespace: goodWhileAway, Name: "gitlab"}, core)).To(Succeed())
		core.Status.Version = "10.4.1"
		Expect(webhookSuite.Live.Status().Update(ctx, core)).To(Succeed())
	})

	It("it can be suspended, if nothing else changes with that", func(ctx SpecContext) {
		suspend := func(core *v2alpha1.GitLabCore) { core.Spec.Suspend = true }
		Expect(change(ctx, goodWhileAway, suspend, client.DryRunAll)).To(Succeed())
		for _, more := range []func(*v2alpha1.GitLabCore){rehost, func(core *v2alpha1.GitLabCore) { core.Spec.Redis = nil }} {
			err := change(ctx, goodWhileAway, func(core *v2alpha1.GitLabCore) { suspend(core); more(core) })
			Expect(err).To(MatchError(ContainSubstring("failed calling webhook")))
		}
	})

	It("a change of the spec, a dry run and a new object wait", func(ctx SpecContext) {
		for _, err := range []error{
			change(ctx, goodWhileAway, rehost),
			change(ctx, goodWhileAway, rehost, client.DryRunAll),
			webhookSuite.Live.Create(ctx, good("default")),
		} {
			Expect(apierrors.IsInternalError(err)).To(BeTrue(), "%v", err)
			Expect(err).To(MatchError(ContainSubstring("failed calling webhook")))
		}
	})

	It("other kinds are not touched", func(ctx SpecContext) {
		Expect(webhookSuite.Live.Delete(ctx, namespaceOf(webhookSuite.namespace(ctx, "unrelated")))).To(Succeed())
	})
})
