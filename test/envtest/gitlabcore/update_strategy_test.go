package gitlabcore_test

import (
	"cmp"
	"context"
	"fmt"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The API server fills in the field rollingUpdate, and refuses it beside any other strategy.
var _ = Describe("The update strategy of a workload", Label("actors"), func() {
	It("changes to Recreate or OnDelete and back, in a dry run too", func(ctx context.Context) {
		gitlab := newInstance(ctx, "10.4.0")
		core := gitlab.read(ctx)
		owner := release.OwnerOf(plan.OfGitLabCore(core), v2alpha1.KindGitLabCore)

		workloads := []struct{ kind, field, strategy string }{
			{kind: "Deployment", field: "strategy", strategy: "Recreate"},
			{kind: "StatefulSet", field: "updateStrategy", strategy: "OnDelete"},
		}
		const unset = ""
		for _, workload := range workloads {
			for _, strategy := range []string{unset, workload.strategy, unset} {
				By(fmt.Sprintf("applying a %s with the strategy %q", workload.kind, strategy))
				obj := parseObject(fmt.Sprintf(`
apiVersion: apps/v1
kind: %s
metadata: {name: a}
spec:
  selector: {matchLabels: {a: a}}
  template:
    metadata: {labels: {a: a}}
    spec: {containers: [{name: a, image: a}]}
`, workload.kind))
				if strategy != unset {
					err := unstructured.SetNestedField(obj.Object, strategy, "spec", workload.field, "type")
					Expect(err).NotTo(HaveOccurred())
				}
				rendering := release.Rendering{Objects: []*unstructured.Unstructured{obj}}

				refusals, err := gitlab.reconciler.Engine.DryRun(ctx, owner, rendering)
				Expect(err).NotTo(HaveOccurred())
				Expect(refusals).To(BeEmpty())

				changes, _ := gitlab.reconciler.Engine.ApplyObjects(ctx, owner, rendering)
				Expect(changes).To(HaveLen(1))
				Expect(changes[0].Err).NotTo(HaveOccurred())
				liveStrategy := values.At(changes[0].Live.Object, "spec", workload.field, "type")
				Expect(liveStrategy).To(Equal(cmp.Or(strategy, "RollingUpdate")))
			}
		}
	})
})
