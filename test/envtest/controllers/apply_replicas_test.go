package controllers_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// scaled is a Deployment with a number of replicas, or "null" for none.
func scaled(replicas, image string) string {
	return sprintf(`
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: %s
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: "%s"}]}
`, replicas, image)
}

const scaler = `
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec: {maxReplicas: 9, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}
`

// scales plays the autoscaler.
func (r appliedRelease) scales(ctx context.Context, to int32) {
	GinkgoHelper()
	d := fetch(ctx, "apps/v1", "Deployment", r.namespace(), "web")
	scale := &autoscalingv1.Scale{Spec: autoscalingv1.ScaleSpec{Replicas: to}}
	Expect(live.SubResource("scale").Update(ctx, d, client.WithSubResourceBody(scale))).To(Succeed())
}

func (r appliedRelease) replicas(ctx context.Context) int64 {
	GinkgoHelper()
	n, _, err := unstructured.NestedInt64(fetch(ctx, "apps/v1", "Deployment", r.namespace(), "web").Object, "spec", "replicas")
	Expect(err).NotTo(HaveOccurred())
	return n
}

var _ = Describe("the replicas of a workload", func() {
	It("are those of the chart, and put back where nothing scales it", func(ctx context.Context) {
		r := newRelease(ctx, live)
		r.mustApply(ctx, scaled("4", "a"))
		r.scales(ctx, 6)
		r.mustApply(ctx, scaled("4", "a"))
		Expect(r.replicas(ctx)).To(BeEquivalentTo(4))
		r.mustApply(ctx, scaled("null", "a"))
		Expect(r.replicas(ctx)).To(BeEquivalentTo(1), "the chart states none")
	})

	DescribeTable("are left to an autoscaler, from the moment it is there",
		func(ctx context.Context, replicas string, rendered bool) {
			r := newRelease(ctx, live)
			r.mustApply(ctx, scaled("4", "a"))
			manifests := []string{scaled(replicas, "b")}
			if rendered {
				manifests = append(manifests, scaler)
			} else {
				autoscaler := decode(scaler)[0]
				autoscaler.SetNamespace(r.namespace())
				Expect(live.Create(ctx, autoscaler)).To(Succeed())
			}
			r.mustApply(ctx, manifests...)
			Expect(r.replicas(ctx)).To(BeEquivalentTo(4))
			r.scales(ctx, 6)
			Expect(actions(r.mustApply(ctx, manifests...))[0]).To(Equal("unchanged Deployment/web"))
			Expect(r.replicas(ctx)).To(BeEquivalentTo(6))
			r.mustApply(ctx, append([]string{scaled(replicas, "c")}, manifests[1:]...)...)
			Expect(r.replicas(ctx)).To(BeEquivalentTo(6))
		},
		Entry("of the release, beside a chart that states a number", "2", true),
		Entry("of the release, beside a chart that stops stating one", "null", true),
		Entry("that somebody else created", "4", false),
	)
})
