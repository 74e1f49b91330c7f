package gitlabcore_test

import (
	"bytes"
	"context"
	"os"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// recorded fills a namespace from a file with one object on each line, the GitLabCore first. They are what a released manager left
// on the test cluster, with its managed fields, and without what the API server assigns or the status of workloads and unfinished Jobs.
func recorded(ctx context.Context, file string) *instance {
	GinkgoHelper()
	text, err := os.ReadFile(file)
	Expect(err).NotTo(HaveOccurred())
	i := create(ctx, small)
	i.serverSecrets(ctx)
	core := i.read(ctx)
	text = bytes.ReplaceAll(text, []byte("NAMESPACE"), []byte(i.namespace))
	for line := range bytes.Lines(bytes.ReplaceAll(text, []byte("OWNER-UID"), []byte(core.UID))) {
		o := &unstructured.Unstructured{}
		Expect(o.UnmarshalJSON(line)).To(Succeed())
		status := o.Object["status"]
		if o.GetKind() == v2alpha1.KindGitLabCore {
			o.SetResourceVersion(core.ResourceVersion)
			Expect(w.Live.Update(ctx, o)).To(Succeed()) // As in the recording, the upgrade is its second generation.
		} else {
			Expect(w.Live.Create(ctx, o, client.FieldOwner("recording"))).To(Succeed())
		}
		if o.Object["status"] = status; status != nil {
			Expect(w.Live.Status().Update(ctx, o)).To(Succeed())
		}
	}
	return i
}

var _ = Describe("An upgrade that the release fe1b9290 began", func() {
	It("goes on in its step and ends at its target, without repeating a Job", func(ctx context.Context) {
		i := recorded(ctx, "testdata/fe1b9290-in-migrations.jsonl")
		i.rolledOut(ctx)
		Expect(dependencies(i.webservice(ctx))).To(ContainElement("BYPASS_SCHEMA_VERSION"))
		before := i.stepJobs(ctx)
		says(i.pass(ctx), v2alpha1.ConditionProgressing, metav1.ConditionTrue, string(v2alpha1.UpgradeMigrations))
		Expect(i.stepJobs(ctx)).To(HaveExactElements(HaveField("UID", before[0].UID), HaveField("UID", before[1].UID)))

		Expect(i.migrated(ctx)).To(HaveExactElements("10.5.0 BatchedMigrations", "10.5.0 Migrations", "10.5.0 PreMigrations"))
		Expect(dependencies(i.webservice(ctx))).NotTo(ContainElement("BYPASS_SCHEMA_VERSION"))
		i.pass(ctx)
		i.started(ctx)
		core := i.pass(ctx)
		says(core, v2alpha1.ConditionReady, metav1.ConditionTrue, v2alpha1.ReasonReconcileSucceeded)
		Expect(core.Status.UpgradeHops).To(HaveExactElements(HaveField("Version", "10.5.0")))
	})
})
