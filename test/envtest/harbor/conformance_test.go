package harbor_test

import (
	"context"
	"net/http"
	"slices"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/kind"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// begin makes a stage on which everything is ready that the sample of a kind refers to.
func begin(ctx context.Context, kindName string) (*stage, sample) {
	GinkgoHelper()
	s := open(ctx)
	s.skipUnsupportedKind(kindName)
	it, known := s.samples()[kindName]
	Expect(known).To(BeTrue(), "samples has an entry for each kind")
	for _, n := range it.needs {
		Expect(w.Live.Create(ctx, n.object)).To(Succeed())
		s.ready(ctx, n.kind, n.object)
	}
	s.harbor.Requests()
	return s, it
}

// writes are the requests that change something.
func writes(requests []string) []string {
	return slices.DeleteFunc(requests, func(r string) bool { return strings.HasPrefix(r, "GET ") || strings.HasPrefix(r, "HEAD ") })
}

func names() []string {
	var out []string
	for _, k := range kind.All() {
		out = append(out, k.KindName())
	}
	return out
}

var _ = Describe("Every kind", func() {
	for _, name := range names() {
		Describe(name, func() {
			It("is created, and a second pass reads once and writes nothing", func(ctx context.Context) {
				s, it := begin(ctx, name)
				Expect(w.Live.Create(ctx, it.object)).To(Succeed())
				s.ready(ctx, name, it.object)
				Expect(it.object.GetRemoteID()).NotTo(BeEmpty())
				s.harbor.Requests()
				s.ready(ctx, name, it.object)
				requests := s.harbor.Requests()
				Expect(writes(slices.Clone(requests))).To(BeEmpty())
				if name == "Robot" {
					Expect(requests[1]).To(Equal("GET /users/current/permissions"), "it also tries the token")
					requests = requests[1:]
				}
				Expect(len(requests)).To(BeNumerically("<=", 1), "%v", requests)
			})

			It("follows its spec, and puts right what is changed in Harbor", func(ctx context.Context) {
				s, it := begin(ctx, name)
				Expect(w.Live.Create(ctx, it.object)).To(Succeed())
				s.ready(ctx, name, it.object)
				it.change(it.object)
				Expect(w.Live.Update(ctx, it.object)).To(Succeed())
				s.ready(ctx, name, it.object)
				Expect(s.harbor.Objects(it.sort)).To(ContainElement(Satisfy(it.changed)))

				if it.drift == nil {
					return
				}
				s.harbor.Change(it.sort, it.drift)
				s.harbor.Requests()
				s.ready(ctx, name, it.object)
				Expect(writes(s.harbor.Requests())).NotTo(BeEmpty())
				s.ready(ctx, name, it.object)
				Expect(writes(s.harbor.Requests())).To(BeEmpty())
			})

			It("waits for its connection, and says what is wrong with it", func(ctx context.Context) {
				s, it := begin(ctx, name)
				s.harbor.SetPassword("another")
				Expect(w.Live.Create(ctx, it.object)).To(Succeed())
				_, err := s.pass(ctx, name, it.object)
				Expect(err).NotTo(HaveOccurred())
				says(it.object, metav1.ConditionUnknown, v1alpha1.ReasonUnauthorized)
				s.harbor.SetPassword(fakeharbor.Password)
				s.harbor.Fail(fakeharbor.Fault{Status: http.StatusServiceUnavailable})
				_, err = s.pass(ctx, name, it.object)
				Expect(err).NotTo(HaveOccurred())
				says(it.object, metav1.ConditionUnknown, v1alpha1.ReasonHarborUnavailable)
				s.harbor.Heal()
				s.ready(ctx, name, it.object)
			})

			if s := (&stage{}).samples()[name]; s.keeps {
				return
			}

			It("is created once although the answer is lost", func(ctx context.Context) {
				s, it := begin(ctx, name)
				before := len(s.harbor.Objects(it.sort))
				s.harbor.Fail(fakeharbor.Fault{Method: http.MethodPost, After: true, Times: 1})
				Expect(w.Live.Create(ctx, it.object)).To(Succeed())
				_, err := s.pass(ctx, name, it.object)
				Expect(err).NotTo(HaveOccurred())
				says(it.object, metav1.ConditionUnknown, v1alpha1.ReasonHarborUnavailable)
				s.restart()
				s.ready(ctx, name, it.object)
				Expect(s.harbor.Objects(it.sort)).To(HaveLen(before + 1))
			})

			It("is made again when it is lost in Harbor, and deleted with its resource", func(ctx context.Context) {
				s, it := begin(ctx, name)
				before := len(s.harbor.Objects(it.sort))
				Expect(w.Live.Create(ctx, it.object)).To(Succeed())
				s.ready(ctx, name, it.object)
				if before == 0 {
					s.harbor.Remove(it.sort)
					s.ready(ctx, name, it.object)
				}
				Expect(s.harbor.Objects(it.sort)).To(HaveLen(before + 1))
				Expect(w.Live.Delete(ctx, it.object)).To(Succeed())
				_, err := s.pass(ctx, name, it.object)
				Expect(err).NotTo(HaveOccurred())
				Expect(s.harbor.Objects(it.sort)).To(HaveLen(before))
				Expect(apierrors.IsNotFound(w.Live.Get(ctx, client.ObjectKeyFromObject(it.object), it.object))).To(BeTrue())
			})

			It("stays in Harbor with deletionPolicy Orphan, is refused there with Create, and taken over with Adopt", func(ctx context.Context) {
				s, it := begin(ctx, name)
				Expect(w.Live.Create(ctx, it.object)).To(Succeed())
				s.ready(ctx, name, it.object)
				again := it.object.DeepCopyObject().(client.Object)
				patch(ctx, it.object, `{"spec":{"deletionPolicy":"Orphan"}}`)
				Expect(w.Live.Delete(ctx, it.object)).To(Succeed())
				s.harbor.Fail(fakeharbor.Fault{Status: http.StatusInternalServerError})
				_, err := s.pass(ctx, name, it.object)
				Expect(err).NotTo(HaveOccurred())
				s.harbor.Heal()
				again.SetResourceVersion("")
				again.SetUID("")
				Expect(w.Live.Create(ctx, again)).To(Succeed())
				_, err = s.pass(ctx, name, it.object)
				Expect(err).NotTo(HaveOccurred())
				Expect(says(it.object, metav1.ConditionFalse, v1alpha1.ReasonConflict)).To(ContainSubstring("creationPolicy"))
				patch(ctx, it.object, `{"spec":{"creationPolicy":"Adopt"}}`)
				s.ready(ctx, name, it.object)
			})
		})
	}
})

func patch(ctx context.Context, o client.Object, text string) {
	GinkgoHelper()
	Expect(w.Live.Patch(ctx, o, client.RawPatch("application/merge-patch+json", []byte(text)))).To(Succeed())
}
