// Package pods_test checks what happens to the pods of an admitted GitLab.
//
// Most tests compare the findings of admission with the failures of a simulated start (see package startup).
// The pods of the preflight and the backup run under the scripts of GitLab's images, against real servers.
package pods_test

import (
	"context"
	"flag"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/pods/startup"
)

var seed = flag.Uint64("seed", 1, "the seed that chooses the switches and the Gateways")

// environment is one chart, in a namespace in which GitLabCores are reviewed and started.
type environment struct {
	version     string
	isPublished bool // Otherwise the chart is a stand-in.
	admission   *admit.Reviewer
	judge       *startup.Judge
	// created are the objects that the user has put beside the release.
	created []*unstructured.Unstructured
	// buckets are those that the user has created, nil for any.
	buckets []string
}

// onEachChart runs a test on the stand-ins, and on the published charts where PUBLISHED_CHARTS has them.
func onEachChart(t *testing.T, test func(*testing.T, environment)) {
	t.Helper()

	if _, err := exec.LookPath("ruby"); err != nil {
		t.Skip("ruby is not on the PATH")
	}

	judge := &startup.Judge{Dir: t.TempDir()}
	standIns := standInReviewer(t, "9.11.4", "10.0.2", "10.3.0")
	for _, version := range []string{"9.11.4", "10.3.0"} {
		t.Run("stand-in/"+version, func(t *testing.T) {
			test(t, environment{version: version, admission: standIns, judge: judge})
		})
		t.Run("published/"+version, func(t *testing.T) {
			test(t, environment{version: version, isPublished: true, admission: publishedReviewer(t), judge: judge})
		})
	}
}

// onEachPublishedChart runs a test that needs what the stand-ins lack: a second Ingress, Pages, most buckets, or
// Sidekiq's autoscaler. Only the example's buckets exist.
func onEachPublishedChart(t *testing.T, test func(*testing.T, environment)) {
	t.Helper()

	onEachChart(t, func(t *testing.T, env environment) {
		t.Helper()
		if !env.isPublished {
			t.Skip("needs the published chart")
		}
		for name := range strings.FieldsSeq("artifacts lfs uploads packages pages state") {
			env.buckets = append(env.buckets, "example-gitlab-"+name)
		}
		test(t, env)
	})
}

// standInReviewer returns the admission checks for some versions of the stand-in chart.
func standInReviewer(t *testing.T, versions ...string) *admit.Reviewer {
	t.Helper()

	catalogue := build.Catalogue(t, build.Archives(t, charts.GitLab(), versions...))
	return build.Reviewer(t, build.Facts{Charts: catalogue}, render.NewInProcess().Render)
}

// publishedReviewer returns the admission checks for GitLab's own charts, or skips the test without them.
func publishedReviewer(t *testing.T) *admit.Reviewer {
	t.Helper()

	folder := os.Getenv("PUBLISHED_CHARTS")
	if folder == "" {
		t.Skip("PUBLISHED_CHARTS names no folder with published archives of the GitLab chart")
	}
	return reviewerOfFolder(t, folder)
}

// reviewerOfFolder returns the admission checks for the charts in a folder.
func reviewerOfFolder(t *testing.T, folder string) *admit.Reviewer {
	t.Helper()

	// An archive that does not open fails the case that needs it.
	catalogue, _ := chart.OpenCatalogue(os.DirFS(folder), chart.DefaultLimits())
	return build.Reviewer(t, build.Facts{Charts: catalogue}, render.NewInProcess().Render)
}

// reviewer returns admission checks that see the objects that the user has created.
func (env environment) reviewer() *admit.Reviewer {
	reviewer := *env.admission
	if facts, ok := reviewer.Facts.(build.Facts); ok {
		facts.Beside = env.created
		reviewer.Facts = facts
	}
	return &reviewer
}

// withObjects returns the environment as a webhook sees it, in a namespace with the given manifests.
func (env environment) withObjects(t *testing.T, objects ...string) environment {
	t.Helper()

	webhook := *env.admission
	facts, _ := webhook.Facts.(build.Facts)
	facts.Reader = new(plan.AnyCaller)
	webhook.Facts = facts
	env.admission, env.created = &webhook, nil

	for _, text := range objects {
		obj := &unstructured.Unstructured{Object: mergeYAML(t, text)}
		if obj.GetKind() != "GatewayClass" {
			obj.SetNamespace("prod")
		}
		env.created = append(env.created, obj)
	}
	return env
}

