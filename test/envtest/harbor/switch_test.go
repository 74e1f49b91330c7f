package harbor_test

import (
	"context"
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// Portcullis takes over that operator's resources in place. The spec imitates them by erasing what only Portcullis
// records.
var _ = Describe("On any Harbor, after a switch from rkthtrifork/harbor-operator,", func() {
	It("resources keep their objects and tokens", func(ctx context.Context) {
		By("creating a resource of every kind")
		repo := newRepository(ctx, 0)
		repo.sync(ctx)
		token := repo.validRobotToken(ctx)
		Expect(token).NotTo(BeEmpty(), "the robot's token")

		By("leaving only what that operator records: the finalizer, the ids and the token Secret")
		records := client.MatchingFields{"type": v1alpha1.SecretTypeOwnership}
		Expect(w.Live.DeleteAllOf(ctx, &corev1.Secret{}, client.InNamespace(repo.namespace), records)).To(Succeed())
		for _, file := range repo.manifests {
			patchStatus(ctx, asTyped(file.content), `"ownership":null,"appliedSecretsHash":null`)
			recordsProjectID := slices.Contains([]string{"Project", "Member"}, file.content.GetKind())
			if !recordsProjectID {
				patchStatus(ctx, asTyped(file.content), `"harborProjectID":null`)
			}
		}

		By("reconciling every resource")
		repo.harbor.Requests() // Forget the requests so far.
		for _, file := range repo.manifests {
			repo.reconcileToReady(ctx, asTyped(file.content))
		}

		// Without a hash of the applied Secrets, the operator sets each user's password once more.
		Expect(writes(repo.harbor.Requests())).To(HaveEach(HaveSuffix("/password")))
		Expect(repo.validRobotToken(ctx)).To(Equal(token), "the robot's token")
	})
})
