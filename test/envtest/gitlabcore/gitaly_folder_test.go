package gitlabcore_test

import (
	"context"
	"encoding/json"
	"maps"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
)

// Release 97b20817 applied storagePathFormat, but did not record the folder.
var _ = Describe("An instance whose record has no folder of Gitaly", Label("guard"), func() {
	const perStorage = `gitlab: {gitaly: {storagePathFormat: "/home/git/repositories/%s"}}`

	It("keeps running in its folder, and is held if the folder changes", func(ctx context.Context) {
		gitlab := create(ctx, func(namespace string) *v2alpha1.GitLabCore { return minimalCore(namespace, "10.7.0") })
		catalogue := build.Catalogue(GinkgoTB(), build.Archives(GinkgoTB(), charts.GitLab(), "10.7.0"))
		gitlab.reconciler.Reviewer = engines.New(GinkgoTB(), w.Server, catalogue).Reviewer(gitlab.client)

		source := gitlab.newConfigMap("more", map[string]string{"values.yaml": perStorage})
		mustCreate(ctx, source)
		gitlab.takeValuesFromConfigMap(ctx, "more")
		gitlab.createServerSecrets(ctx)
		gitlab.reconcileAndStartPods(ctx)
		Expect(gitlab.reconcile(ctx).Status.Version).To(Equal("10.7.0"))

		By("holding an edit that removes the format")
		gitlab.removeFromRecord(ctx, binding.GitalyFolder)
		core := gitlab.setValuesInAndReconcile(ctx, source, "{}")
		expectFalse(core, v2alpha1.ConditionInitialized, v2alpha1.ReasonDataDetached)
		Expect(gitlab.configMapData(ctx, "instance-gitaly")["config.toml.tpl"]).To(ContainSubstring("repositories/%s"))

		By("applying an edit that keeps the format")
		gitlab.setValuesInAndReconcile(ctx, source, perStorage+"\nglobal: {psql: {port: 5433}}")
		Expect(gitlab.configMapData(ctx, webserviceConfig)["database.yml.erb"]).To(ContainSubstring("port: 5433"))
		Expect(gitlab.configMapData(ctx, versionRecord)["bindings"]).To(ContainSubstring("repositories/%s"))
	})
})

// removeFromRecord removes the bindings of one kind from the version record.
func (i *instance) removeFromRecord(ctx context.Context, kind binding.Kind) {
	GinkgoHelper()
	record := &corev1.ConfigMap{}
	i.mustGet(ctx, record, versionRecord)
	Expect(record.Data["bindings"]).To(ContainSubstring(string(kind)))

	bindings := binding.ParseSet([]byte(record.Data["bindings"]))
	maps.DeleteFunc(bindings.Places, func(id binding.ID, _ binding.Place) bool { return id.Kind == kind })
	encoded, err := json.Marshal(bindings)
	Expect(err).NotTo(HaveOccurred())

	record.Data["bindings"] = string(encoded)
	mustUpdate(ctx, record)
}
