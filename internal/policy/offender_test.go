package policy

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
)

// An offender is the object or value that makes a release break a rule.

// noLatestImage is a CEL rule that forbids the tag "latest" in every container.
const noLatestImage = "objects.all(o, o.spec.template.spec.containers.all(c, !c.image.endsWith(':latest')))"

func TestEverySpellingOfARuleFindsTheSameOffenders(t *testing.T) {
	spellings := []string{
		noLatestImage,
		"!values.https || " + noLatestImage,
		`objects.filter(o, o.kind == 'Deployment').all(o,
			o.spec.template.spec.containers.all(c, !c.image.endsWith(':latest')))`,
		`objects.all(o, o.kind != 'Deployment' || o.spec.template.spec.containers.all(c,
			!has(c.image) || !c.image.endsWith(':latest') || c.name == 'debug'))`,
		`objects.all(o, o.kind == 'Deployment' ?
			o.spec.template.spec.containers.all(i, c, c.image.endsWith(':latest') == false) : true)`,
		`!objects.exists(o, o.kind == 'Deployment' &&
			o.spec.template.spec.containers.exists(c, c.image.endsWith(':latest')))`,
		"objects.filter(o, o.spec.template.spec.containers.exists(c, c.image.endsWith(':latest'))).size() == 0",
		"objects.all(o, o.spec.template.spec.containers.filter(c, c.image.endsWith(':latest')) == [])",
		`objects.all(o, (o.spec.template.spec.containers + o.spec.template.spec.?initContainers.orValue([]))
			.all(c, !c.image.endsWith(':latest')))`,
		"objects.all(o, o.spec.template.spec.containers.all(c, [':1', ':2'].exists(tag, c.image.endsWith(tag))))",
		"objects.all(o, o.spec.template.spec.containers.all(c, values.tags.exists(tag, c.image.endsWith(tag))))",
		"variables.images.all(image, !image.endsWith(':latest'))",
		"size(variables.bad) < 1",
	}
	policy := written(spellings...)
	policy.Spec.Variables = []v1alpha1.Variable{
		{
			Name:       "images",
			Expression: "objects.map(o, o.spec.template.spec.containers.map(c, c.image)).flatten()",
		},
		{
			Name: "bad",
			Expression: `objects.filter(o, o.spec.template.spec.containers.exists(c, c.image.endsWith(':latest')))
				.map(o, o.metadata.name)`,
		},
	}

	random := rand.New(rand.NewPCG(27, 1))
	for range 10 {
		deployments, wantPlaces := randomDeployments(random)

		violations := judge(t, policy, releaseWith(deployments...), nil)

		for i, rule := range spellings {
			if diff := cmp.Diff(wantPlaces, offenderPlaces(violations, i)); diff != "" {
				t.Fatalf("offenders of %s (-want +got):\n%s", rule, diff)
			}
		}
	}
}

func TestACompoundRuleReportsEachOffender(t *testing.T) {
	const hasBudget = "objects.exists(p, p.kind == 'Budget' && p.metadata.name == d.metadata.name)"
	// The release's values include replicas: 1, https: true and web.min: 1.
	input := releaseWith(
		workload("Deployment", "a"),
		workload("Deployment", "b"),
		workload("Deployment", "c"),
		workload("Budget", "b"),
	)

	tests := []struct {
		name       string
		rule       string
		wantPlaces []string
	}{
		{
			name:       "a join behind a filter reports the objects without a partner",
			rule:       "objects.filter(d, d.kind == 'Deployment').all(d, " + hasBudget + ")",
			wantPlaces: []string{"objects Deployment a", "objects Deployment c"},
		},
		{
			name:       "a join behind a guard reports the objects without a partner",
			rule:       "objects.all(d, d.kind != 'Deployment' || " + hasBudget + ")",
			wantPlaces: []string{"objects Deployment a", "objects Deployment c"},
		},
		{
			name:       "a conjunction reports each false term",
			rule:       "values.replicas > 1 && values.https && values.web.min > 1",
			wantPlaces: []string{"values  replicas", "values  web.min"},
		},
		{
			name:       "a list of required keys reports each missing key",
			rule:       "['a', 'min', 'b'].all(key, key in values.web)",
			wantPlaces: []string{"values  web.a", "values  web.b"},
		},
		{
			name:       "a missing object is reported once",
			rule:       "objects.exists(o, o.kind == 'NetworkPolicy')",
			wantPlaces: []string{"objects"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			violations := judge(t, written(tt.rule), input, nil)

			if diff := cmp.Diff(tt.wantPlaces, offenderPlaces(violations, 0)); diff != "" {
				t.Errorf("offenders (-want +got):\n%s", diff)
			}
		})
	}
}

func TestARuleThatReadsAPlaceholderIsUndecided(t *testing.T) {
	input := releaseWith(workload("Deployment", "web", containerWithImage("a", "${IMAGE}")))
	input.Values["tags"] = []any{"${TAG}"}
	input.Placeholder = func(text string) bool { return strings.Contains(text, "${") }

	violations := judge(t, written(noLatestImage, "'a' in values.tags"), input, nil)

	if len(violations) != 2 {
		t.Fatalf("violations = %+v, want one for each of the two rules", violations)
	}
	for _, violation := range violations {
		if violation.State != Undecided {
			t.Errorf("state of %s = %v, want Undecided", violation.Rule, violation.State)
		}
	}
}

// releaseWith returns a release that renders the objects, and lists the allowed image tags in values.tags.
func releaseWith(objects ...*unstructured.Unstructured) Input {
	input := release()
	input.Objects = objects
	input.Values["tags"] = []any{":1", ":2"}
	return input
}

// containerWithImage returns a container for a workload.
func containerWithImage(name, image string) map[string]any {
	return map[string]any{"name": name, "image": image}
}

// randomDeployments returns up to four Deployments, and the places of their images with the tag "latest".
func randomDeployments(random *rand.Rand) (deployments []*unstructured.Unstructured, latestPlaces []string) {
	tags := []string{"1", "2", "latest"}
	for number := range 1 + random.IntN(4) {
		name := fmt.Sprint("w", number)

		var containers []any
		for i := range 1 + random.IntN(3) {
			tag := tags[random.IntN(len(tags))]
			containers = append(containers, containerWithImage(fmt.Sprint("c", i), "app:"+tag))
			if tag == "latest" {
				place := fmt.Sprintf("objects Deployment %s spec.template.spec.containers[%d].image", name, i)
				latestPlaces = append(latestPlaces, place)
			}
		}
		deployments = append(deployments, workload("Deployment", name, containers...))
	}
	return deployments, latestPlaces
}

// offenderPlaces returns "VARIABLE OBJECT PATH" for each violation of one rule. A value has an empty OBJECT.
func offenderPlaces(violations []Violation, ruleIndex int) []string {
	var places []string
	for _, violation := range violations {
		if violation.Rule == fmt.Sprintf("spec.validations[%d]", ruleIndex) {
			places = append(places, placeIn(violation.Cause))
		}
	}
	return places
}
