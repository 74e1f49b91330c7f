package admit_test

import (
	"context"
	"errors"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

func TestReviewWarnsOfASiphonDowngradeEvenIfItsDeploymentsCannotBeRead(t *testing.T) {
	catalogue := build.Catalogue(t, build.Archives(t, charts.Siphon(), "1.18.0"))
	reviewer := build.Reviewer(t, unreadableDeployments{build.Facts{Charts: catalogue}}, render.Render)
	downgrade := admit.Request{Old: runningSiphon(t, "1.19.0"), New: runningSiphon(t, "1.18.0")}

	review := mustReview(t, reviewer, downgrade)

	got := codes(review.Verdict)
	for _, want := range []string{"warning spec.version NotCompared", "warning spec.version ChartDowngrade"} {
		if !slices.Contains(got, want) {
			t.Errorf("findings = %q, want %q among them", got, want)
		}
	}
}

// runningSiphon returns a Siphon with a chart version in both its spec and its status.
func runningSiphon(t *testing.T, version string) *unstructured.Unstructured {
	t.Helper()

	siphon := build.Siphon()
	siphon.Spec.Version.Version = version
	siphon.Status.Version = version

	return toUnstructured(t, siphon)
}

// unreadableDeployments is a cluster that forbids reading the chart labels of Deployments.
type unreadableDeployments struct{ build.Facts }

func (unreadableDeployments) ChartLabels(context.Context, string) (map[string]string, error) {
	return nil, errors.New("forbidden")
}
