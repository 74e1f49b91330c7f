package routes_test

import (
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/notices"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// GKE's ingress controller reads only the annotation.
func TestTheAdviceForGKEGivesEveryIngressTheAnnotation(t *testing.T) {
	const advised = `global: {ingress: {enabled: true, class: none, annotations: {kubernetes.io/ingress.class: gce}}}`

	onStandInAndPublishedCharts(t, func(t *testing.T, reviewer *admit.Reviewer) {
		t.Helper()
		review := reviewCreate(t, reviewer, gitLabCore(t, "10.3.0", backupStorage, chartValues(advised)))
		expectAdmitted(t, review)
		requireRender(t, review)

		var ingresses []*unstructured.Unstructured
		for _, rendered := range review.Plan.Rendered.Objects {
			if rendered.GetKind() == "Ingress" {
				ingresses = append(ingresses, rendered)
			}
		}
		if len(ingresses) == 0 {
			t.Fatal("the chart renders no Ingress")
		}

		for _, ingress := range ingresses {
			if got := ingress.GetAnnotations()["kubernetes.io/ingress.class"]; got != "gce" {
				t.Errorf("annotation of Ingress %s = %q, want gce", ingress.GetName(), got)
			}
			if class, isSet, _ := unstructured.NestedString(ingress.Object, "spec", "ingressClassName"); isSet {
				t.Errorf("ingressClassName of Ingress %s = %q, want none", ingress.GetName(), class)
			}
		}

		emptyCluster := func(ref object.Ref) (*unstructured.Unstructured, error) {
			return nil, apierrors.NewNotFound(schema.GroupResource{}, ref.Name)
		}
		for _, found := range notices.Find(notices.Input{Objects: ingresses, Get: emptyCluster, Now: time.Now()}) {
			if found.Type == "RouteNotServed" {
				t.Errorf("RouteNotServed = %q, want no such condition", found.Message)
			}
		}
	})
}
