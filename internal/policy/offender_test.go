package policy

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

const (
	podContainers = "o.spec.template.spec.containers"
	isLatest      = "c.image.endsWith(':latest')"
	noLatest      = "objects.all(o, " + podContainers + ".all(c, !" + isLatest + "))"
)

// rendering returns a release with workloads, each written as "KIND NAME CONTAINER=IMAGE...".
func rendering(workloads ...string) Input {
	in := release()
	in.Objects = in.Objects[:0]
	in.Values["tags"] = []any{":1", ":2"}
	for _, w := range workloads {
		fields := strings.Fields(w)
		var containers []any
		for _, c := range fields[2:] {
			name, image, found := strings.Cut(c, "=")
			container := map[string]any{"name": name}
			if found {
				container["image"] = image
			}
			containers = append(containers, container)
		}
		in.Objects = append(in.Objects, workload(fields[0], fields[1], containers...))
	}
	return in
}

func places(found []Violation) []string {
	var out []string
	for _, v := range found {
		out = append(out, placeIn(v.Cause))
	}
	return out
}

func TestEverySpellingOfARuleFindsTheSameOffenders(t *testing.T) {
	p := written(
		noLatest,
		"objects.filter(o, o.kind == 'Deployment').all(o, "+podContainers+".all(c, !"+isLatest+"))",
		"objects.all(o, o.kind != 'Deployment' || "+podContainers+".all(c, !has(c.image) || !"+isLatest+" || c.name == 'debug'))",
		"objects.all(o, o.kind == 'Deployment' ? "+podContainers+".all(i, c, "+isLatest+" == false) : true)",
		"!objects.exists(o, o.kind == 'Deployment' && "+podContainers+".exists(c, "+isLatest+"))",
		"objects.filter(o, "+podContainers+".exists(c, "+isLatest+")).size() == 0",
		"objects.all(o, "+podContainers+".filter(c, "+isLatest+") == [])",
		"objects.all(o, ("+podContainers+" + o.spec.template.spec.?initContainers.orValue([])).all(c, !"+isLatest+"))",
		"objects.all(o, "+podContainers+".all(c, [':1', ':2'].exists(tag, c.image.endsWith(tag))))",
		"objects.all(o, "+podContainers+".all(c, values.tags.exists(tag, c.image.endsWith(tag))))",
		"!values.https || "+noLatest,
		"variables.images.all(image, !image.endsWith(':latest'))",
		"size(variables.bad) < 1",
	)
	p.Spec.Variables = []v1alpha1.Variable{
		{Name: "images", Expression: "objects.map(o, " + podContainers + ".map(c, c.image)).flatten()"},
		{Name: "bad", Expression: "objects.filter(o, " + podContainers + ".exists(c, " + isLatest + ")).map(o, o.metadata.name)"},
	}
	random := rand.New(rand.NewPCG(27, 1))
	for range 10 {
		var workloads, want []string
		for w := range 1 + random.IntN(4) {
			parts := []string{"Deployment", fmt.Sprint("w", w)}
			for c := range 1 + random.IntN(3) {
				tag := []string{"1", "2", "latest"}[random.IntN(3)]
				if parts = append(parts, fmt.Sprintf("c%d=app:%s", c, tag)); tag == "latest" {
					want = append(want, fmt.Sprintf("objects Deployment w%d spec.template.spec.containers[%d].image", w, c))
				}
			}
			workloads = append(workloads, strings.Join(parts, " "))
		}
		found := judge(t, p, rendering(workloads...), nil)
		for i, rule := range p.Spec.Validations {
			own := slices.DeleteFunc(slices.Clone(found), func(v Violation) bool { return v.Rule != fmt.Sprintf("spec.validations[%d]", i) })
			if diff := cmp.Diff(want, places(own)); diff != "" {
				t.Fatalf("%s (-want +got):\n%s", rule.Expression, diff)
			}
		}
	}
}

