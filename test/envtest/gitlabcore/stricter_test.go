package gitlabcore_test

import (
	"context"
	"io/fs"
	"os"
	"sync"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
)

// warnedStates are values that the release afe9943c only warned of.
type warnedStates struct {
	// chart is the version that runs, and nextChart is its next patch if the tests have one.
	chart, nextChart string
	// spec is a patch that makes room for the values.
	spec string
	// values go into the ConfigMap of valuesFrom.
	values string
	// wantErrors is the number of states in the values.
	wantErrors int
}

func statesOfSettings() warnedStates {
	return warnedStates{
		chart:     "10.2.1",
		nextChart: "10.2.4",
		spec:      "spec: {chart: {values: {global: {smtp: {address: null, starttls_auto: null, enabled: null}}}}}",
		values: `
global:
  smtp: {enabled: true}
  pages: {enabled: true, host: gitlab.example.com}
  appConfig: {ldap: {servers: {main: {host: ldap, port: 389, uid: uid, base: "dc=example", encryption: START_TLS}}}}
  gatewayApi: {enabled: true, configureCertmanager: false, gatewayRef: {name: edge}}
  registry: {enabled: true}
gatewayApiResources: {envoy: {securityPolicySpec: {authorization: {defaultAction: Deny}}}}
registry: {enabled: true, storage: {secret: registry-storage, key: config}}
gitlab: {toolbox: {backups: {cron: {enabled: true}}}}`,
		wantErrors: 6,
	}
}

// statesOfCopiedDefaults are values that the release 97b20817 took for the user's choice.
func statesOfCopiedDefaults() warnedStates {
	return warnedStates{
		chart:     "10.2.1",
		nextChart: "10.2.4",
		spec:      "spec: {chart: {values: {global: {smtp: null}}}}",
		values: `
global:
  smtp:
    enabled: true
    address: smtp.mailgun.org
    host: mail.example.com
    port: 587
    starttls_auto: false
    user_name: git
    password: {secret: gitlab-smtp}`,
		wantErrors: 2,
	}
}

func stateOfImages() warnedStates {
	return warnedStates{
		chart:      "9.11.4",
		spec:       "spec: {chart: {values: {global: {minio: {enabled: false}}, postgresql: {install: false}}}}",
		values:     "{global: {registry: {enabled: true}}, registry: {enabled: true}}",
		wantErrors: 1,
	}
}

func stateOfBackups() warnedStates {
	return warnedStates{
		chart:      "10.4.0",
		nextChart:  "10.4.1",
		spec:       "spec: {chart: {values: {gitlab: {toolbox: {backups: {objectStorage: null}}}}}}",
		values:     "gitlab: {toolbox: {backups: {cron: {enabled: true}, objectStorage: {backend: s3}}}}",
		wantErrors: 1,
	}
}

var _ = DescribeTableSubtree("An instance in a state that has become an error", func(states warnedStates) {
	It("is blocked from getting into the state through valuesFrom", func(ctx context.Context) {
		admin := states.newAdmin(ctx)
		admin.startOperator()
		admin.reconcileUntilIdle(ctx)
		admin.expectReady(ctx)

		admin.setReferencedValues(ctx, states.values)
		admin.reconcileUntilIdle(ctx)
		admin.expectFalse(ctx, v2alpha1.ConditionReady, v2alpha1.ReasonAdmissionRefused)
	})

	It("stays Ready through a handover with an edit and a patch, and when created again", func(ctx context.Context) {
		admin := states.runUnderPreviousRelease(ctx)
		edit := func(name string) {
			admin.setReferencedValues(ctx, string(mergeYAML(states.values, "global: {extraEnv: {EDITED: "+name+"}}")))
		}
		expectApplied := func(before []string) {
			GinkgoHelper()
			admin.reconcileUntilIdle(ctx)
			admin.expectReady(ctx)
			Expect(admin.workloadStates(ctx)).NotTo(Equal(before))
		}

		By("editing it, and requesting the patch, while no operator runs")
		before := admin.workloadStates(ctx)
		edit("first")
		wantVersion := states.chart
		if states.nextChart != "" {
			wantVersion = states.nextChart
			admin.patchAndSettle(ctx, "spec: {version: {version: "+wantVersion+"}}")
		}
		admin.startOperator()
		expectApplied(before)
		Expect(admin.core(ctx).Status.Version).To(Equal(wantVersion))
		Expect(admin.recordedCheck(ctx).Errors).To(HaveLen(states.wantErrors))

		By("editing it after a restart")
		before = admin.workloadStates(ctx)
		admin.startOperator()
		edit("second")
		expectApplied(before)

		By("creating it again, and editing it")
		admin.createAgain(ctx)
		admin.expectReady(ctx)
		before = admin.workloadStates(ctx)
		edit("third")
		expectApplied(before)
	})
},
	Entry("of its settings", statesOfSettings()),
	Entry("of its copied defaults", Label("slow"), statesOfCopiedDefaults()),
	Entry("of its images", Label("slow"), stateOfImages()),
	Entry("of its backups", Label("slow"), stateOfBackups()),
)

