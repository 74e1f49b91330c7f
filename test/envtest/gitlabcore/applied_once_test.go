package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// teamLabel is an edit that changes every object of the release.
const teamLabel = "global: {common: {labels: {team: platform}}}"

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
	gitlab.setValues(ctx, "gitlab: {toolbox: {enabled: false}}") // A newly generated Secret causes a second apply.
	gitlab.reconcile(ctx)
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