func TestOffendersOfJoinsAndConjunctions(t *testing.T) {
	in := rendering("Deployment a", "Deployment b", "Deployment c", "Budget b")
	const join = "objects.exists(p, p.kind == 'Budget' && p.metadata.name == d.metadata.name)"
	for rule, want := range map[string][]string{
		"objects.filter(d, d.kind == 'Deployment').all(d, " + join + ")": {"objects Deployment a", "objects Deployment c"},
		"objects.all(d, d.kind != 'Deployment' || " + join + ")":         {"objects Deployment a", "objects Deployment c"},
		"values.replicas > 1 && values.https && values.web.min > 1":      {"values  replicas", "values  web.min"},
		"['a', 'min', 'b'].all(key, key in values.web)":                  {"values  web.a", "values  web.b"},
		"objects.exists(o, o.kind == 'NetworkPolicy')":                   {"objects"},
	} {
		if diff := cmp.Diff(want, places(judge(t, written(rule), in, nil))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", rule, diff)
		}
	}
}

func TestAnUpdateIsComparedPerOffender(t *testing.T) {
	offenders := func(workloads, chart string) []string {
		in := rendering(strings.Split(workloads, ",")...)
		in.ChartVersion += chart
		var out []string
		for _, v := range judge(t, written(noLatest), in, nil) {
			out = append(out, v.Offender(in).String())
		}
		return out
	}
	const web, api = "Deployment web a=x:latest", "Deployment api a=x:latest"
	for name, c := range map[string]struct {
		before, after, chart string
		existing             []bool
	}{
		"a second object":                {web, web + "," + api, "", []bool{true, false}},
		"a second container":             {web, web + " b=x:latest", "", []bool{true, false}},
		"one of two is fixed":            {web + "," + api, "Deployment web a=x:1," + api, "", []bool{true}},
		"one is traded for another":      {web, "Deployment web a=x:1," + api, "", []bool{false}},
		"a container is inserted":        {web, "Deployment web first=x:1 a=x:latest", "", []bool{true}},
		"another forbidden image":        {web, "Deployment web a=y:latest", "", []bool{false}},
		"the next chart's image":         {web, "Deployment web a=y:latest," + api, "1", []bool{true, false}},
		"a Job gets a new name":          {"Job db-3fa9c1d a=x:latest", "Job db-qwxzk a=x:latest", "", []bool{true}},
		"a second such Job":              {"Job db-1 a=x:latest", "Job db-2 a=x:latest,Job db-3 a=x:latest", "", []bool{true, false}},
		"a failure behind an offender":   {web + ",Deployment api a", "Deployment api a", "", []bool{true}},
		"a second failure of evaluation": {"Deployment web a", "Deployment web a b", "", []bool{true, false}},
	} {
		if got := finding.ExistingOffenders(offenders(c.before, ""), offenders(c.after, c.chart)); !slices.Equal(got, c.existing) {
			t.Errorf("%s: existing = %v, want %v", name, got, c.existing)
		}
	}
}

func TestOffendersPastTheLimitExcuseNoChange(t *testing.T) {
	in := release()
	in.Objects = many(30, 40)
	found := judge(t, written(noLatest), in, nil)
	if len(found) != maxOffenders+1 || !found[maxOffenders].Truncated {
		t.Fatalf("found %d offenders", len(found))
	}
	before := found[maxOffenders].Offender(in).String()
	in.Values["name"] = "other"
	if finding.ExistingOffenders([]string{before}, []string{found[maxOffenders].Offender(in).String()})[0] {
		t.Error("other values count as the same offenders")
	}
}

func TestAPlaceholderDecidesNothing(t *testing.T) {
	in := rendering("Deployment web a=${IMAGE}")
	in.Placeholder = func(text string) bool { return strings.Contains(text, "${") }
	in.Values["tags"] = []any{"${TAG}"}
	found := judge(t, written(noLatest, "'a' in values.tags"), in, nil)
	if len(found) != 2 || found[0].State != Undecided || found[1].State != Undecided {
		t.Errorf("found %+v", found)
	}
}
