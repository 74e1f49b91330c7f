package harbor_test

import (
	"context"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

var _ = Describe("On any Harbor", func() {
	It("resources that rkthtrifork/harbor-operator reconciled keep their objects and tokens", func(ctx context.Context) {
		r := newRepository(ctx, 0)
		r.sync(ctx)
		token := r.token(ctx)
		// That operator leaves the same finalizer, ids and token Secret, and neither ownership nor a digest of credentials that is read here.
		Expect(w.Live.DeleteAllOf(ctx, &corev1.Secret{}, client.InNamespace(r.namespace), client.MatchingFields{"type": v1alpha1.SecretTypeOwnership})).To(Succeed())
		for _, m := range r.manifests {
			patchStatus(ctx, asTyped(m.content), `"ownership":null,"appliedSecretsHash":null`)
			if m.sort != "members" && m.sort != "projects" && m.sort != "" {
				patchStatus(ctx, asTyped(m.content), `"harborProjectID":null`)
			}
		}
		r.harbor.Requests()
		for _, m := range r.manifests {
			r.ready(ctx, m.content.GetKind(), asTyped(m.content))
		}
		Expect(writes(r.harbor.Requests())).To(HaveEach(Satisfy(func(request string) bool { return strings.HasSuffix(request, "/password") })))
		Expect(r.token(ctx)).To(Equal(token))
	})
})
