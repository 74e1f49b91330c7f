package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

var _ = Describe("A GitLabCore without a route", func() {
	It("says so in a condition, with the fix, until its owner routes to it", func(ctx context.Context) {
		i := create(ctx, small)
		Expect(says(i.pass(ctx), v2alpha1.ConditionConfigWarning, metav1.ConditionTrue, "NoRoute")).To(ContainSubstring("global.ingress.enabled"))
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Annotations = map[string]string{plan.AnnotationExternalRoutes: "http"}
		})
		Expect(apimeta.FindStatusCondition(i.pass(ctx).Status.Conditions, v2alpha1.ConditionConfigWarning)).To(BeNil())
	})
})
