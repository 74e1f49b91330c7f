package harbor_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/bmatcuk/doublestar"
	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// keepRule is a retention rule as Harbor stores it.
type keepRule struct {
	Disabled bool                           `json:"disabled"`
	Action   string                         `json:"action"`
	Template string                         `json:"template"`
	Params   map[string]int                 `json:"params"`
	Tags     []v1alpha1.Selector            `json:"tag_selectors"`
	Scope    map[string][]v1alpha1.Selector `json:"scope_selectors"`
}

// keep returns a rule. A pattern that begins with "!" excludes.
func keep(template string, n int, tags, repositories string) keepRule {
	selector := func(pattern, matches, excludes string) []v1alpha1.Selector {
		if rest, negated := strings.CutPrefix(pattern, "!"); negated {
			pattern, matches = rest, excludes
		}
		return []v1alpha1.Selector{{Kind: "doublestar", Decoration: matches, Pattern: pattern}}
	}
	r := keepRule{
		Action: "retain", Template: template, Params: map[string]int{}, Tags: selector(tags, "matches", "excludes"),
		Scope: map[string][]v1alpha1.Selector{"repository": selector(repositories, "repoMatches", "repoExcludes")},
	}
	if template != "always" {
		r.Params[template] = n
	}
	return r
}

func asJSON(value any) string {
	text, err := json.Marshal(value)
	Expect(err).NotTo(HaveOccurred())
	return string(text)
}

// retentionSpec returns the fields rules and trigger of a spec.
func retentionSpec(cron string, rules ...keepRule) string {
	trigger := "null"
	if cron != "" {
		trigger = `{"settings":{"cron":"` + cron + `"}}`
	}
	return `"trigger":` + trigger + `,"rules":` + strings.NewReplacer("tag_selectors", "tagSelectors", "scope_selectors", "scopeSelectors").Replace(asJSON(rules))
}

// storedRetention returns the rules and the schedule in Harbor.
func (s *stage) storedRetention() (rules []keepRule, cron string) {
	GinkgoHelper()
	var policies []struct {
		Rules   []keepRule
		Trigger v1alpha1.RetentionTrigger
	}
	if Expect(json.Unmarshal([]byte(asJSON(s.harbor.Objects("retentions"))), &policies)).To(Succeed()); len(policies) == 0 {
		return nil, ""
	}
	for i, r := range policies[0].Rules {
		if r.Params == nil {
			policies[0].Rules[i].Params = map[string]int{}
		}
	}
	return policies[0].Rules, policies[0].Trigger.Settings.Cron
}

func (i image) String() string {
	if i.tags == "" {
		return i.repository + "@" + digestOf(i.manifest())
	}
	return i.repository + ":" + i.tags
}

// sortedTags returns the names of artifacts with their tags in order. Harbor lists tags by the time of their push.
func sortedTags(names []string) []string {
	out := []string{}
	for _, name := range names {
		if repository, tags, _ := strings.Cut(name, ":"); !strings.Contains(name, "@") {
			name = repository + ":" + strings.Join(slices.Sorted(strings.SplitSeq(tags, ",")), ",")
		}
		out = append(out, name)
	}
	slices.Sort(out)
	return out
}

func passes(s v1alpha1.Selector, names ...string) bool {
	excludes := strings.HasSuffix(s.Decoration, "xcludes")
	if len(names) == 0 {
		return s.Extras == "" || strings.Contains(s.Extras, "true") != excludes
	}
	return slices.ContainsFunc(names, func(name string) bool {
		matched, err := doublestar.Match(s.Pattern, name)
		return err == nil && matched != excludes
	})
}

// deletedBy is a run of Harbor after a wait, written plainly, for images without indexes and signatures. Those that tie for the last places
// of a rule either all stay or all go. On a real Harbor, judge expects a dry run to lie between the two.
func deletedBy(rules []keepRule, images []image, immutable string, wait time.Duration, tiesStay bool) []string {
	var names []string
	for _, i := range images {
		covered, kept := false, immutable != "" && i.tags != "" && passes(v1alpha1.Selector{Pattern: immutable}, i.tagNames()...)
		for _, r := range rules {
			if !r.Disabled && passes(r.Scope["repository"][0], i.repository) {
				covered, kept = true, kept || slices.Contains(r.retained(images, i.repository, wait, tiesStay), i)
			}
		}
		if covered && !kept {
			names = append(names, i.String())
		}
	}
	return sortedTags(names)
}

