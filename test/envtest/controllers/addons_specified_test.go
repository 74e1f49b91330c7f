package controllers_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/object"
)

var _ = Describe("An Orbit that runs", func() {
	It("keeps the applied version on record while another one is asked for", func(ctx context.Context) {
		p := whole(ctx)
		p.orbit(ctx, func(o *v2alpha1.Orbit) { o.Spec.Version.Version = "9.9.9" })
		o := p.passOrbit(ctx)
		says(o, v2alpha1.ConditionInitialized, metav1.ConditionFalse, v2alpha1.ReasonChartVersionUnavailable)
		Expect([]string{o.Status.Version, o.Status.TargetVersion, o.Status.GitLabVersion}).To(Equal([]string{"4.1.0", "9.9.9", "19.4.0"}))
	})

	It("gives its pods the keys of its Secrets as files, and nothing of a Secret in any other way", func(ctx context.Context) {
		p := whole(ctx)
		orbit := p.get(ctx, &v2alpha1.Orbit{}, orbitName).(*v2alpha1.Orbit)
		want := map[string]string{}
		for _, ref := range []v2alpha1.SecretKeyRef{orbit.Spec.JWTSecretRef, orbit.Spec.Datalake.PasswordSecretRef, orbit.Spec.Graph.PasswordSecretRef} {
			want[ref.Name] = ref.Key
		}
		var list appsv1.DeploymentList
		Expect(releases.Live.List(ctx, &list, client.InNamespace(p.namespace), client.MatchingLabels{object.LabelReleaseKind: "orbit"})).To(Succeed())
		mounted := map[string]string{}
		for _, d := range list.Items {
			pod := d.Spec.Template.Spec
			for _, v := range pod.Volumes {
				if v.Secret != nil && want[v.Secret.SecretName] != "" {
					Expect(v.Secret.Items).To(HaveLen(1), "%s: %s", d.Name, v.Name)
					mounted[v.Secret.SecretName] = v.Secret.Items[0].Key
				}
			}
			for _, c := range append(append([]corev1.Container{}, pod.InitContainers...), pod.Containers...) {
				Expect(c.EnvFrom).To(BeEmpty(), d.Name)
				for _, e := range c.Env {
					Expect(e.ValueFrom).To(BeNil(), "%s: %s", d.Name, e.Name)
				}
			}
		}
		Expect(mounted).To(Equal(want))
		Expect(p.secrets.refused.Load()).To(BeZero(), "no Secret was read")
	})
})
