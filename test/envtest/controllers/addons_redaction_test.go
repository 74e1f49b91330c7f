package controllers_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/controller/orbit"
	"github.com/portcullis-operator/portcullis/internal/controller/siphon"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

var _ = Describe("A refusal that quotes a credential from the values", func() {
	It("is masked in conditions, events and errors, also when it is repeated", func(ctx context.Context) {
		const credential = "hunter2-of-the-values"

		By("adding the credential to the values of a running Siphon and Orbit")
		addons := whole(ctx)
		addons.siphon(ctx, func(s *v2alpha1.Siphon) {
			s.Spec.Chart = freeForm(`{"labels": {"token": "` + credential + `"}}`)
		})
		addons.orbit(ctx, func(o *v2alpha1.Orbit) {
			o.Spec.Chart = freeForm(`{"podAnnotations": {"token": "` + credential + `"}}`)
		})
		refusing := refuseWrites("a policy rejects "+credential, producer, webserver)

		for _, kind := range []struct {
			name       string
			object     client.Object
			reconciler reconcile.Reconciler
		}{
			// The Orbit comes first, while its Siphon is still ready.
			{name: orbitName, object: &v2alpha1.Orbit{}, reconciler: addons.orbitReconcilerWith(refusing)},
			{name: siphonName, object: &v2alpha1.Siphon{}, reconciler: addons.siphonReconcilerWith(refusing)},
		} {
			expectMasked := func(err error) {
				GinkgoHelper()
				status := addons.statusText(ctx, kind.object, kind.name)
				Expect(status).To(ContainSubstring("a policy rejects [masked]"))
				Expect(status).NotTo(ContainSubstring(credential), "the status reveals it")
				Expect(fmt.Sprint(addons.told())).NotTo(ContainSubstring(credential), "an event reveals it")
				Expect(fmt.Sprint(err)).NotTo(ContainSubstring(credential), "the error reveals it")
			}

			By("masking the API server's refusal for " + kind.name)
			refusing.refusals = 0
			_, err := addons.reconcile(ctx, kind.reconciler, kind.name)
			Expect(refusing.refusals).NotTo(BeZero(), "the first reconcile must write the Deployment")
			expectMasked(err)

			By("masking the remembered refusal for " + kind.name)
			refusing.refusals = 0
			_, err = addons.reconcile(ctx, kind.reconciler, kind.name)
			Expect(refusing.refusals).To(BeZero(), "the second reconcile must not write it again")
			expectMasked(err)
		}
	})
})

// refusingClient counts the writes that it refuses.
type refusingClient struct {
	client.WithWatch

	refusals int
}

// refuseWrites returns a client that answers Forbidden, with the message, to each write of the named objects.
func refuseWrites(message string, names ...string) *refusingClient {
	c := &refusingClient{}
	c.WithWatch = world.Through(releases.Live, func(_ context.Context, call world.Call, send func() error) error {
		if call.Reads() || !slices.Contains(names, call.Name) {
			return send()
		}
		c.refusals++
		return apierrors.NewForbidden(schema.GroupResource{Resource: "deployments"}, call.Name, errors.New(message))
	})
	return c
}

// orbitReconcilerWith returns a new Orbit reconciler that uses the client.
func (p *addonPlace) orbitReconcilerWith(c client.WithWatch) *orbit.Reconciler {
	return &orbit.Reconciler{
		Cached:   c,
		Reviewer: releases.Reviewer(c),
		Engine:   releases.Engine(c, orbit.Manager, p.events),
		Now:      func() time.Time { return p.now },
	}
}

// siphonReconcilerWith returns a new Siphon reconciler that uses the client.
func (p *addonPlace) siphonReconcilerWith(c client.WithWatch) *siphon.Reconciler {
	return &siphon.Reconciler{
		Cached:   c,
		Reviewer: releases.Reviewer(c),
		Engine:   releases.Engine(c, siphon.Manager, p.events),
		Tables:   p.shelf,
		Now:      func() time.Time { return p.now },
	}
}

// statusText returns the whole status of a stored resource as text.
func (p *addonPlace) statusText(ctx context.Context, into client.Object, name string) string {
	GinkgoHelper()
	_, status, _ := strings.Cut(fmt.Sprintf("%+v", p.get(ctx, into, name)), "Status:")
	return status
}
