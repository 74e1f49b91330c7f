package gitlabcore_test

import (
	"context"
	"errors"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

var _ = Describe("A GitLabCore of which one object of a new version did not apply", Label("guard"), func() {
	It("does not go back, since its database may have been migrated", func(ctx context.Context) {
		i := create(ctx, small)
		i.serverSecrets(ctx)
		i.pass(ctx)
		i.client = world.Through(i.client, func(_ context.Context, call world.Call, send func() error) error {
			if call.Name == "instance-webservice" && call.Verb == "apply" && !call.Dry {
				return apierrors.NewInternalError(errors.New("not today"))
			}
			return send()
		})
		i.restart()
		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Version.Version = "10.4.1" })
		core, _ := i.fails(ctx)
		Expect(core.Status.Version).To(Equal("10.4.0"), "not all of the new one is applied")
		Expect(core.Status.LastAttemptedVersion).To(Equal("10.4.1"))

		i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Version.Version = "10.4.0" })
		core, _ = i.fails(ctx)
		message := says(core, v2alpha1.ConditionUpgradeable, metav1.ConditionFalse, v2alpha1.ReasonDowngradeRefused)
		Expect(message).To(ContainSubstring("10.4.1"))
		Expect(core.Status.TargetVersion).To(Equal("10.4.1"), "the new one is applied until all of it is there")
	})
})

var _ = Describe("A GitLabCore whose version follows the charts", func() {
	It("starts with the newest patch, and goes to another minor when its type selects it", func(ctx context.Context) {
		i := create(ctx, func(namespace string) *v2alpha1.GitLabCore {
			core := small(namespace)
			core.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionPatch, Minor: "10.4"}
			return core
		})
		Expect(i.pass(ctx).Status.Version).To(Equal("10.4.1"))

		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionLatest, Major: 10}
		})
		Expect(i.pass(ctx).Status.TargetVersion).To(Equal("10.5.0"))
	})
})

var _ = Describe("A GitLabCore that follows releases", func() {
	It("begins no upgrade whose objects the cluster refuses, says so once, and tries again after ten minutes", func(ctx context.Context) {
		i := old(ctx)
		refuse, asked := true, 0
		i.client = world.Through(i.client, func(_ context.Context, call world.Call, send func() error) error {
			if !call.Dry {
				return send()
			}
			if asked++; refuse && call.Name == webservice {
				return apierrors.NewForbidden(schema.GroupResource{Group: "apps", Resource: "deployments"}, call.Name, errors.New("not with hunter2"))
			}
			return send()
		})
		i.restart()
		i.setValues(ctx, `{"global":{"extraEnv":{"PASSWORD":"hunter2"}}}`)
		i.pass(ctx)
		i.started(ctx)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionLatest, Major: 10}
		})
		core := i.pass(ctx)
		message := says(core, v2alpha1.ConditionUpgradeable, metav1.ConditionFalse, v2alpha1.ReasonPreflightRejected)
		Expect(message).To(And(ContainSubstring("10.4.1"), ContainSubstring(webservice), ContainSubstring("not with [masked]")))
		Expect(core.Status.RejectedVersion).To(Equal("10.5.0"))
		Expect([]string{core.Status.Version, core.Status.TargetVersion}).To(Equal([]string{"10.3.0", "10.3.0"}))
		Expect(core.Status.Phase).To(Equal(v2alpha1.PhaseRunning))
		says(core, v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)

		first := asked
		for range 2 {
			Expect(says(i.pass(ctx), v2alpha1.ConditionUpgradeable, metav1.ConditionFalse, v2alpha1.ReasonPreflightRejected)).To(Equal(message))
		}
		Expect(asked).To(Equal(first), "it is not asked again at once")
		Expect(i.told(v2alpha1.EventPreflightRejected)).To(HaveLen(1))

		refuse = false
		i.now = i.now.Add(10*time.Minute + time.Second)
		core = i.pass(ctx)
		Expect(core.Status.RejectedVersion).To(BeEmpty())
		Expect(core.Status.TargetVersion).To(Equal("10.5.0"))
		Expect(core.Status.Upgrade.Version).To(Equal("10.4.1"))
	})

	It("does not leave its version for one whose way leads through a chart that refuses its values", func(ctx context.Context) {
		i := old(ctx)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Version.Version = "10.5.0"
			core.Spec.Chart.Values.Raw = []byte(`{"shared-secrets":{"enabled":false},"prometheus":{"install":false},"gitlab":{"toolbox":{"enabled":false}},
				"global":{"appConfig":{"sessionExpireMinutes":5}}}`)
		})
		core := i.pass(ctx)
		message := says(core, v2alpha1.ConditionUpgradeable, metav1.ConditionFalse, v2alpha1.ReasonPreflightRejected)
		Expect(message).To(And(ContainSubstring("spec.chart.values.global.appConfig.sessionExpireMinutes"), ContainSubstring("10.4.1")))
		Expect(core.Status.Version).To(Equal("10.3.0"))
		Expect(core.Status.Upgrade).To(BeNil())
		Expect(apimeta.IsStatusConditionTrue(core.Status.Conditions, v2alpha1.ConditionReady)).To(BeFalse(), "a person asked for the version")
	})
})
