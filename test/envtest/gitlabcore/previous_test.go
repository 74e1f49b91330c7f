package gitlabcore_test

import (
	"bytes"
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// The operator may itself be updated in the middle of an upgrade of GitLab. The recording has the objects that the
// operator of commit fe1b9290 left at such a moment.
var _ = Describe("An upgrade that the release fe1b9290 began", func() {
	It("goes on in its step and ends at its target, without repeating a Job", func(ctx context.Context) {
		By("loading an upgrade to 10.5.0 in the step Migrations, in which webservice skips its schema check")
		gitlab := instanceFromRecording(ctx, "testdata/fe1b9290-in-migrations.jsonl")
		gitlab.finishRollouts(ctx)
		Expect(gitlab.webserviceInitVariables(ctx)).To(ContainElement("BYPASS_SCHEMA_VERSION"))
		before := gitlab.upgradeMigrationJobs(ctx)
		Expect(before).To(HaveLen(2), "the Jobs of PreMigrations and Migrations")

		By("going on with the same two Jobs")
		core := gitlab.reconcile(ctx)
		expectTrue(core, v2alpha1.ConditionProgressing, string(v2alpha1.UpgradeMigrations))
		after := gitlab.upgradeMigrationJobs(ctx)
		Expect(after).To(HaveExactElements(HaveField("UID", before[0].UID), HaveField("UID", before[1].UID)))

		By("finishing the upgrade with one Job for each step")
		jobs := gitlab.finishUpgrade(ctx)
		Expect(jobs).To(HaveExactElements("10.5.0 BatchedMigrations", "10.5.0 Migrations", "10.5.0 PreMigrations"))
		Expect(gitlab.webserviceInitVariables(ctx)).NotTo(ContainElement("BYPASS_SCHEMA_VERSION"))

		By("becoming Ready")
		gitlab.reconcileAndStartPods(ctx)
		core = gitlab.reconcile(ctx)
		expectReady(core)
		Expect(core.Status.UpgradeHops).To(HaveExactElements(HaveField("Version", "10.5.0")))
	})
})

// instanceFromRecording fills a namespace from a file with one object on each line, the GitLabCore first. They are
// what a released manager left on the test cluster, with its managed fields, and without what the API server assigns
// or the status of workloads and unfinished Jobs.
func instanceFromRecording(ctx context.Context, file string) *instance {
	GinkgoHelper()
	text := []byte(testfile.Text(GinkgoTB(), file))
	gitlab := newInstance(ctx, "10.4.0")
	gitlab.createServerSecrets(ctx)
	core := gitlab.read(ctx)

	text = bytes.ReplaceAll(text, []byte("NAMESPACE"), []byte(gitlab.namespace))
	text = bytes.ReplaceAll(text, []byte("OWNER-UID"), []byte(core.UID))
	for line := range bytes.Lines(text) {
		obj := &unstructured.Unstructured{}
		Expect(obj.UnmarshalJSON(line)).To(Succeed())

		status := obj.Object["status"]
		if obj.GetKind() == v2alpha1.KindGitLabCore {
			obj.SetResourceVersion(core.ResourceVersion)
			mustUpdate(ctx, obj) // As in the recording, the upgrade is its second generation.
		} else {
			mustCreate(ctx, obj, client.FieldOwner("recording"))
		}

		if status != nil {
			obj.Object["status"] = status
			mustUpdateStatus(ctx, obj)
		}
	}
	return gitlab
}

// webserviceInitVariables returns the names of the variables of webservice's init containers.
func (i *instance) webserviceInitVariables(ctx context.Context) []string {
	GinkgoHelper()
	return dependencies(i.webservice(ctx))
}
