package controllers_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/credentials"
)

var _ = Describe("Every kind of credential in credentials.Table", func() {
	It("is masked in the conditions, events and errors of a refusal that quotes it", func(ctx context.Context) {
		const endOfRefusal = " and no more" // It shows that the message was not cut before a credential.
		allCredentials := joinedCredentials()

		By("adding the credentials to a running Orbit, with an edit that changes its Deployment")
		addons := whole(ctx)
		addons.orbit(ctx, func(o *v2alpha1.Orbit) {
			o.Spec.Chart = freeForm(`{
				"podAnnotations": {"edited": "yes"},
				"global": {"given": [` + allCredentials + `]}
			}`)
		})

		By("reconciling while the API server refuses the Deployment and quotes them all")
		refusing := refuseWrites("a policy rejects "+allCredentials+endOfRefusal, webserver)
		_, err := addons.reconcile(ctx, addons.orbitReconcilerWith(refusing), orbitName)

		status := addons.statusText(ctx, &v2alpha1.Orbit{}, orbitName)
		events := fmt.Sprint(addons.told())
		Expect(status).To(ContainSubstring(endOfRefusal))
		Expect(events).To(ContainSubstring(endOfRefusal))

		// Each credential contains credentials.Sign.
		Expect(status).NotTo(ContainSubstring(credentials.Sign), "the status reveals a credential")
		Expect(events).NotTo(ContainSubstring(credentials.Sign), "an event reveals a credential")
		Expect(fmt.Sprint(err)).NotTo(ContainSubstring(credentials.Sign), "the error reveals a credential")
	})
})

// joinedCredentials returns the values of credentials.Table as the items of a JSON list.
func joinedCredentials() string {
	table := credentials.Table()
	var given []string
	for _, name := range slices.Sorted(maps.Keys(table)) {
		given = append(given, table[name])
	}
	return strings.Join(given, ", ")
}
