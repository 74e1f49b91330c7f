package importer

import (
	"context"
	"fmt"
	"slices"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// incompleteRuleReason explains why a rule that the reconciler would complete with defaults is not imported.
const incompleteRuleReason = "a selector or action is missing or of the wrong kind, " +
	"and adoption would change what the rule does; save it again in Harbor"

// selectors choose the tags and repositories to which a retention rule or an immutable tag rule applies.
type selectors struct {
	Tags  []v1alpha1.Selector            `json:"tag_selectors"`
	Scope map[string][]v1alpha1.Selector `json:"scope_selectors"`
}

// isComplete reports whether the reconciler would send the selectors back to Harbor unchanged.
// The reconciler fills in defaults for anything that is missing, which could change the tags that the rule protects.
func (s selectors) isComplete() bool {
	return isCompleteList(s.Tags, "matches", "excludes") &&
		isCompleteList(s.Scope["repository"], "repoMatches", "repoExcludes")
}

// isCompleteList reports whether a list has selectors, each with a kind, a pattern and one of the given decorations.
func isCompleteList(list []v1alpha1.Selector, decorations ...string) bool {
	for _, selector := range list {
		if selector.Kind == "" || selector.Pattern == "" || !slices.Contains(decorations, selector.Decoration) {
			return false
		}
	}
	return len(list) > 0
}

// immutableRule is an immutable tag rule as Harbor's API returns it.
type immutableRule struct {
	selectors

	ID       int64 `json:"id"`
	Disabled bool  `json:"disabled"`
}

// harborName derives a name from the ID, because these rules have no name in Harbor.
func (r immutableRule) harborName() string { return fmt.Sprintf("rule-%d", r.ID) }

// addImmutableRule generates an ImmutableTagRule, unless adopting the rule would change it.
func (b *builder) addImmutableRule(ctx context.Context, project *v1alpha1.ResourceReference, rule immutableRule) {
	id := b.reserveNameInProject("ImmutableTagRule", project, rule.harborName())
	if !rule.isComplete() {
		b.omit(id, incompleteRuleReason)
		return
	}

	b.addResource(ctx, id, &v1alpha1.ImmutableTagRuleSpec{
		OwnedSpec:      b.adoptionSpec(),
		ProjectRef:     *project,
		Disabled:       rule.Disabled,
		TagSelectors:   rule.Tags,
		ScopeSelectors: rule.Scope,
	})
}

// retention is the retention policy of a project, as Harbor's API returns it.
type retention struct {
	Rules   []retentionRule  `json:"rules"`
	Trigger retentionTrigger `json:"trigger"`
}

type retentionRule struct {
	selectors

	Disabled bool                            `json:"disabled"`
	Action   string                          `json:"action"`
	Template string                          `json:"template"`
	Params   map[string]apiextensionsv1.JSON `json:"params"`
}

type retentionTrigger struct {
	Kind     string `json:"kind"`
	Settings struct {
		// Cron is nil if the key is missing, and empty if the policy runs only on request.
		Cron *string `json:"cron"`
		// Saved is set by the operator while a dry run has temporarily replaced the policy's rules.
		Saved string `json:"portcullis_saved"`
	} `json:"settings"`
}

func (t retentionTrigger) hasCron() bool {
	return t.Settings.Cron != nil && *t.Settings.Cron != ""
}

// isConsistent reports whether the kind of the trigger agrees with its cron setting.
func (t retentionTrigger) isConsistent() bool {
	if t.Kind == "Schedule" {
		return t.Settings.Cron != nil
	}
	return !t.hasCron()
}

// addRetention generates a RetentionPolicy, unless adopting the policy would change its rules or its schedule.
func (b *builder) addRetention(ctx context.Context, project *v1alpha1.ResourceReference, policy retention) {
	if len(policy.Rules) == 0 {
		return // The project has no policy, or its last rule was removed.
	}

	id := b.reserveName("RetentionPolicy", project.Name)
	trigger := policy.Trigger
	if trigger.Settings.Saved != "" {
		b.omit(id, "it has the trial rules of a dry run; import again when the operator has put the earlier ones back")
		return
	}

	spec := v1alpha1.RetentionPolicySpec{
		SettingsSpec:   b.adoptionSpec().SettingsSpec,
		CreationPolicy: v1alpha1.CreationAdopt,
		ProjectRef:     *project,
	}

	for _, rule := range policy.Rules {
		if !rule.isComplete() || rule.Action != "retain" {
			// Omit the whole policy, because without this rule it could delete more.
			b.omit(id, incompleteRuleReason)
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

	if !trigger.isConsistent() {
		b.omit(id, "the kind and the cron of its trigger disagree, and adoption would change when it runs")
		return
	}
	if trigger.hasCron() {
		spec.Trigger = &v1alpha1.RetentionTrigger{
			Kind:     trigger.Kind,
			Settings: v1alpha1.RetentionSettings{Cron: *trigger.Settings.Cron},
		}
	}

	b.addResource(ctx, id, &spec)
}