var _ = Describe("A backup that misses the images because a Secret changes while values are postponed", func() {
	It("does not stop the upgrade", Label("slow"), func(ctx context.Context) {
		states := warnedStates{chart: "10.2.1", spec: "spec: {upgrade: {requireApproval: true}}"}
		admin := states.newAdmin(ctx)
		const backupOfImages = `
global: {registry: {enabled: true, bucket: my-images}}
registry: {enabled: true, storage: {secret: registry-storage, key: config}}
gitlab: {toolbox: {backups: {cron: {enabled: true}}}}`
		admin.setReferencedValues(ctx, backupOfImages)
		admin.startOperator()
		admin.reconcileUntilIdle(ctx)
		admin.expectReady(ctx)

		By("postponing an edit, and changing the bucket in the Secret")
		admin.patchAndSettle(ctx, "spec: {version: {version: 10.2.4}, chart: {values: {global: {time_zone: UTC}}}}")
		Expect(admin.core(ctx).Status.Upgrade.ValuesHeld).To(BeTrue())
		admin.writeSecret(ctx, "registry-storage", "config", "s3: {bucket: other-images}")

		By("approving the upgrade after a restart")
		admin.startOperator()
		admin.patchAndSettle(ctx, "metadata: {annotations: {"+v2alpha1.AnnotationApproveUpgrade+": 10.2.4}}")
		admin.expectReady(ctx)

		core := admin.core(ctx)
		Expect(core.Status.Version).To(Equal("10.2.4"))
		warning := apimeta.FindStatusCondition(core.Status.Conditions, v2alpha1.ConditionConfigWarning)
		Expect(warning).To(HaveField("Message", ContainSubstring("backups miss the images")))
	})
})

// lenientCharts returns the charts of the specs above.
func lenientCharts() fs.FS {
	return build.Archives(GinkgoTB(), charts.GitLab().Lenient(), "9.11.4", "10.2.1", "10.2.4", "10.4.0", "10.4.1")
}

// lenientReleases loads those charts once for all specs.
var lenientReleases = sync.OnceValue(func() *engines.Releases {
	return engines.New(GinkgoTB(), w.Server, build.Catalogue(GinkgoTB(), lenientCharts()))
})

// newAdmin returns an administrator without an operator, whose GitLabCore takes values from an empty ConfigMap.
func (s warnedStates) newAdmin(ctx context.Context) *administrator {
	GinkgoHelper()
	admin := newAdmin(ctx)
	admin.releases = lenientReleases()
	admin.stopOperator()
	admin.writeSecret(ctx, "registry-storage", "config", "s3: {bucket: my-images}")
	mustCreate(ctx, (&instance{namespace: admin.namespace}).newRailsSecret("gitlab-rails-secret"))
	admin.setReferencedValues(ctx, "{}")
	admin.createAndSettle(ctx, s.chart, valuesFromConfigMap)
	admin.patchAndSettle(ctx, s.spec)
	return admin
}

// runUnderPreviousRelease returns a Ready instance in the states, and no operator. PREVIOUS_MANAGER installs it, unless
// that release refuses the states already. Otherwise this operator does, and its record is given the earlier form.
func (s warnedStates) runUnderPreviousRelease(ctx context.Context) *administrator {
	GinkgoHelper()
	if os.Getenv("PREVIOUS_MANAGER") != "" {
		admin := s.newAdmin(ctx)
		admin.setReferencedValues(ctx, s.values)
		admin.runPreviousManagerUntil(ctx, lenientCharts(), func(core *v2alpha1.GitLabCore) bool {
			return apimeta.IsStatusConditionTrue(core.Status.Conditions, v2alpha1.ConditionReady) || isRefused(core)
		})
		if !isRefused(admin.core(ctx)) {
			admin.expectReady(ctx)
			return admin
		}
		AddReportEntry("PREVIOUS_MANAGER refuses these values, so the earlier release is simulated")
	}

	admin := s.newAdmin(ctx)
	admin.startOperator()
	admin.reconcileUntilIdle(ctx)
	removeFromCheck(ctx, admin.lastAppliedSecret(ctx), "warned")
	admin.setReferencedValues(ctx, s.values)
	admin.reconcileUntilIdle(ctx)
	admin.stopOperator()
	removeFromCheck(ctx, admin.lastAppliedSecret(ctx), "errors", "warned")

	admin.expectReady(ctx)
	return admin
}

// isRefused reports whether the checks block a GitLabCore.
func isRefused(core *v2alpha1.GitLabCore) bool {
	ready := apimeta.FindStatusCondition(core.Status.Conditions, v2alpha1.ConditionReady)
	return ready != nil && ready.Reason == v2alpha1.ReasonAdmissionRefused
}

// createAgain deletes the GitLabCore, and creates it from its spec. The webhook must admit that.
func (a *administrator) createAgain(ctx context.Context) {
	GinkgoHelper()
	old := a.core(ctx)
	mustDelete(ctx, old)
	a.reconcileUntilIdle(ctx)

	core := &v2alpha1.GitLabCore{
		Namespace: old.Namespace, Name: old.Name,
		Spec: old.Spec,
	}
	findings := (&instance{reconciler: a.reconciler}).webhookFindings(ctx, core, nil)
	Expect(findings).NotTo(ContainElement(HaveField("Severity", "error")))

	mustCreate(ctx, core)
	a.reconcileUntilIdle(ctx)
}
