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

var patchSeeds = flag.Uint64("patch-seeds", 12, "how many instances with a random index, version type and pin are tried")

var gitLabTag = regexp.MustCompile(`:v(19\.\d\.\d)`)

// oldestImage returns the lowest version of GitLab among the images of a review. All its numbers have one digit.
func oldestImage(t *testing.T, found admit.Review) string {
	t.Helper()
	if found.Plan.Rendered == nil {
		t.Fatalf("no render: %v", found.Verdict.Faults)
	}
	var all []string
	for _, o := range found.Plan.Rendered.Objects {
		for path, text := range values.All[string](o.Object, nil) {
			tag := gitLabTag.FindStringSubmatch(text)
			if tag != nil && path[len(path)-1] == "image" {
				all = append(all, tag[1])
			}
		}
	}
	return slices.Min(all)
}

func has(found admit.Review, code finding.Code) bool {
	return slices.ContainsFunc(found.Verdict.Faults, func(f finding.Fault) bool { return f.Code == code })
}

// Law G11: an instance that gets no more security patches is told so, and no other is.
func TestAnInstanceWithoutPatchesIsToldSo(t *testing.T) {
	minors := []string{"10.2", "10.3", "10.4", "10.5", "10.6"}
	onBoth(t, func(t *testing.T, r *admit.Reviewer) {
		t.Helper()
		plain := review(t, r, nil, core(t, "10.2.4", backups))
		patched := oldestImage(t, plain)
		pins := []string{`{}`, `{global: {gitlabVersion: TAG}}`}
		if strings.HasSuffix(t.Name(), "/published") {
			pins = append(pins, `{gitlab: {webservice: {workhorse: {tag: vTAG}}}}`)
			for _, component := range []string{"webservice", "sidekiq", "gitaly", "kas", "toolbox", "migrations"} {
				pins = append(pins, `{gitlab: {`+component+`: {image: {tag: vTAG}}}}`)
			}
		}
		for seed := range *patchSeeds {
			random := rand.New(rand.NewPCG(seed, 0))
			released := minors[:1+random.IntN(len(minors))]
			webhook := asWebhook(r, func(facts *build.Facts) {
				facts.Released.Versions = []string{"11.0.0-rc.1", released[len(released)-1] + ".0", "10.2.4"}
			})
			tag := []string{"19.2.1", patched, "19.2.9"}[random.IntN(3)]
			pin := strings.ReplaceAll(pins[random.IntN(len(pins))], "TAG", tag)
			follows := []string{`{}`, `version: {type: Patch, minor: "10.2"}`}[random.IntN(2)]
			instance := core(t, "10.2.4", backups, follows, "chart: {values: "+pin+"}")
			if follows != `{}` {
				unstructured.RemoveNestedField(instance.Object, "spec", "version", "version")
			}
			found := review(t, webhook, nil, instance)
			missesNext := follows != `{}` && strings.Contains(pin, patched)
			heldBack := oldestImage(t, found) < patched || missesNext
			if has(found, finding.ImagesHeldBack) != heldBack || has(found, finding.MinorUnmaintained) != (len(released) > 3) {
				t.Errorf("seed %d, %s, %s beside %v: got %v", seed, follows, pin, released, found.Verdict.Faults)
			}
		}
	})
}

func TestAnInstanceWithoutPatchesStaysEditableAndCanFollowTheAdvice(t *testing.T) {
	const pin = `chart: {values: {global: {gitlabVersion: 19.2.1}}}`
	onBoth(t, func(t *testing.T, r *admit.Reviewer) {
		t.Helper()
		r = asWebhook(r, func(facts *build.Facts) { facts.Released.Versions = []string{"10.5.0"} })
		stored := running(t, "10.2.4", backups, pin)
		edited := review(t, r, stored, core(t, "10.2.4", backups, pin, ingress))
		if edited.Verdict.Refused() || !has(edited, finding.ImagesHeldBack) {
			t.Errorf("another edit: %v", edited.Verdict.Faults)
		}
		advised := review(t, r, stored, core(t, "10.3.0", backups))
		if advised.Verdict.Refused() || has(advised, finding.ImagesHeldBack) || has(advised, finding.MinorUnmaintained) || oldestImage(t, advised) != "19.3.0" {
			t.Errorf("the advice: %v", advised.Verdict.Faults)
		}
	})
}

func TestATagThatIsNoVersionStopsAutomaticPatches(t *testing.T) {
	onBoth(t, func(t *testing.T, r *admit.Reviewer) {
		t.Helper()
		pins := []string{`{global: {gitlabVersion: 19-2-stable}}`}
		if strings.HasSuffix(t.Name(), "/published") {
			pins = append(pins, `{gitlab: {gitaly: {image: {tag: "latest@sha256:`+strings.Repeat("a", 64)+`"}}}}`)
		}
		for _, pin := range pins {
			fixed := review(t, r, nil, core(t, "10.2.4", backups, "chart: {values: "+pin+"}"))
			if has(fixed, finding.ImagesHeldBack) {
				t.Errorf("%s with a fixed version: %v", pin, fixed.Verdict.Faults)
			}
			instance := core(t, "10.2.4", backups, `version: {type: Patch, minor: "10.2"}`, "chart: {values: "+pin+"}")
			unstructured.RemoveNestedField(instance.Object, "spec", "version", "version")
			following := review(t, r, nil, instance)
			if following.Verdict.Refused() || !has(following, finding.ImagesHeldBack) {
				t.Errorf("%s with automatic patches: %v", pin, following.Verdict.Faults)
			}
		}
	})
}

func TestAPinInAConfigMapIsNotQuotedToTheCaller(t *testing.T) {
	r := asWebhook(reviewerOf(t, standIns(t)), func(facts *build.Facts) {
		facts.Objects = map[string]plan.Content{"ConfigMap pin": {
			Presence: plan.Present, Labels: map[string]string{object.LabelConfigSource: "true"},
			Data: map[string]string{"values.yaml": "global: {gitlabVersion: 19.2.1}"},
		}}
	})
	found := review(t, r, nil, core(t, "10.2.4", backups, `chart: {valuesFrom: [{kind: ConfigMap, name: pin}]}`))
	if !has(found, finding.ImagesHeldBack) || strings.Contains(fmt.Sprint(found.Verdict.Faults), "19.2.1") {
		t.Errorf("got %v", found.Verdict.Faults)
	}
}
