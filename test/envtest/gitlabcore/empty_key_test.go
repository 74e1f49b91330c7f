package gitlabcore_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

const openBaoConfig = "instance-openbao"

var _ = Describe("An empty key that removes what spec.openbao sets", func() {
	const (
		emptyKey  = "openbao: null"
		ownSealID = "openbao: {config: {unseal: {static: {currentKeyId: own}}}}"
	)

	It("is held as the cause of a new seal, until it is removed", Label("guard"), func(ctx context.Context) {
		gitlab := newInstanceWithOpenBao(ctx)
		mustCreate(ctx, gitlab.newConfigMap("more", map[string]string{"values.yaml": ownSealID}))
		gitlab.takeValuesFromConfigMap(ctx, "more")
		gitlab.install(ctx)
		configBefore := gitlab.configMapData(ctx, openBaoConfig)

		By("holding the edit, without an offer to accept it")
		core := gitlab.reconcileWithOnlyValues(ctx, emptyKey)
		message := expectFalse(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonDataDetached)
		Expect(message).To(ContainSubstring("is empty, which removes what spec.openbao sets"))
		Expect(message).To(ContainSubstring("remove this key"))
		Expect(message).NotTo(ContainSubstring("accept-data-change"))
		Expect(gitlab.configMapData(ctx, openBaoConfig)).To(Equal(configBefore))

		By("running as before once the key is removed")
		gitlab.reconcileWithOnlyValues(ctx)
		gitlab.finishJobsAndRollouts(ctx)
		expectReady(gitlab.reconcile(ctx))
		Expect(gitlab.configMapData(ctx, openBaoConfig)).To(Equal(configBefore))
	})

	It("does not block an instance that runs with it", func(ctx context.Context) {
		gitlab := newInstanceWithOpenBao(ctx)
		gitlab.reconcileWithOnlyValues(ctx, emptyKey)
		gitlab.install(ctx)
		gitlab.restartOperator()

		core := gitlab.reconcileWithOnlyValues(ctx, emptyKey, "global: {appConfig: {lfs: {enabled: false}}}")

		Expect(core.Status.HooksGeneration).To(Equal(core.Generation))
		Expect(warningConditions(core)).To(ContainElement(ContainSubstring("spec.chart.values.openbao: is empty")))
	})
})

// newInstanceWithOpenBao stores a minimalCore with a hostname and spec.openbao. It does not reconcile.
func newInstanceWithOpenBao(ctx context.Context) *instance {
	GinkgoHelper()
	gitlab := newInstance(ctx, "10.3.0")
	mustPatch(ctx, gitlab.read(ctx), `
spec:
  hostname: gitlab.example.com
  openbao:
    postgresql: {host: bao.example.com, passwordSecretRef: {name: openbao, key: password}}
    serviceAccount: {name: openbao}`)

	mustCreate(ctx, &corev1.ServiceAccount{ObjectMeta: objectMeta(gitlab.namespace, "openbao")})
	mustCreate(ctx, &corev1.Secret{
		ObjectMeta: objectMeta(gitlab.namespace, "openbao"),
		StringData: map[string]string{"password": "of-openbao"},
	})
	return gitlab
}
