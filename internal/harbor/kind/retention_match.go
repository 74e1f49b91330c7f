package kind

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
)

// artifact is an image, a chart or the like, as Harbor lists it.
type artifact struct {
	activity

	Digest string        `json:"digest"`
	Tags   []artifactTag `json:"tags"`
	// References are the children of an index.
	References []artifactReference `json:"references"`
	// Accessories are listed only on request.
	Accessories []accessory `json:"accessories"`
}

type artifactReference struct {
	Child string `json:"child_digest"`
	// Platform is set for an image. A child without one may be an index.
	Platform *struct{} `json:"platform"`
}

// accessory is a signature, an SBOM or the like. Harbor deletes it with its artifact.
type accessory struct {
	Type   string `json:"type"`
	Digest string `json:"digest"`
}

type artifactTag struct {
	activity

	Name string `json:"name"`
}

type activity struct {
	Pushed time.Time `json:"push_time"`
	Pulled time.Time `json:"pull_time"`
}

func (a artifact) tagNames() []string {
	names := make([]string, 0, len(a.Tags))
	for _, tag := range a.Tags {
		names = append(names, tag.Name)
	}
	return names
}

// lastUse is the time by which a template ranks an artifact, in seconds.
func (a artifact) lastUse(template string) int64 {
	pushed := a.Pushed.Unix()
	pulled := a.Pulled.Unix()
	for _, tag := range a.Tags {
		pushed, pulled = max(pushed, tag.Pushed.Unix()), max(pulled, tag.Pulled.Unix())
	}
	switch template {
	case "latestPulledN", "nDaysSinceLastPull":
		return pulled
	case "latestActiveK":
		return max(pushed, pulled)
	}
	return pushed
}

// matcher evaluates the selectors of rules.
type matcher struct{ rules.Matcher }

func newMatcher(ctx context.Context) *matcher {
	return &matcher{rules.Matcher{Stop: func(float64) error {
		if err := ctx.Err(); err != nil {
			return fmt.Errorf("match the patterns: %w", err)
		}
		return nil
	}}}
}

// covers reports whether a rule applies to a repository, which is named without its project.
func (m *matcher) covers(rule retentionRuleBody, name string) bool {
	return !rule.Disabled && !slices.ContainsFunc(rule.Scope[repository], func(s selectorBody) bool {
		return !m.PassesName(v1alpha1.Selector(s), name)
	})
}

// selects reports whether an artifact with these tags passes every tag selector of a rule.
func (m *matcher) selects(rule retentionRuleBody, tags []string) bool {
	return !slices.ContainsFunc(rule.Tags, func(s selectorBody) bool {
		return !m.PassesTags(v1alpha1.Selector(s), tags)
	})
}

// protects reports whether an immutable tag rule keeps a retention run from deleting an artifact.
// Harbor reads the first selector of each list.
func (m *matcher) protects(rule tagRuleBody, name string, tags []string) bool {
	if rule.Disabled || len(rule.Tags) == 0 || len(rule.Scope[repository]) == 0 {
		return false
	}
	ofTags := v1alpha1.Selector(rule.Tags[0])
	ofTags.Extras = `{"untagged":false}`
	return m.PassesName(v1alpha1.Selector(rule.Scope[repository][0]), name) && m.PassesTags(ofTags, tags)
}

// provenBy reports whether a selected artifact shows that the patterns of a rule match. By default
// Harbor selects an artifact without tags whatever the pattern is, so such an artifact says nothing
// about a pattern that asks for certain tags.
func (r retentionRuleBody) provenBy(selected artifact) bool {
	return len(selected.Tags) > 0 || !slices.ContainsFunc(r.Tags, func(s selectorBody) bool {
		return s.Decoration != "excludes" && strings.Trim(s.Pattern, "*") != ""
	})
}

// narrows reports whether a rule is enabled and can miss every artifact of a project.
func (r retentionRuleBody) narrows() bool {
	return !r.Disabled && !r.selectorsBody.same(selectorsOf(nil, nil))
}

// number is the count or the days of a rule, as Harbor reads them.
func (r retentionRuleBody) number() int64 {
	if n, isNumber := r.Params[r.Template].(float64); isNumber && n >= 0 {
		return int64(min(n, 1<<53))
	}
	if strings.HasPrefix(r.Template, "nDays") {
		return 30
	}
	return 10
}

// counts reports whether a rule retains the newest artifacts up to a number.
func (r retentionRuleBody) counts() bool { return strings.HasPrefix(r.Template, "latest") }

// retains reports whether a rule that does not count retains an artifact that it selects.
func (r retentionRuleBody) retains(a artifact, now time.Time) bool {
	return !strings.Contains(r.Template, "Days") ||
		a.lastUse(r.Template) >= now.Add(-24*time.Hour*time.Duration(r.number())).Unix()
}

// includes reports whether a rule that counts retains whatever another one does in a repository
// that both cover. Harbor sorts the same artifacts in the same way for both, so that holds among
// ties too.
func (r retentionRuleBody) includes(other retentionRuleBody) bool {
	return r.Template == other.Template && r.number() >= other.number() && slices.Equal(r.Tags, other.Tags)
}

// keepsAll reports whether the rules alone prove that next deletes nothing that earlier keeps. False proves nothing.
func keepsAll(earlier, next []retentionRuleBody) bool {
	everywhere := selectorsOf(nil, nil)
	for _, rule := range next {
		// A rule exposes the repositories that it covers, unless it retains everything in them.
		harmless := rule.Disabled || (rule.Template == "always" && slices.Equal(rule.Tags, everywhere.Tags))
		if !harmless && !slices.ContainsFunc(earlier, func(old retentionRuleBody) bool {
			return !old.Disabled && (sameScope(old.Scope, rule.Scope) || sameScope(old.Scope, everywhere.Scope))
		}) {
			return false
		}
	}

	return !slices.ContainsFunc(earlier, func(old retentionRuleBody) bool {
		return !old.Disabled && !slices.ContainsFunc(next, func(rule retentionRuleBody) bool {
			return !rule.Disabled && rule.selectorsBody.same(old.selectorsBody) &&
				(rule.Template == "always" || (rule.Template == old.Template && rule.number() >= old.number()))
		})
	})
}
