package controllers_test

import (
	"context"
	"errors"
	"fmt"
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
	It("is masked in conditions, events and errors, also when a later reconcile repeats it from memory", func(ctx context.Context) {
		const credential = "hunter2-of-the-values"
		p, refusals := whole(ctx), 0
		p.siphon(ctx, func(s *v2alpha1.Siphon) { s.Spec.Chart = freeForm(`{"labels": {"token": "` + credential + `"}}`) })
		p.orbit(ctx, func(o *v2alpha1.Orbit) {
			o.Spec.Chart = freeForm(`{"podAnnotations": {"token": "` + credential + `"}}`)
		})
		c := world.Through(releases.Live, func(_ context.Context, call world.Call, send func() error) error {
			if call.Reads() || call.Name != producer && call.Name != webserver {
				return send()
			}
			refusals++
			return apierrors.NewForbidden(schema.GroupResource{Resource: "deployments"}, call.Name, errors.New("a policy rejects "+credential))
		})
		now := func() time.Time { return p.now }
		for _, kind := range []struct {
			name       string
			object     client.Object
			reconciler reconcile.Reconciler
		}{
			// The Orbit comes first, while its Siphon is still ready.
			{orbitName, &v2alpha1.Orbit{}, &orbit.Reconciler{Cached: c, Reviewer: releases.Reviewer(c), Engine: releases.Engine(c, orbit.Manager, p.events), Now: now}},
			{siphonName, &v2alpha1.Siphon{}, &siphon.Reconciler{Cached: c, Reviewer: releases.Reviewer(c), Engine: releases.Engine(c, siphon.Manager, p.events), Tables: p.shelf, Now: now}},
		} {
			for _, fromMemory := range []bool{false, true} {
				refusals = 0
				_, err := p.reconcile(ctx, kind.reconciler, kind.name)
				Expect(refusals == 0).To(Equal(fromMemory), kind.name)
				_, status, _ := strings.Cut(fmt.Sprintf("%+v", p.get(ctx, kind.object, kind.name)), "Status:")
				Expect(status).To(ContainSubstring("a policy rejects [masked]"), kind.name)
				Expect(fmt.Sprint(status, err, p.told())).NotTo(ContainSubstring(credential), kind.name)
			}
		}
	})
})