func (r keepRule) retained(images []image, repository string, wait time.Duration, tiesStay bool) []image {
	age := func(i image) time.Duration {
		pulled := cmp.Or(i.pulled, math.MaxInt64)
		switch {
		case strings.Contains(r.Template, "Pull"):
			return pulled
		case r.Template == "latestActiveK":
			return min(i.pushed, pulled)
		}
		return i.pushed
	}
	n := r.Params[r.Template]
	selected := slices.DeleteFunc(slices.Clone(images), func(i image) bool {
		return i.repository != repository || !passes(r.Tags[0], i.tagNames()...) || strings.Contains(r.Template, "Days") && age(i) > time.Duration(n)*24*time.Hour-wait
	})
	if !strings.HasPrefix(r.Template, "latest") {
		return selected
	}
	return slices.DeleteFunc(slices.Clone(selected), func(i image) bool {
		ahead := 0
		for _, other := range selected {
			if age(other) < age(i) || !tiesStay && other != i && age(other) == age(i) {
				ahead++
			}
		}
		return ahead >= n
	})
}

// judge expects a real Harbor's dry run of each policy to delete what deleted says. The project must have no policy, and has none afterwards.
func (s *stage) judge(ctx context.Context, project *v1alpha1.Project, policies [][]keepRule, deleted func(rules []keepRule, tiesStay bool) []string) {
	GinkgoHelper()
	if os.Getenv("HARBOR_URL") == "" {
		return
	}
	for _, rules := range policies {
		_, err := s.asAdmin().Post(ctx, "/retentions", fakeharbor.Object{
			"algorithm": "or", "scope": fakeharbor.Object{"level": "project", "ref": project.Status.HarborProjectID}, "rules": rules,
			"trigger": fakeharbor.Object{"kind": "Schedule", "settings": fakeharbor.Object{"cron": ""}},
		}, nil)
		Expect(err).NotTo(HaveOccurred())
		named := s.dryRun(ctx)
		Expect(named).To(ContainElements(deleted(rules, true)), asJSON(rules))
		Expect(deleted(rules, false)).To(ContainElements(named), asJSON(rules))
		s.harbor.Remove("retentions")

		// Before 2.14, the id of the deleted policy would block the next one.
		staleID := fmt.Sprintf("/projects/%d/metadatas/retention_id", project.Status.HarborProjectID)
		Expect(s.asAdmin().Delete(ctx, staleID)).To(Succeed())
	}
}

// dryRun returns what a real Harbor would delete with the stored policy.
func (s *stage) dryRun(ctx context.Context) []string {
	GinkgoHelper()
	type entry struct {
		ID                 int64
		Status, Repository string
	}
	at := fmt.Sprintf("/retentions/%v/executions", s.harbor.Objects("retentions")[0]["id"])
	run, err := s.asAdmin().Post(ctx, at, fakeharbor.Object{"dry_run": true}, nil)
	Expect(err).NotTo(HaveOccurred())
	Eventually(func() ([]entry, error) { return harborclient.List[entry](ctx, s.asAdmin(), at, nil) }, 3*time.Minute, time.Second).
		Should(HaveEach(HaveField("Status", "Success")))
	tasks, err := harborclient.List[entry](ctx, s.asAdmin(), at+"/"+run+"/tasks", nil)
	Expect(err).NotTo(HaveOccurred())
	var names []string
	for _, task := range tasks {
		log, err := s.asAdmin().GetText(ctx, fmt.Sprintf("%s/%s/tasks/%d", at, run, task.ID))
		Expect(err).NotTo(HaveOccurred())
		for line := range strings.Lines(log) {
			if cells := strings.Split(strings.ReplaceAll(line, " ", ""), "|"); slices.Contains(cells, "DEL") && cells[2] == "" {
				names = append(names, task.Repository+"@"+cells[1])
			} else if slices.Contains(cells, "DEL") {
				names = append(names, task.Repository+":"+cells[2])
			}
		}
	}
	return sortedTags(names)
}
