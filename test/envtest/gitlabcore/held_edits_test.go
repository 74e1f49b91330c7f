package gitlabcore_test

import (
	"context"
	"regexp"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
)

// No webhook sees an edit of a ConfigMap, so the reconciler checks it. It holds ("refused") an edit with a new error,
// and applies ("warned") one whose error the instance already ran with. The last-applied Secret lists those errors. The
// instances here have no Ingress, so they start with the warning NoRoute.
var _ = Describe("For an edit of valuesFrom, the reconciler", func() {
	invalidTimeZone := valuesEdit{wantCode: "SettingInvalid", wantMessage: "time zone"}

	It("holds a data loss until an annotation accepts it, as the webhook and the CLI do", func(ctx context.Context) {
		edit := valuesEdit{
			before:      valuesWithStatefulSet("postgresql"),
			after:       valuesWithStatefulSet("db"),
			wantCode:    "DataLoss",
			wantMessage: "empty volumes",
		}
		gitlab := runningWithValuesFrom(ctx, edit.before)

		By("renaming a StatefulSet")
		gitlab.setReferencedValues(ctx, edit.after)
		core := gitlab.reconcile(ctx)
		message := expectFalse(core, v2alpha1.ConditionInitialized, "DataLoss")
		match := regexp.MustCompile(binding.AnnotationAccept + `: ([\w.-]+)`).FindStringSubmatch(message)
		Expect(match).To(HaveLen(2), "no annotation is advised in: %s", message)
		acceptToken := match[1]

		By("not taking a suspension for acceptance")
		for _, suspend := range []bool{true, false} {
			gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Suspend = suspend })
			gitlab.reconcile(ctx)
		}
		verdict := edit.verdictAfterReconciles(ctx, gitlab)
		Expect(verdict).To(Equal("refused"))

		By("passing the webhook and the CLI with the annotation")
		annotate := func(core *v2alpha1.GitLabCore) {
			metav1.SetMetaDataAnnotation(&core.ObjectMeta, binding.AnnotationAccept, acceptToken)
		}
		next := gitlab.read(ctx)
		annotate(next)
		Expect(edit.verdictOf(gitlab.webhookFindings(ctx, next, gitlab.read(ctx)))).To(Equal("passed"))
		Expect(edit.verdictOf(edit.validateBaseFindings(ctx, acceptToken))).To(Equal("passed"))

		By("applying the edit with the annotation")
		gitlab.edit(ctx, annotate)
		verdict = edit.verdictAfterReconciles(ctx, gitlab)
		Expect(verdict).To(Equal("passed"))
		gitlab.expectPresent(ctx, &appsv1.StatefulSet{}, "db")
	})

	It("applies a held volume size after the procedure of its message", func(ctx context.Context) {
		gitlab := runningWithValuesFrom(ctx, "")
		gitlab.setReferencedValues(ctx, "gitlab: {gitaly: {persistence: {size: 900Gi}}}")
		core := gitlab.reconcile(ctx)
		message := expectFalse(core, v2alpha1.ConditionInitialized, "UpdateRefused")
		Expect(message).To(ContainSubstring("delete statefulset instance-gitaly"))

		By("deleting the StatefulSet during a suspension")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Suspend = true })
		gitlab.reconcile(ctx)
		gitaly := &appsv1.StatefulSet{}
		gitlab.mustGet(ctx, gitaly, "instance-gitaly")
		mustDelete(ctx, gitaly)

		By("resuming")
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Suspend = false })
		gitlab.reconcile(ctx)
		gitlab.mustGet(ctx, gitaly, "instance-gitaly")
		Expect(gitaly.Spec.VolumeClaimTemplates[0].Spec.Resources.Requests.Storage().String()).To(Equal("900Gi"))
	})

	It("keeps an instance editable that runs with an error, and holds only the next error", func(ctx context.Context) {
		gitlab := runningWithValuesFrom(ctx, "")
		// Without the copy of what was applied, nothing is known of the age of an error, unless the status had no
		// warning at all.
		expectTrue(gitlab.read(ctx), v2alpha1.ConditionConfigWarning, "NoRoute")

		gitlab.deleteSecret(ctx, lastAppliedSecret)

		steps := []struct{ name, values, want string }{
			{name: "an error of unknown age", values: "global: {time_zone: Mars}", want: "warned"},
			{
				name:   "an edit beside that error",
				values: "{global: {time_zone: Mars}, gitlab: {webservice: {minReplicas: 3}}}",
				want:   "warned",
			},
			{name: "another error", values: "global: {time_zone: Venus}", want: "refused"},
			{name: "the correction", values: "global: {time_zone: UTC}", want: "passed"},
			{name: "the first error again", values: "global: {time_zone: Mars}", want: "refused"},
		}
		for _, step := range steps {
			gitlab.setReferencedValues(ctx, step.values)
			verdict := invalidTimeZone.verdictAfterReconciles(ctx, gitlab)
			Expect(verdict).To(Equal(step.want), step.name)
		}
	})

	It("holds a new error without the last-applied Secret, if there was no warning", func(ctx context.Context) {
		gitlab := runningWithValuesFrom(ctx, "")
		gitlab.annotate(ctx, gitlabchart.AnnotationExternalRoutes, "http,ssh")
		core := gitlab.reconcile(ctx)
		expectNoCondition(core, v2alpha1.ConditionConfigWarning)

		gitlab.deleteSecret(ctx, lastAppliedSecret)
		gitlab.setReferencedValues(ctx, "global: {time_zone: Mars}")
		verdict := invalidTimeZone.verdictAfterReconciles(ctx, gitlab)
		Expect(verdict).To(Equal("refused"))
	})

	It("holds a new error while the status lags behind the last-applied Secret", func(ctx context.Context) {
		gitlab := runningWithValuesFrom(ctx, "")
		core := gitlab.read(ctx)
		expectTrue(core, v2alpha1.ConditionConfigWarning, "NoRoute")

		core.Status.LastAppliedDigest = strings.Repeat("0", len(core.Status.LastAppliedDigest))
		mustUpdateStatus(ctx, core)
		gitlab.setReferencedValues(ctx, "global: {time_zone: Mars}")
		verdict := invalidTimeZone.verdictAfterReconciles(ctx, gitlab)
		Expect(verdict).To(Equal("refused"))
	})

	It("keeps the warning of a change until the next change", func(ctx context.Context) {
		edit := valuesEdit{wantCode: "DataDetached", wantMessage: "an empty database"}
		gitlab := runningWithValuesFrom(ctx, "")

		gitlab.setReferencedValues(ctx, "global: {psql: {port: 5433}}")
		verdict := edit.verdictAfterReconciles(ctx, gitlab)
		Expect(verdict).To(Equal("warned"))

		gitlab.setReferencedValues(ctx, "global: {psql: {port: 5433}, time_zone: UTC}")
		verdict = edit.verdictAfterReconciles(ctx, gitlab)
		Expect(verdict).To(Equal("passed"))
	})
})