// reviewAndStart reviews a new GitLabCore and, unless it is refused, simulates the start of its pods.
func (env environment) reviewAndStart(t *testing.T, core *unstructured.Unstructured) outcome {
	t.Helper()

	review, renderErr := env.reviewUnlessRenderFails(t, core)
	if renderErr != nil {
		return outcome{refusals: []string{renderErr.Error()}, refusedByChart: true}
	}

	result := env.classify(review.Verdict.Faults)
	if len(result.refusals) > 0 {
		return result
	}
	if review.Plan.Rendered == nil {
		t.Fatalf("no render: %v", review.Verdict.Faults)
	}

	result.objects = review.Plan.Rendered.WithHooks()
	result.failures = env.startPods(t, core, result.objects)
	return result
}

// reviewUnlessRenderFails reviews a new GitLabCore, but returns at once if the first render fails.
// The review would take many more renders to find the value to blame.
func (env environment) reviewUnlessRenderFails(t *testing.T, core *unstructured.Unstructured) (admit.Review, error) {
	t.Helper()

	ctx, cancel := context.WithCancelCause(t.Context())
	defer cancel(nil)
	reviewer := env.reviewer()
	var renders atomic.Int32
	reviewer.Tools.Renderer = build.Renderer(func(ctx context.Context, req render.Request) (render.Result, error) {
		result, err := env.admission.Tools.Renderer.Render(ctx, req)
		if renders.Add(1) == 1 && err != nil {
			cancel(err)
		}
		return result, err
	})

	review, err := reviewer.Review(ctx, admit.Request{New: core})
	if refusal := context.Cause(ctx); refusal != nil {
		return review, refusal
	}
	must(t, err)
	return review, nil
}

// classify sorts the findings of a review into an outcome.
func (env environment) classify(faults []finding.Fault) outcome {
	missingCodes := []finding.Code{finding.NotProvided, finding.NoRoute, finding.RouteNotAccepted, finding.RouteTimeout}

	var result outcome
	for _, fault := range faults {
		line := fault.Field + ": " + fault.Text()
		switch {
		case slices.Contains(missingCodes, fault.Code):
			result.findings = append(result.findings, line)
		case fault.Code == finding.ObjectInvalid: // This is only a warning if no value can be blamed.
			result.refusals = append(result.refusals, line)
			result.refusedByChart = true
		case fault.Severity == finding.Error:
			result.refusals = append(result.refusals, line)
		case env.isPublished || fault.Code != finding.ObjectSkipped: // The stand-in always renders a Role.
			result.otherWarnings = append(result.otherWarnings, line)
		}
	}
	return result
}

// startPods returns what the pods of the rendered objects miss. Everything that the spec names is taken to exist.
func (env environment) startPods(
	t *testing.T,
	core *unstructured.Unstructured,
	objects []*unstructured.Unstructured,
) []startup.Failure {
	t.Helper()

	release := startup.Release{
		Namespace: core.GetNamespace(),
		Objects:   objects,
		Named:     []string{"gitlab-manager"},
		Created:   env.created,
		OwnRoutes: strings.Split(core.GetAnnotations()["operator.gitlab.com/external-routes"], ","),
		Buckets:   env.buckets,
		Pooler:    "pgbouncer.example.com",
	}
	for _, name := range values.All[string](core.Object["spec"], nil) {
		release.Named = append(release.Named, name)
	}

	failures, err := env.judge.Start(t.Context(), release)
	must(t, err)
	return slices.DeleteFunc(failures, func(failure startup.Failure) bool {
		return harmlessFailure.MatchString(failure.String())
	})
}

// harmlessFailure matches files that the published charts name for all of Rails, but only webservice reads.
var harmlessFailure = regexp.MustCompile(
	`^file /etc/gitlab/(openbao/\S+|mailroom/\w+_webhook_secret), for gitlab-(sidekiq|toolbox)`,
)

// must stops the test on an error.
func must(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}
