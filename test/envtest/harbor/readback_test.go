package harbor_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
	"github.com/portcullis-operator/portcullis/internal/testing/spec"
)

// Harbor accepts fields that its version does not know, and silently drops them. So the operator reads each write
// back.
var _ = Describe("Reading back: Ready means that Harbor stored the spec", func() {
	// A trial edits a spec while Harbor drops the field of the request that carries the edit.
	type trial struct {
		kind      string
		edit      string // Fields of the spec, in JSON.
		dropped   string // The field in Harbor's API.
		wantField string // The field of the spec that the Ready condition names.
	}

	trials := []trial{
		{
			kind:      "Project",
			edit:      `"public":true`,
			dropped:   "metadata.public",
			wantField: "public",
		},
		{
			kind:      "Project",
			edit:      `"metadata":{"prevent_vul":"true"}`,
			dropped:   "metadata.prevent_vul",
			wantField: "metadata.prevent_vul",
		},
		{
			kind:      "Project",
			edit:      `"cve_allowlist":{"items":[{"cve_id":"CVE-2024-3094"}]}`,
			dropped:   "cve_allowlist",
			wantField: "cve_allowlist",
		},
		{
			kind:      "Label",
			edit:      `"description":"new"`,
			dropped:   "description",
			wantField: "description",
		},
		{
			kind:      "Robot",
			edit:      `"disable":true`,
			dropped:   "disable",
			wantField: "disable",
		},
		{
			kind:      "Registry",
			edit:      `"insecure":true`,
			dropped:   "insecure",
			wantField: "insecure",
		},
		{
			kind:      "ReplicationPolicy",
			edit:      `"copyByChunk":true`,
			dropped:   "copy_by_chunk",
			wantField: "copyByChunk",
		},
		{
			kind:      "ScannerRegistration",
			edit:      `"description":"new"`,
			dropped:   "description",
			wantField: "description",
		},
		{
			kind:      "User",
			edit:      `"comment":"new"`,
			dropped:   "comment",
			wantField: "comment",
		},
		{
			kind:      "WebhookPolicy",
			edit:      `"description":"new"`,
			dropped:   "description",
			wantField: "description",
		},
		{
			kind:      "ImmutableTagRule",
			edit:      `"disabled":true`,
			dropped:   "disabled",
			wantField: "disabled",
		},
		{
			kind:      "GCSchedule",
			edit:      `"parameters":{"delete_untagged":true}`,
			dropped:   "parameters.delete_untagged",
			wantField: "parameters.delete_untagged",
		},
	}

	// A run takes a quarter of the trials, or all of them with ALL_TRIALS=1.
	for _, tt := range spec.Sample(trials, 4) {
		It("names "+tt.wantField+" of a "+tt.kind, func(ctx context.Context) {
			env := openSimulated(ctx, fakeharbor.Release215)
			fixture := env.samples()[tt.kind]
			env.createReady(ctx, fixture.withParents()...)

			By("reporting the dropped field, without writing it again")
			env.harbor.Drop(tt.dropped)
			patchSpec(ctx, fixture.object, tt.edit)
			Expect(env.reconcileExpectingNotStored(ctx, fixture.object)).
				To(ContainSubstring("did not store spec.%s;", tt.wantField))
			env.expectNoWrites(func() { env.reconcileExpectingNotStored(ctx, fixture.object) })

			By("storing the field after Harbor is upgraded")
			env.harbor.Drop() // Drop nothing any more.
			env.harbor.SetVersion(fakeharbor.Development)
			env.reconcileToReady(ctx, fixture.object)
			Expect(env.drainEvents()).NotTo(ContainSubstring(v1alpha1.EventDriftCorrected))
		})
	}

	// Harbor reveals a token only once, so it must be saved although the Robot is not Ready.
	It("saves the token of a new robot that lacks a field", func(ctx context.Context) {
		env := openSimulated(ctx, fakeharbor.Release215)
		env.createReady(ctx, env.alphaProject())
		env.harbor.Drop("description")

		robot := withSpec(env.robot("puller"), `"description":"pulls"`)
		env.createExpectingReason(ctx, robot, v1alpha1.ReasonFieldsNotStored)
		token := env.expectValidToken(ctx)

		env.restart()
		env.reconcileExpectingNotStored(ctx, robot)
		Expect(env.expectValidToken(ctx)).To(Equal(token))
	})

	It("is quiet about hidden fields, and settings whose old value Harbor still shows", func(ctx context.Context) {
		env := openSimulated(ctx, fakeharbor.Release212)

		By("setting a parameter that Harbor does not show")
		gc := env.sampleWith("GCSchedule", `"parameters":{"dry_run":true}`)
		env.createReady(ctx, gc)
		env.reconcileWithoutWrites(ctx, gc)

		By("setting read_only, while Harbor shows the old value as if from its cache")
		env.harbor.Drop("read_only")
		env.createReady(ctx, env.sampleResource("Configuration"))
	})
})

// openSimulated opens a stage whose Harbor is always the simulator.
func openSimulated(ctx context.Context, version fakeharbor.Version) *stage {
	GinkgoHelper()

	harbor := fakeharbor.Start(GinkgoTB())
	harbor.SetVersion(version)

	return openFor(ctx, GinkgoTB(), harbor)
}

// reconcileExpectingNotStored expects a reconcile to report dropped fields, and returns the message.
func (s *stage) reconcileExpectingNotStored(ctx context.Context, resource lifecycle.Managed) string {
	GinkgoHelper()

	s.reconcile(ctx, resource)

	return says(resource, metav1.ConditionFalse, v1alpha1.ReasonFieldsNotStored)
}
