package routes_test

import (
	"os"
	"path/filepath"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// newReviewer returns the admission checks for a catalogue of charts.
func newReviewer(t *testing.T, catalogue *chart.Catalogue) *admit.Reviewer {
	t.Helper()

	return build.Reviewer(t, build.Facts{Charts: catalogue}, render.NewInProcess().Render)
}

// standInCharts returns the small imitations of GitLab's chart that test/charts builds.
func standInCharts(t *testing.T) *chart.Catalogue {
	t.Helper()

	return build.Catalogue(t, build.Archives(t, charts.GitLab(), append(charts.Published(), "10.4.1", "10.5.0")...))
}

// publishedCharts returns GitLab's own charts, or skips the test if PUBLISHED_CHARTS is not set.
func publishedCharts(t *testing.T) *chart.Catalogue {
	t.Helper()

	folder := os.Getenv("PUBLISHED_CHARTS")
	if folder == "" {
		t.Skip("PUBLISHED_CHARTS names no folder with published archives of the GitLab chart")
	}

	// An archive that does not open fails the case that needs it.
	catalogue, _ := chart.OpenCatalogue(os.DirFS(folder), chart.DefaultLimits())
	return catalogue
}

// skipWithoutChart skips the test unless PUBLISHED_CHARTS has a version of the chart.
func skipWithoutChart(t *testing.T, version string) {
	t.Helper()

	archive := filepath.Join(os.Getenv("PUBLISHED_CHARTS"), "gitlab-"+version+".tgz")
	if _, err := os.Stat(archive); err != nil {
		t.Skipf("PUBLISHED_CHARTS lacks this chart: %v", err)
	}
}

// onStandInAndPublishedCharts runs a test once on each set of charts.
func onStandInAndPublishedCharts(t *testing.T, test func(*testing.T, *admit.Reviewer)) {
	t.Helper()

	t.Run("stand-in", func(t *testing.T) { test(t, newReviewer(t, standInCharts(t))) })
	t.Run("published", func(t *testing.T) { test(t, newReviewer(t, publishedCharts(t))) })
}

// runOnCharts runs a test on the published charts, and on the stand-ins unless they lack its feature.
func runOnCharts(t *testing.T, name string, publishedOnly bool, test func(*testing.T, *admit.Reviewer)) {
	t.Helper()

	t.Run(name, func(t *testing.T) {
		if publishedOnly {
			test(t, newReviewer(t, publishedCharts(t)))
			return
		}
		onStandInAndPublishedCharts(t, test)
	})
}

// asWebhook returns a copy of a reviewer that words its findings for any caller, and applies changes to its facts.
func asWebhook(reviewer *admit.Reviewer, changes ...func(*build.Facts)) *admit.Reviewer {
	facts, _ := reviewer.Facts.(build.Facts)
	facts.Reader = new(plan.AnyCaller)
	for _, change := range changes {
		change(&facts)
	}

	webhook := *reviewer
	webhook.Facts = facts
	return &webhook
}

// withClusterObjects adds objects that the user created to the facts of asWebhook.
func withClusterObjects(t *testing.T, objects ...string) func(*build.Facts) {
	t.Helper()

	return func(facts *build.Facts) {
		for _, text := range objects {
			facts.Beside = append(facts.Beside, parseObject(t, text))
		}
	}
}

// reviewCreate reviews a new GitLabCore.
func reviewCreate(t *testing.T, reviewer *admit.Reviewer, instance *unstructured.Unstructured) admit.Review {
	t.Helper()

	return reviewRequest(t, reviewer, admit.Request{New: instance})
}

// reviewUpdate reviews a change of a GitLabCore, or its creation if stored is nil.
func reviewUpdate(t *testing.T, reviewer *admit.Reviewer, stored, updated *unstructured.Unstructured) admit.Review {
	t.Helper()

	return reviewRequest(t, reviewer, admit.Request{Old: stored, New: updated})
}

// reviewRequest reviews a request, and stops the test if the review cannot be made.
func reviewRequest(t *testing.T, reviewer *admit.Reviewer, request admit.Request) admit.Review {
	t.Helper()

	review, err := reviewer.Review(t.Context(), request)
	if err != nil {
		t.Fatalf("Review() error = %v", err)
	}
	return review
}
