package kind

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// onSchedule is the kind of a trigger with a cron.
const onSchedule = "Schedule"

// retentionBody is a retention policy.
type retentionBody struct {
	ID        int64                `json:"id,omitempty"`
	Algorithm string               `json:"algorithm"`
	Rules     []retentionRuleBody  `json:"rules"`
	Trigger   retentionTriggerBody `json:"trigger"`
	Scope     retentionScopeBody   `json:"scope"`

	project, projectName string
	// projectCreated tells the project from one with the same name on another Harbor.
	projectCreated string
	// owner is the marker that a written policy gets.
	owner  string
	dryRun bool
	// previewOnly says that the resource has made nothing but dry runs on a policy that existed before it.
	previewOnly bool
	// resumesPaused says that the resource may bring back a schedule that a deletion limit has removed.
	resumesPaused bool
	// proxyCache says that the project mirrors another registry.
	proxyCache bool
	// exposure, if set, makes a forecast assume a change of an immutable tag rule.
	exposure *exposure
	// interrupted says that Harbor still has the trial rules of a dry run in place of these.
	interrupted bool
	// recorded are the ids of the policies that the resource manages or has managed.
	recorded []string
}

type retentionScopeBody struct {
	Level string `json:"level"`
	Ref   int64  `json:"ref"`
}

type retentionRuleBody struct {
	selectorsBody

	Priority int            `json:"priority"`
	Disabled bool           `json:"disabled"`
	Action   string         `json:"action"`
	Template string         `json:"template"`
	Params   map[string]any `json:"params"`
}

type retentionTriggerBody struct {
	Kind     string                `json:"kind"`
	Settings retentionSettingsBody `json:"settings"`
}

type retentionSettingsBody struct {
	Cron *string `json:"cron,omitempty"`
	// Saved is a savedPolicy, while a dry run has replaced it.
	Saved string `json:"portcullis_saved,omitempty"`
	// Paused is an adopted schedule, while the deletion limit has removed it.
	Paused string `json:"portcullis_paused,omitempty"`
	// Stopped is the schedule that was removed when a resource was deleted. It is only reported, and never resumed.
	Stopped string `json:"portcullis_stopped,omitempty"`
	// Owner marks a policy that a resource wrote. Harbor stores unknown settings, and its web page sends them back.
	Owner string `json:"portcullis_owner,omitempty"`
	// Revision counts the updates by resources, so that an acceptance does not fit the same change a second time.
	Revision int64 `json:"portcullis_revision,omitempty"`
}

// fingerprint tells a policy from one that got its id in the same project: a policy has neither name nor creation time.
func (b retentionBody) fingerprint() string {
	switch {
	case b.ID == 0 && b.dryRun:
		return "" // A dry run leaves the marker as it is.
	case b.ID == 0:
		return b.owner
	case b.Trigger.Settings.Owner != "":
		return fmt.Sprintf("%.64s", b.Trigger.Settings.Owner)
	}
	return byRules + digestOf(b.Rules)
}

// unmarked is the fingerprint that earlier versions recorded for every policy without a marker.
const unmarked = "unmarked"

// byRules begins the fingerprint of a policy without a marker.
const byRules = "rules-"

// isMarker reports whether a recorded fingerprint is a marker.
func isMarker(fingerprint string) bool {
	return fingerprint != "" && fingerprint != unmarked && !strings.HasPrefix(fingerprint, byRules)
}

func sameRules(a, b []retentionRuleBody) bool { return slices.EqualFunc(a, b, retentionRuleBody.same) }

// digestOf identifies rules by what they do.
func digestOf(rules []retentionRuleBody) string {
	sum := sha256.New()
	for _, r := range rules {
		_, _ = fmt.Fprintf(sum, "%t %q %v %q %q\n", r.Disabled, r.Template, r.Params, r.Tags, r.Scope)
	}
	return fmt.Sprintf("sha-%x", sum.Sum(nil)[:6])
}

// scheduled is a trigger with a cron. An empty one is sent as well: Harbor accepts a schedule without the key, and ends its process when the
// project of such a policy is deleted.
func scheduled(cron string) retentionTriggerBody {
	return retentionTriggerBody{Kind: onSchedule, Settings: retentionSettingsBody{Cron: &cron}}
}

// broken reports whether the trigger is such a schedule.
func (t retentionTriggerBody) broken() bool { return t.Kind == onSchedule && t.Settings.Cron == nil }

func (t retentionTriggerBody) cron() string {
	if t.Kind != onSchedule || t.Settings.Cron == nil {
		return ""
	}
	return *t.Settings.Cron
}

// retentionRules returns the rules of a policy as Harbor takes them.
func retentionRules(given []v1alpha1.RetentionRule) ([]retentionRuleBody, outcome.Outcome) {
	rules := make([]retentionRuleBody, 0, len(given))
	for i, rule := range given {
		body := retentionRuleBody{
			selectorsBody: selectorsOf(rule.TagSelectors, rule.ScopeSelectors),
			Priority:      i + 1, Disabled: rule.Disabled, Action: "retain", Template: rule.Template, Params: map[string]any{},
		}
		for key, value := range rule.Params {
			if key != rule.Template {
				return nil, outcome.Refuse{Reason: v1alpha1.ReasonInvalidSpec, Message: fmt.Sprintf(
					"spec.rules[%d].params: unknown key %q; the number of this template has the key %s", i, key, rule.Template)}
			}
			body.Params[key] = flat(value)
		}
		rules = append(rules, body)
	}
	return rules, outcome.Continue{}
}

// flat returns a parameter, which may be written as {"value": 10} as well.
func flat(value apiextensionsv1.JSON) any {
	var out any
	if json.Unmarshal(value.Raw, &out) != nil {
		return nil
	}
	if nested, ok := out.(map[string]any); ok {
		return nested["value"]
	}
	return out
}

func (r retentionRuleBody) same(other retentionRuleBody) bool {
	return r.Disabled == other.Disabled && r.Template == other.Template && r.selectsSameAs(other.selectorsBody) &&
		(len(r.Params)+len(other.Params) == 0 || reflect.DeepEqual(r.Params, other.Params))
}
