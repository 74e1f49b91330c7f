package notices_test

import "testing"

const (
	namesGCE = `{spec: {ingressClassName: gce}}`
	gceClass = `{kind: IngressClass, metadata: {name: gce}}`
	// asAdvisedForGKE is what GitLab's chart renders after the advice. test/routes checks that.
	asAdvisedForGKE = `{metadata: {annotations: {kubernetes.io/ingress.class: gce}}, spec: {ingressClassName: null}}`
)

func TestAnIngressOnGKEIsReportedUntilItHasTheAnnotation(t *testing.T) {
	const advice = `set global.ingress.class to none, and add "kubernetes.io/ingress.class: gce" to global.ingress.annotations`

	testFailures(t, "RouteNotServed", []failure{
		{
			name:     "without an IngressClass",
			cluster:  cluster{release: one(ingress, namesGCE)},
			reason:   "IngressClassMissing",
			problem:  "which GKE ignores",
			advice:   advice,
			followed: cluster{release: one(ingress, asAdvisedForGKE)},
		},
		{
			name:     "with an IngressClass that the user has created",
			cluster:  cluster{release: one(ingress, namesGCE), others: []string{gceClass}},
			reason:   "IngressClassMissing",
			problem:  "which GKE ignores",
			advice:   advice,
			followed: cluster{release: one(ingress, asAdvisedForGKE), others: []string{gceClass}},
		},
	})
}

func TestAServedIngressOfAClassOfGKEIsNotReported(t *testing.T) {
	testHarmless(t, map[string]cluster{
		"it has an address": {release: one(ingress, namesGCE, hasAddress), others: []string{gceClass}},
		"it is new":         {release: one(ingress, namesGCE, isNew), others: []string{gceClass}},
	})
}
