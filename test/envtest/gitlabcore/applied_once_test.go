package gitlabcore_test

import (
	"context"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

const (
	// teamLabel is an edit that changes every object of the release.
	teamLabel = "global: {common: {labels: {team: platform}}}"
	// withoutToolbox keeps the chart from generating a Secret, which causes a second apply.
	withoutToolbox = "gitlab: {toolbox: {enabled: false}}"

	// workerFormat is a Deployment with a number of replicas.
	workerFormat = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: worker}, spec: {
  replicas: %d,
  selector: {matchLabels: {app: worker}},
  template: {metadata: {labels: {app: worker}}, spec: {containers: [{name: worker, image: "worker:1"}]}}}}`
	workerAutoscaler = `{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: worker}, spec: {
  maxReplicas: 5,
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: worker}}}`
)

var _ = Describe("A release is applied once", func() {
	It("for an installation, and once for an edit", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.4.0")
		gitlab.createServerSecrets(ctx)

		Expect(gitlab.writesOfReconcile(ctx)).To(ContainElement("apply " + webservice))
		Expect(gitlab.writesOfReconcile(ctx)).NotTo(ContainElement("apply " + webservice))

		gitlab.setValues(ctx, teamLabel)

		Expect(gitlab.writesOfReconcile(ctx)).To(ContainElement("apply " + webservice))
		Expect(gitlab.writesOfReconcile(ctx)).NotTo(ContainElement("apply " + webservice))
	})

	It("although Kubernetes numbers the rollout of a Deployment", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.4.0")
		gitlab.createServerSecrets(ctx)
		gitlab.reconcile(ctx)

		deployment := gitlab.webservice(ctx)
		metav1.SetMetaDataAnnotation(&deployment.ObjectMeta, "deployment.kubernetes.io/revision", "1")
		Expect(gitlab.client.Status().Update(ctx, deployment)).To(Succeed())

		Expect(gitlab.writesOfReconcile(ctx)).NotTo(ContainElement("apply " + webservice))
	})

	It("although the next reconcile has to delete its hooks", func(ctx context.Context) {
		gitlab := appliedAfterHooks(ctx)

		Expect(gitlab.writesOfReconcile(ctx)).NotTo(ContainElement("apply " + webservice))
		gitlab.expectAbsent(ctx, &batchv1.Job{}, secretsJob)
	})

	It("although the first attempt to delete its hooks fails", func(ctx context.Context) {
		gitlab := appliedAfterHooks(ctx)
		loseDeletions := func(_ context.Context, call world.Call, send func() error) error {
			if call.Verb == "delete" {
				return world.ErrNoAnswer
			}
			return send()
		}

		gitlab.reconciler.Engine.Client = world.Through(gitlab.client, loseDeletions)
		gitlab.reconcile(ctx)
		gitlab.expectPresent(ctx, &batchv1.Job{}, secretsJob)

		gitlab.reconciler.Engine.Client = gitlab.client
		Expect(gitlab.writesOfReconcile(ctx)).NotTo(ContainElement("apply " + webservice))
		gitlab.expectAbsent(ctx, &batchv1.Job{}, secretsJob)
	})

	It("although the cache still has the status from before the apply", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.4.0")
		gitlab.setValues(ctx, teamLabel)
		beforeApply := gitlab.read(ctx)
		Expect(gitlab.writesOfReconcile(ctx)).To(ContainElement("apply " + webservice))

		By("waiting for the cache")
		currentCache := gitlab.reconciler.Cached
		gitlab.reconciler.Cached = outdatedCache{Reader: gitlab.client, core: beforeApply}
		Expect(gitlab.writesOfReconcile(ctx)).To(BeEmpty())

		By("going on once the cache has caught up")
		gitlab.reconciler.Cached = currentCache
		Expect(gitlab.writesOfReconcile(ctx)).NotTo(ContainElement("apply " + webservice))
		gitlab.deleteService(ctx, webservice)
		Expect(gitlab.writesOfReconcile(ctx)).To(ContainElement("apply " + webservice))
	})

	It("and its hooks stay while the cache has a status without their run", func(ctx context.Context) {
		gitlab := create(ctx, withHooks)
		source := gitlab.newConfigMap("site", map[string]string{"values.yaml": "{}"})
		mustCreate(ctx, source)
		gitlab.takeValuesFromConfigMap(ctx, source.Name)
		gitlab.reconcile(ctx)
		gitlab.completeJob(ctx, secretsJob)
		gitlab.reconcileTwice(ctx)
		gitlab.collected(ctx, secretsJob)

		By("running the hooks for other values of the same generation")
		whileHooksRun := gitlab.setValuesInAndReconcile(ctx, source, teamLabel)
		gitlab.completeJob(ctx, secretsJob)
		Expect(gitlab.writesOfReconcile(ctx)).To(ContainElement("apply " + webservice))

		gitlab.reconciler.Cached = outdatedCache{Reader: gitlab.client, core: whileHooksRun}
		gitlab.now = gitlab.now.Add(time.Minute) // The operator no longer waits for the cache.
		gitlab.reconcile(ctx)

		gitlab.expectPresent(ctx, &batchv1.Job{}, secretsJob)
	})

	It("unless its copy for the correction of drift could not be stored", func(ctx context.Context) {
		gitlab := runningInstance(ctx, "10.4.0")
		loseCopy := func(_ context.Context, call world.Call, send func() error) error {
			if call.Name == lastAppliedSecret && !call.Reads() {
				return world.ErrNoAnswer
			}
			return send()
		}

		gitlab.setValues(ctx, teamLabel)
		gitlab.reconciler.Engine.Client = world.Through(gitlab.client, loseCopy)
		Expect(gitlab.reconcile(ctx).Status.LastAppliedDigest).To(BeEmpty())

		gitlab.reconciler.Engine.Client = gitlab.client
		Expect(gitlab.reconcile(ctx).Status.LastAppliedDigest).NotTo(BeEmpty())
	})

	It("unless it has pruned the autoscaler of a workload", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.4.0")
		gitlab.setValues(ctx, fmt.Sprintf("extraResources: [%s, %s]", fmt.Sprintf(workerFormat, 1), workerAutoscaler))
		gitlab.install(ctx)

		gitlab.setValues(ctx, fmt.Sprintf("extraResources: [%s]", fmt.Sprintf(workerFormat, 3)))
		gitlab.reconcileTwice(ctx)

		worker := &appsv1.Deployment{}
		gitlab.mustGet(ctx, worker, "worker")
		Expect(worker.Spec.Replicas).To(HaveValue(BeEquivalentTo(3)))
	})

	It("unless its Rails keys appeared after it was checked", func(ctx context.Context) {
		gitlab := create(ctx, withHooks)
		gitlab.setValues(ctx, withoutToolbox)
		gitlab.reconcile(ctx)
		gitlab.completeJob(ctx, secretsJob)
		Expect(gitlab.writesOfReconcile(ctx)).To(ContainElement("apply " + webservice))

		mustCreate(ctx, gitlab.newRailsSecret(railsSecretName))

		Expect(gitlab.writesOfReconcile(ctx)).To(ContainElement("apply " + webservice))
		Expect(gitlab.writesOfReconcile(ctx)).NotTo(ContainElement("apply " + webservice))
	})
})

// outdatedCache has an earlier state of the GitLabCore.
type outdatedCache struct {
	client.Reader

	core *v2alpha1.GitLabCore
}

func (c outdatedCache) Get(
	ctx context.Context,
	key client.ObjectKey,
	into client.Object,
	options ...client.GetOption,
) error {
	core, isCore := into.(*v2alpha1.GitLabCore)
	if !isCore {
		return c.Reader.Get(ctx, key, into, options...)
	}

	c.core.DeepCopyInto(core)
	return nil
}

// appliedAfterHooks returns an instance whose last reconcile has found its hooks complete, and has applied the release.
func appliedAfterHooks(ctx context.Context) *instance {
	GinkgoHelper()
	gitlab := create(ctx, withHooks)
	gitlab.setValues(ctx, withoutToolbox)
	gitlab.reconcile(ctx)
	mustCreate(ctx, gitlab.newRailsSecret(railsSecretName))
	gitlab.completeJob(ctx, secretsJob)

	Expect(gitlab.writesOfReconcile(ctx)).To(ContainElement("apply " + webservice))
	gitlab.expectPresent(ctx, &batchv1.Job{}, secretsJob)
	return gitlab
}

// writesOfReconcile reconciles once, and returns the writes of that reconcile, such as "apply instance-gitaly".
func (i *instance) writesOfReconcile(ctx context.Context) []string {
	GinkgoHelper()
	earlier := len(i.counts.Log())
	i.reconcile(ctx)
	return i.counts.Log()[earlier:]
}
