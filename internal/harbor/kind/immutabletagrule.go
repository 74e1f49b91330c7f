package kind

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// tagRuleBody is an immutable tag rule.
type tagRuleBody struct {
	selectorsBody

	ID       int64  `json:"id,omitempty"`
	Disabled bool   `json:"disabled"`
	Action   string `json:"action"`
	Template string `json:"template"`

	project, projectName string
}

type tagRules struct {
	part[tagRuleBody]
	fields[tagRuleBody]
}

func immutableTagRule() lifecycle.Registrable {
	return lifecycle.Kind[*v1alpha1.ImmutableTagRule, tagRuleBody]{
		Name: "ImmutableTagRule",
		New:  func() *v1alpha1.ImmutableTagRule { return &v1alpha1.ImmutableTagRule{} },
		List: func() client.ObjectList { return &v1alpha1.ImmutableTagRuleList{} },
		Adapter: func(c *harborclient.Client) lifecycle.Adapter[*v1alpha1.ImmutableTagRule, tagRuleBody] {
			return tagRules{fields: tagRuleFields(), part: part[tagRuleBody]{
				harbor: c, at: "/immutabletagrules",
				project: func(want tagRuleBody) string { return want.project },
				query:   func(tagRuleBody) url.Values { return nil },
				is: func(entry, want tagRuleBody) bool {
					if want.ID != 0 {
						return entry.ID == want.ID
					}
					return entry.same(want.selectorsBody)
				},
				id: func(entry tagRuleBody) string { return strconv.FormatInt(entry.ID, 10) },
			}}
		},
		// A rule has no name. Harbor takes two that choose the same for one.
		Identity: func(o *v1alpha1.ImmutableTagRule) string { return fmt.Sprint(immutableSelectors(o)) },
		// Nor has it a creation time, so a rule with its id and other selectors counts as another rule.
		Fingerprint: func(b tagRuleBody) string {
			return fmt.Sprintf("%.8x", sha256.Sum256(fmt.Append(nil, b.selectorsBody)))
		},
		Protects:    func(live tagRuleBody) bool { return !live.Disabled },
		MustStay:    explainKeptRule,
		BeforeWrite: prepareTagRuleChange,
		Preview: func(ctx context.Context, s *tagRuleScope, id string, want tagRuleBody, _ *lifecycle.Planned) outcome.Outcome {
			return checkTagRuleChange(ctx, s, id, want)
		},
		Publish: publishTagRule,
		Project: func(o *v1alpha1.ImmutableTagRule) string { return o.Spec.ProjectRef.Name },
	}
}

// immutableSelectors are those of a rule, without the extras, which Harbor does not keep here.
func immutableSelectors(o *v1alpha1.ImmutableTagRule) selectorsBody {
	chosen := selectorsOf(o.Spec.TagSelectors, o.Spec.ScopeSelectors)
	for _, list := range [][]selectorBody{chosen.Tags, chosen.Scope[repository]} {
		for i := range list {
			list[i].Extras = ""
		}
	}
	return chosen
}

// Desired returns the rule that the resource asks for.
func (tagRules) Desired(ctx context.Context, refs *lifecycle.References, o *v1alpha1.ImmutableTagRule) (tagRuleBody, outcome.Outcome) {
	project, wait := refs.Project(ctx, "spec.projectRef", o.Spec.ProjectRef, lifecycle.OwnNamespace)
	return tagRuleBody{
		selectorsBody: immutableSelectors(o), Disabled: o.Spec.Disabled, Action: "immutable", Template: "immutable_template",
		project: project.ID, projectName: project.Name,
	}, wait
}

// Find looks for the rule in the list: Harbor shows none by its id.
func (t tagRules) Find(ctx context.Context, id string, want tagRuleBody) (string, tagRuleBody, error) {
	project, own, _ := strings.Cut(id, "/")
	if project != "" && project != want.project {
		return "", tagRuleBody{}, harborclient.Missing(t.path(id))
	}
	want.ID = number(own)
	return t.part.Find(ctx, "", want)
}

// Update changes the rule. The body has to name it again, and a request that turns it on or off changes nothing else.
func (t tagRules) Update(ctx context.Context, id string, live, want tagRuleBody) error {
	want.ID = live.ID
	if live.Disabled != want.Disabled {
		if err := t.put(ctx, id, want); err != nil || live.same(want.selectorsBody) {
			return err
		}
	}
	return t.put(ctx, id, want)
}

func tagRuleFields() fields[tagRuleBody] {
	return fields[tagRuleBody]{
		plain("disabled", func(b *tagRuleBody) *bool { return &b.Disabled }),
		compared("tagSelectors", func(b *tagRuleBody) *[]selectorBody { return &b.Tags }, slices.Equal).
			shownAs(func(b tagRuleBody) string { return describeSelectors(b.Tags) }),
		compared("scopeSelectors", func(b *tagRuleBody) *map[string][]selectorBody { return &b.Scope }, sameScope).
			shownAs(func(b tagRuleBody) string { return describeSelectors(b.Scope[repository]) }),
	}
}
