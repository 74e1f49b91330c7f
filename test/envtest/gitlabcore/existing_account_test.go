package gitlabcore_test

import (
	"context"
	"os"
	"regexp"
	"slices"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

var _ = Describe("A component's existing ServiceAccount", Label("manual"), func() {
	const existingAccount = `
spec: {chart: {values: {gitlab: {webservice: {serviceAccount: {enabled: true, create: false, name: storage-role}}}}}}`

	It("is used after following the advice of ApplyFailed", func(ctx context.Context) {
		if os.Getenv("PUBLISHED_CHARTS") == "" {
			Skip("PUBLISHED_CHARTS is not set, and the stand-in has no global.serviceAccount")
		}

		admin := newAdmin(ctx)
		account := &corev1.ServiceAccount{ObjectMeta: objectMeta(admin.namespace, "storage-role")}
		mustCreate(ctx, account)
		createdVersion := account.ResourceVersion

		admin.createAndSettle(ctx, "10.3.0", existingAccount)
		message := admin.expectFalse(ctx, v2alpha1.ConditionReady, v2alpha1.ReasonApplyFailed)
		advice := regexp.MustCompile(`set (\S+) to false`).FindStringSubmatch(message)
		Expect(advice).NotTo(BeNil(), "no value is named in %q", message)

		patch := "false"
		for _, key := range slices.Backward(strings.Split("spec.chart.values."+advice[1], ".")) {
			patch = "{" + key + ": " + patch + "}"
		}
		admin.patchAndSettle(ctx, patch)

		admin.expectReady(ctx)
		Expect(admin.webservice(ctx).Spec.Template.Spec.ServiceAccountName).To(Equal(account.Name))
		admin.mustGet(ctx, account.Name, account)
		Expect(account.ResourceVersion).To(Equal(createdVersion))
	})
})
