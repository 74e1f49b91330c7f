package importer

import (
	"context"
	"fmt"
	"slices"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

const incompleteRule = "a selector or action is missing or of the wrong kind, and adoption would change what the rule does; save it again in Harbor"

// selectors are what a retention or immutability rule applies to.
type selectors struct {
	Tags  []v1alpha1.Selector            `json:"tag_selectors"`
	Scope map[string][]v1alpha1.Selector `json:"scope_selectors"`
}

// complete reports whether the reconciler would send the selectors back unchanged. It fills in whatever is absent.
func (s selectors) complete() bool {
	valid := func(list []v1alpha1.Selector, decorations ...string) bool {
		return len(list) > 0 && !slices.ContainsFunc(list, func(s v1alpha1.Selector) bool {
			return s.Kind == "" || s.Pattern == "" || !slices.Contains(decorations, s.Decoration)
		})
	}
	return valid(s.Tags, "matches", "excludes") && valid(s.Scope["repository"], "repoMatches", "repoExcludes")
}

type immutableRule struct {
	selectors

	ID       int64 `json:"id"`
	Disabled bool  `json:"disabled"`
}

func (r immutableRule) harborName() string { return fmt.Sprintf("rule-%d", r.ID) }

func (b *builder) addImmutableRule(ctx context.Context, project *v1alpha1.ResourceReference, rule immutableRule) {
	id := b.identify("ImmutableTagRule", project, rule.harborName())
	if !rule.complete() {
		b.omit(id, incompleteRule)
		return
	}
	b.add(ctx, id, &v1alpha1.ImmutableTagRuleSpec{
		OwnedSpec:      b.adopting(),
		ProjectRef:     *project,
		Disabled:       rule.Disabled,
		TagSelectors:   rule.Tags,
		ScopeSelectors: rule.Scope,
	})
}

type retention struct {
	Rules []struct {
		selectors

		Disabled bool                            `json:"disabled"`
		Action   string                          `json:"action"`
		Template string                          `json:"template"`
		Params   map[string]apiextensionsv1.JSON `json:"params"`
	} `json:"rules"`
	Trigger struct {
		Kind     string `json:"kind"`
		Settings struct {
			Cron  *string `json:"cron"`
			Saved string  `json:"portcullis_saved"`
		} `json:"settings"`
	} `json:"trigger"`
}

func (b *builder) addRetention(ctx context.Context, project *v1alpha1.ResourceReference, policy retention) {
	if len(policy.Rules) == 0 {
		return // Removing the last rule leaves a policy that does nothing.
	}

	id := b.identify("RetentionPolicy", nil, project.Name)
	if policy.Trigger.Settings.Saved != "" {
		b.omit(id, "it has the trial rules of a dry run; import again when the operator has put the earlier ones back")
		return
	}

	spec := v1alpha1.RetentionPolicySpec{
		SettingsSpec:   b.adopting().SettingsSpec,
		CreationPolicy: v1alpha1.CreationAdopt,
		ProjectRef:     *project,
	}
	for _, rule := range policy.Rules {
		if !rule.complete() || rule.Action != "retain" {
			b.omit(id, incompleteRule)
			return
		}
		spec.Rules = append(spec.Rules, v1alpha1.RetentionRule{
			Disabled:       rule.Disabled,
			Template:       rule.Template,
			Params:         rule.Params,
			TagSelectors:   rule.Tags,
			ScopeSelectors: rule.Scope,
		})
	}

	cron := policy.Trigger.Settings.Cron
	scheduled := policy.Trigger.Kind == "Schedule"
	if cron != nil && *cron != "" {
		spec.Trigger = &v1alpha1.RetentionTrigger{
			Kind:     policy.Trigger.Kind,
			Settings: v1alpha1.RetentionSettings{Cron: *cron},
		}
	}
	if (scheduled && cron == nil) || (!scheduled && spec.Trigger != nil) {
		b.omit(id, "the kind and the cron of its trigger disagree, and adoption would change when it runs")
		return
	}

	b.add(ctx, id, &spec)
}
