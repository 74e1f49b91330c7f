package routes_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/values"
)

var patchSeeds = flag.Uint64("patch-seeds", 12, "how many random instances are tried")

// An instance that gets no more security patches is told so, and no other is.
func TestReviewWarnsExactlyIfAnInstanceGetsNoMorePatches(t *testing.T) {
	const maintainedMinors = 3
	minors := []string{"10.2", "10.3", "10.4", "10.5", "10.6"}

	onStandInAndPublishedCharts(t, func(t *testing.T, reviewer *admit.Reviewer) {
		t.Helper()
		unpinned := reviewCreate(t, reviewer, gitLabCore(t, "10.2.4", backupStorage))
		currentTag := oldestImage(t, unpinned)
		tags := []string{"19.2.1", currentTag, "19.2.9"}
		pins := []string{`{}`, `{global: {gitlabVersion: TAG}}`}
		if strings.HasSuffix(t.Name(), "/published") { // The stand-in has no tags for single components.
			pins = append(pins, `{gitlab: {webservice: {workhorse: {tag: vTAG}}}}`)
			for _, component := range []string{"webservice", "sidekiq", "gitaly", "kas", "toolbox", "migrations"} {
				pins = append(pins, `{gitlab: {`+component+`: {image: {tag: vTAG}}}}`)
			}
		}

		for seed := range *patchSeeds {
			t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
				random := rand.New(rand.NewPCG(seed, 0))
				released := minors[:1+random.IntN(len(minors))]
				tag := tags[random.IntN(len(tags))]
				pin := strings.ReplaceAll(pins[random.IntN(len(pins))], "TAG", tag)
				automatic := random.IntN(2) == 1
				t.Logf("released minors: %v, values: %s, automatic patches: %t", released, pin, automatic)

				webhook := asWebhook(reviewer, func(facts *build.Facts) {
					facts.Released.Versions = []string{"11.0.0-rc.1", released[len(released)-1] + ".0", "10.2.4"}
				})
				instance := gitLabCore(t, "10.2.4", backupStorage, "chart: {values: "+pin+"}")
				if automatic {
					followPatches(t, instance)
				}

				review := reviewCreate(t, webhook, instance)

				missesNextPatch := automatic && strings.Contains(pin, currentTag)
				wantHeldBack := oldestImage(t, review) < currentTag || missesNextPatch
				expectHasFinding(t, review, finding.ImagesHeldBack, wantHeldBack)
				expectHasFinding(t, review, finding.MinorUnmaintained, len(released) > maintainedMinors)
			})
		}
	})
}

func TestAnInstanceWithoutPatchesStaysEditableAndCanFollowTheAdvice(t *testing.T) {
	const pin = `chart: {values: {global: {gitlabVersion: 19.2.1}}}`

	onStandInAndPublishedCharts(t, func(t *testing.T, reviewer *admit.Reviewer) {
		t.Helper()
		reviewer = asWebhook(reviewer, func(facts *build.Facts) { facts.Released.Versions = []string{"10.5.0"} })
		stored := runningCore(t, "10.2.4", backupStorage, pin)

		edited := reviewUpdate(t, reviewer, stored, gitLabCore(t, "10.2.4", backupStorage, pin, nginxIngress))
		expectAdmitted(t, edited)
		expectHasFinding(t, edited, finding.ImagesHeldBack, true)

		// The advice is to upgrade and to remove the pin.
		advised := reviewUpdate(t, reviewer, stored, gitLabCore(t, "10.3.0", backupStorage))
		expectAdmitted(t, advised)
		expectNoFindings(t, withCode(advised.Verdict.Faults, finding.ImagesHeldBack, finding.MinorUnmaintained))
		if got, want := oldestImage(t, advised), "19.3.0"; got != want {
			t.Errorf("oldest image after the advice = %s, want %s", got, want)
		}
	})
}

func TestATagThatIsNoVersionStopsAutomaticPatches(t *testing.T) {
	tests := []struct {
		name          string
		publishedOnly bool
		values        string
	}{
		{
			name:   "a branch",
			values: `global: {gitlabVersion: 19-2-stable}`,
		},
		{
			name:          "a digest",
			publishedOnly: true,
			values:        `gitlab: {gitaly: {image: {tag: "latest@sha256:` + strings.Repeat("a", 64) + `"}}}`,
		},
	}
	for _, tt := range tests {
		runOnCharts(t, tt.name, tt.publishedOnly, func(t *testing.T, reviewer *admit.Reviewer) {
			t.Helper()
			instance := gitLabCore(t, "10.2.4", backupStorage, chartValues(tt.values))

			static := reviewCreate(t, reviewer, instance)
			expectHasFinding(t, static, finding.ImagesHeldBack, false)

			followPatches(t, instance)
			automatic := reviewCreate(t, reviewer, instance)
			expectAdmitted(t, automatic)
			expectHasFinding(t, automatic, finding.ImagesHeldBack, true)
		})
	}
}

func TestAPinInAConfigMapIsNotQuotedToTheCaller(t *testing.T) {
	reviewer := asWebhook(newReviewer(t, standInCharts(t)), func(facts *build.Facts) {
		facts.Objects = map[string]plan.Content{"ConfigMap pin": {
			Presence: plan.Present,
			Labels:   map[string]string{object.LabelConfigSource: "true"},
			Data:     map[string]string{"values.yaml": "global: {gitlabVersion: 19.2.1}"},
		}}
	})
	instance := gitLabCore(t, "10.2.4", backupStorage, `chart: {valuesFrom: [{kind: ConfigMap, name: pin}]}`)

	review := reviewCreate(t, reviewer, instance)

	expectHasFinding(t, review, finding.ImagesHeldBack, true)
	expectNoFindingText(t, review.Verdict.Faults, "19.2.1")
}

// followPatches makes an instance take each new patch of chart 10.2.
func followPatches(t *testing.T, instance *unstructured.Unstructured) {
	t.Helper()

	patches := map[string]string{"type": "Patch", "minor": "10.2"}
	if err := unstructured.SetNestedStringMap(instance.Object, patches, "spec", "version"); err != nil {
		t.Fatalf("setting spec.version: %v", err)
	}
}

// expectHasFinding requires that a review has a finding with a code, or that it has none.
func expectHasFinding(t *testing.T, review admit.Review, code finding.Code, want bool) {
	t.Helper()

	if got := hasFinding(review, code); got != want {
		t.Errorf("has %s = %t, want %t; findings: %v", code, got, want, review.Verdict.Faults)
	}
}

var gitLabTag = regexp.MustCompile(`:v(19\.\d\.\d)`)

// oldestImage returns the lowest version of GitLab among the images of a review. All its numbers have one digit.
func oldestImage(t *testing.T, review admit.Review) string {
	t.Helper()

	requireRender(t, review)

	var versions []string
	for _, obj := range review.Plan.Rendered.Objects {
		for path, text := range values.All[string](obj.Object, nil) {
			tag := gitLabTag.FindStringSubmatch(text)
			if tag != nil && path[len(path)-1] == "image" {
				versions = append(versions, tag[1])
			}
		}
	}
	return slices.Min(versions)
}
