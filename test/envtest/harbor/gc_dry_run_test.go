package harbor_test

import (
	"context"
	"encoding/json"
	"fmt"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/plan"
)

var _ = Describe("An adopted GCSchedule", func() {
	const (
		atFour = `"schedule":{"type":"Custom","cron":"0 0 4 * * 6"}`
		atFive = `"schedule":{"type":"Custom","cron":"0 0 5 * * 6"}`
	)
	var env *stage

	adopted := func(fields string) lifecycle.Managed {
		schedule := &v1alpha1.GCSchedule{ObjectMeta: env.at("gc")}
		schedule.Spec.SettingsSpec = settings()
		return withSpec(schedule, adopting+`,"parameters":{"delete_untagged":true},`+fields)
	}

	BeforeEach(func(ctx context.Context) { env = open(ctx) })

	DescribeTable("is not updated until its spec has dry_run", func(ctx context.Context, dryRun bool) {
		byHand := `{` + atFour + `,"parameters":{"dry_run":true,"delete_untagged":true}}`
		Expect(env.asAdmin().Put(ctx, "/system/gc/schedule", json.RawMessage(byHand))).To(Succeed())
		schedule := adopted(atFour)
		env.expectNoWrites(func() { env.createReady(ctx, schedule) })
		Expect(env.planOf(ctx, adopted(atFour))[0].Action).To(Equal(lifecycle.Unchanged))
		Expect(env.planOf(ctx, adopted(atFive))[0].Action).To(Equal(plan.Blocked))

		patchSpec(ctx, schedule, atFive)
		env.expectNoWrites(func() { env.reconcileExpecting(ctx, schedule, v1alpha1.ReasonConflict) })
		Expect(readyMessage(schedule)).To(ContainSubstring("set spec.parameters.dry_run"))

		patchSpec(ctx, schedule, fmt.Sprintf(`"parameters":{"dry_run":%t}`, dryRun))
		env.reconcileToReady(ctx, schedule)
		Expect(env.harbor.Objects("gc")[0]["parameters"]).To(HaveKeyWithValue("dry_run", dryRun))
	},
		Entry("as true", Label("guard"), true),
		Entry("as false", false),
	)

	DescribeTable("is not set again without dry_run after its removal", func(ctx context.Context, restore bool) {
		byHand := `{` + atFour + `,"parameters":{"dry_run":true,"delete_untagged":true}}`
		Expect(env.asAdmin().Put(ctx, "/system/gc/schedule", json.RawMessage(byHand))).To(Succeed())
		schedule := adopted(atFour)
		env.createReady(ctx, schedule)

		never := json.RawMessage(`{"schedule":{"type":"None"},"parameters":{}}`)
		Expect(env.asAdmin().Put(ctx, "/system/gc/schedule", never)).To(Succeed())
		if restore {
			deleteWithoutFinalizer(ctx, schedule)
			schedule = adopted(atFour)
			create(ctx, schedule)
		}

		env.expectNoWrites(func() { env.reconcileExpecting(ctx, schedule, v1alpha1.ReasonConflict) })
	},
		Entry("by the same resource", false),
		Entry("by a restored resource", true),
	)

	DescribeTable("is updated if Harbor had no schedule", func(ctx context.Context, first string) {
		schedule := adopted(first)
		env.createReady(ctx, schedule)

		patchSpec(ctx, schedule, atFive)

		env.reconcileToReady(ctx, schedule)
	},
		Entry("and the resource set one", atFour),
		Entry("and the resource set none", `"schedule":{"type":"None"}`),
	)
})
