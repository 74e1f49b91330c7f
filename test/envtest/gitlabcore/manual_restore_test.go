package gitlabcore_test

import (
	"context"
	"os"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

const pausedReplicas = "autoscaling.keda.sh/paused-replicas"

// The procedures for a restore in docs/gitlab/backup.md work as written: these specs run their shell blocks.
var _ = Describe("By the manual, a person", Label("manual"), func() {
	It("restores into a copy, and writes nothing to the instance that made the backup", func(ctx context.Context) {
		production := newAdminWithInstance(ctx, "10.3.0")
		before := production.resourceVersions(ctx)
		staging := newAdmin(ctx)
		staging.name = "copy"

		drill := shellBlocksOf("backup.md", "Restore under another name or namespace")
		nameBothInstances, copyRailsSecret, nameCopyAgain := drill[0], drill[1], drill[2]

		// The shell still has these variables from the backup, so a careless restore would overwrite production.
		const nameProduction = "namespace=gitlab name=gitlab\n"
		variables := nameProduction + nameBothInstances

		// Pairs of a text in the manual and its replacement.
		namespaces := []string{
			"namespace=gitlab", "namespace=" + production.namespace,
			"-n gitlab", "-n " + production.namespace,
			"namespace=staging", "namespace=" + staging.namespace,
		}

		By("installing the copy with the keys of production")
		staging.runShell(ctx, variables+copyRailsSecret, namespaces...)
		staging.createAndSettle(ctx, "10.3.0", "spec: {postgresql: {host: staging.example.com}}")
		staging.expectReady(ctx)
		Expect(staging.railsKeysInPod()).To(Equal(production.railsKeysInPod()))

		By("making the backup only now, which names production again")
		variables += nameProduction + nameCopyAgain
		output := staging.runShell(ctx, variables+strings.Join(restoreSteps(), ""), namespaces...)
		Expect(output).To(ContainSubstring("copy-webservice-default scaled"))
		Expect(output).To(ContainSubstring("copy-toolbox"))
		Expect(output).NotTo(ContainSubstring("gitlab-toolbox"))
		staging.expectReady(ctx)
		Expect(production.resourceVersions(ctx)).To(Equal(before))
	})

	// The operator records no nightly archive, and the manifest of this instance would select the patch again.
	It("restores a nightly archive from before an automatic patch", Label("slow"), func(ctx context.Context) {
		admin := newAdminWithInstance(ctx, "10.2.1")
		keys := admin.railsKeysInPod()
		admin.patchAndSettle(ctx, `spec: {version: {type: Patch, minor: "10.2", version: null}}`)
		admin.expectReady(ctx)
		Expect(admin.core(ctx).Status.LastBackup).To(BeNil())

		By("finding that the instance no longer runs the version of the archive")
		variables := []string{"NAMESPACE", admin.namespace, "=NAME\n", "=" + admin.name + "\n"}
		output := admin.runManualSection(ctx, "backup.md", "Choose an archive", variables...)
		Expect(output).To(ContainSubstring("gitlab-toolbox"))
		Expect(output).To(HaveSuffix("\n19.2.4\n"))

		By("going back to the chart of the archive")
		admin.restoreOlderDatabase(ctx, "10.2.1")
		Expect(admin.railsKeysInPod()).To(Equal(keys))

		By("turning the patches on again with the original manifest")
		admin.runShell(ctx, "kubectl -n gitlab apply --server-side -f gitlab.yaml")
		admin.expectReady(ctx)
		Expect(admin.core(ctx).Status.Version).To(Equal("10.2.4"))
	})

	// The old namespace still has its version record, and the restore deletes the record of the new namespace.
	It("restores an older database after a move to another namespace", Label("slow"), func(ctx context.Context) {
		old := newAdmin(ctx)
		database := "spec: {postgresql: {host: postgresql." + old.namespace + ".example.com}}"
		old.createAndSettle(ctx, "10.2.4", database)
		moved := newAdmin(ctx)
		moved.reconciler.Cached = w.Live // This operator has to see the old namespace too.
		moved.createAndSettle(ctx, "10.2.4", database)

		By("moving with the keys, and removing the annotation afterwards")
		message := expectFalse(moved.core(ctx), v2alpha1.ConditionInitialized, v2alpha1.ReasonDatabaseInUse)
		_, acceptDatabase, _ := strings.Cut(message, "run: ")
		copyRailsSecret := shellBlocksOf("backup.md", "Restore under another name or namespace")[1]
		nameOldInstance := "old_namespace=" + old.namespace + " old_name=" + old.name + "\n"
		moved.runShell(ctx, nameOldInstance+copyRailsSecret+acceptDatabase)
		moved.patchAndSettle(ctx, "metadata: {annotations: {operator.gitlab.com/accept-data-change: null}}")
		moved.expectReady(ctx)

		By("restoring from a manifest that accepts another change")
		const otherChange = "metadata: {annotations: {operator.gitlab.com/accept-data-change: bucket.12345678}}"
		moved.restoreOlderDatabase(ctx, "10.2.1", database, otherChange)

		Expect(moved.railsKeysInPod()).To(Equal(old.railsKeysInPod()))
		accepted := moved.core(ctx).Annotations["operator.gitlab.com/accept-data-change"]
		Expect(accepted).To(Equal("bucket.12345678,shared-database." + moved.namespace))
	})

	// No pod may use the database during a restore, but KEDA scales a Deployment up again unless it is paused.
	It("restores while KEDA starts no pod", Label("slow"), func(ctx context.Context) {
		admin := newAdminWithInstance(ctx, "10.3.0", withKEDA())
		steps := restoreSteps()
		const restoreArchive = 3 // The step that runs backup-utility --restore.
		stopPods, restoreAndResume := steps[:restoreArchive], steps[restoreArchive:]

		By("following the steps that stop webservice and Sidekiq")
		admin.runRestoreSteps(ctx, stopPods...)
		admin.playKEDA(ctx)
		replicas := admin.runShell(ctx, `kubectl -n gitlab get deployments -l 'app in (webservice,sidekiq)' \
			-o 'jsonpath={.items[*].spec.replicas}'`)
		Expect(replicas).To(Equal("0 0"), "replicas of Sidekiq and webservice")

		By("following the remaining steps, after which KEDA scales again")
		admin.runRestoreSteps(ctx, restoreAndResume...)
		admin.playKEDA(ctx)
		Expect(admin.webservice(ctx).Spec.Replicas).To(HaveValue(BeEquivalentTo(2)), "KEDA's minReplicaCount")
		output := admin.runShell(ctx, "kubectl -n gitlab get scaledobjects -o yaml")
		Expect(output).To(ContainSubstring("gitlab-webservice-default"))
		Expect(output).NotTo(ContainSubstring(pausedReplicas))
		admin.expectReady(ctx)
	})
})

// restoreSteps returns the commands of a restore, without the first step, which sets the variables.
func restoreSteps() []string {
	GinkgoHelper()
	return shellBlocksOf("backup.md", "Restore data at the same version")[1:]
}

// runRestoreSteps fills in the variables of a restore, and runs some of its steps.
func (a *administrator) runRestoreSteps(ctx context.Context, steps ...string) {
	GinkgoHelper()
	variables := shellBlocksOf("backup.md", "Restore data at the same version")[0]
	a.runShell(ctx, variables+strings.Join(steps, ""), "NAMESPACE", a.namespace, "NAME", a.name)
}

// restoreOlderDatabase takes the instance back to a chart of 10.2, from a manifest that follows that minor's patches.
// The manifest is the example with the YAML patches.
func (a *administrator) restoreOlderDatabase(ctx context.Context, chart string, patches ...string) {
	GinkgoHelper()
	example := testfile.Text(GinkgoTB(), "../../../examples/gitlab.yaml")
	layers := append([]string{example, `spec: {version: {minor: "10.2"}}`}, patches...)
	a.writeFile("gitlab.yaml", string(mergeYAML(layers...)))

	const afterFindingTheChart = 2 // test/manual runs the search in a chart repository.
	steps := shellBlocksOf("backup.md", "Restore an older database")[afterFindingTheChart:]
	a.runShell(ctx, strings.Join(steps, ""), "CHART_VERSION", chart)
	a.runRestoreSteps(ctx, restoreSteps()...)

	a.expectReady(ctx)
	Expect(a.core(ctx).Status.Version).To(Equal(chart))
}

// resourceVersions changes with every write to the instance, also with a write that is undone later.
func (a *administrator) resourceVersions(ctx context.Context) map[string]string {
	GinkgoHelper()
	core := a.core(ctx)
	versions := map[string]string{"GitLabCore": core.ResourceVersion}
	for _, kind := range append(core.Status.RenderedKinds, "v1/Secret") {
		for _, obj := range a.list(ctx, kind) {
			versions[kind+"/"+obj.GetName()] = obj.GetResourceVersion()
		}
	}
	return versions
}

// withKEDA is a patch that gives webservice a ScaledObject. The stand-in chart has no template for KEDA.
func withKEDA() string {
	if os.Getenv("PUBLISHED_CHARTS") != "" {
		return "spec: {chart: {values: {global: {keda: {enabled: true}}}}}"
	}
	return `
spec:
  chart:
    values:
      extraResources:
        - apiVersion: keda.sh/v1alpha1
          kind: ScaledObject
          metadata: {name: gitlab-webservice-default, labels: {release: gitlab, app: webservice}}
          spec: {scaleTargetRef: {name: gitlab-webservice-default}, minReplicaCount: 2}
`
}

// playKEDA sets the target of each ScaledObject to its minimum, or to zero if the ScaledObject is paused at zero.
func (a *administrator) playKEDA(ctx context.Context) {
	GinkgoHelper()
	for _, scaled := range a.list(ctx, "keda.sh/v1alpha1/ScaledObject") {
		name, _, _ := unstructured.NestedString(scaled.Object, "spec", "scaleTargetRef", "name")
		replicas, _, _ := unstructured.NestedInt64(scaled.Object, "spec", "minReplicaCount")
		if scaled.GetAnnotations()[pausedReplicas] == "0" {
			replicas = 0
		}

		target := &appsv1.Deployment{}
		a.mustGet(ctx, name, target)
		patch := client.MergeFrom(target.DeepCopy())
		target.Spec.Replicas = new(int32(replicas))
		Expect(w.Live.Patch(ctx, target, patch, client.FieldOwner("keda"))).To(Succeed())
	}

	a.reconcileUntilIdle(ctx)
}
