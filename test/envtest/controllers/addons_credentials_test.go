package controllers_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/controller/orbit"
	"github.com/portcullis-operator/portcullis/internal/testing/credentials"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

var _ = Describe("Every credential of the masker's table", func() {
	It("is masked in the conditions, events and errors of a refusal that quotes it", func(ctx context.Context) {
		p, table := whole(ctx), credentials.Table()
		var given []string
		for _, name := range slices.Sorted(maps.Keys(table)) {
			given = append(given, table[name])
		}
		quoted := strings.Join(given, ", ")
		p.orbit(ctx, func(o *v2alpha1.Orbit) {
			o.Spec.Chart = freeForm(`{"podAnnotations": {"edited": "yes"}, "global": {"given": [` + quoted + `]}}`)
		})
		c := world.Through(releases.Live, func(_ context.Context, call world.Call, send func() error) error {
			if call.Reads() || call.Name != webserver {
				return send()
			}
			return apierrors.NewForbidden(schema.GroupResource{Resource: "deployments"}, call.Name, errors.New("a policy rejects "+quoted+" and no more"))
		})
		reconciler := &orbit.Reconciler{Cached: c, Reviewer: releases.Reviewer(c), Engine: releases.Engine(c, orbit.Manager, p.events), Now: func() time.Time { return p.now }}
		_, err := p.reconcile(ctx, reconciler, orbitName)
		_, status, _ := strings.Cut(fmt.Sprintf("%+v", p.get(ctx, &v2alpha1.Orbit{}, orbitName)), "Status:")
		events := fmt.Sprint(p.told())
		Expect(status).To(ContainSubstring("and no more"))
		Expect(events).To(ContainSubstring("and no more"))
		Expect(fmt.Sprint(status, err, events)).NotTo(ContainSubstring(credentials.Sign))
	})
})
