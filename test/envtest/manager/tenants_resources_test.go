//go:build bridge

package manager_test

import (
	"context"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// instance is a GitLabCore that is right, with free-form values.
func (t tenant) instance(name, values string) *v2alpha1.GitLabCore {
	return build.GitLabCore(func(c *v2alpha1.GitLabCore) {
		c.Namespace, c.Name, c.Spec.Version.Version = t.namespace, name, "10.5.0"
		c.Spec.PostgreSQL.Host = "postgresql-" + name
		c.Spec.Chart = &v2alpha1.Chart{Values: build.Values(values)}
	})
}

// create waits until the API server reaches the webhooks, and returns how it answered the creation of an object: nil, or
// the refusal.
func (t tenant) create(ctx context.Context, o client.Object) error {
	GinkgoHelper()
	var answer error
	Eventually(func() bool {
		fresh, ok := o.DeepCopyObject().(client.Object)
		Expect(ok).To(BeTrue())
		answer = t.Create(ctx, fresh)
		return answer == nil || apierrors.IsInvalid(answer) || apierrors.IsForbidden(answer)
	}, patience, poll).Should(BeTrue(), "the API server asks the webhooks: %v", answer)
	return answer
}
