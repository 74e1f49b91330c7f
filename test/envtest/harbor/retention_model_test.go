package harbor_test

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/bmatcuk/doublestar"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// This file is a plain model of Harbor's retention, which shares no code with the operator's forecast. It knows no
// indexes or signatures. A run deletes an image if an enabled rule covers its repository and no rule retains it.

// The values of the parameter tiesStay.
const (
	tiedImagesStay = true
	tiedImagesGo   = false
)

// deletedBy names the images that a run deletes after a wait. Tags that match the pattern immutable stay. Images that
// tie for a rule's last places either all stay or all go, and a real run lies between the two.
func deletedBy(rules []keepRule, images []image, immutable string, wait time.Duration, tiesStay bool) []string {
	var names []string
	for _, img := range images {
		covered := false
		kept := immutable != "" && img.tags != "" && selects(v1alpha1.Selector{Pattern: immutable}, img.tagNames()...)
		for _, rule := range rules {
			if !rule.Disabled && selects(rule.Scope["repository"][0], img.repository) {
				covered = true
				kept = kept || slices.Contains(rule.retained(images, img.repository, wait, tiesStay), img)
			}
		}
		if covered && !kept {
			names = append(names, img.String())
		}
	}
	return sortedTags(names)
}

// retained returns the images of one repository that the rule keeps.
// A template with "Days" keeps those up to an age, one with "latest" a number of the youngest, and "always" all.
func (r keepRule) retained(images []image, repository string, wait time.Duration, tiesStay bool) []image {
	count := r.Params[r.Template]
	selected := slices.DeleteFunc(slices.Clone(images), func(img image) bool {
		expired := strings.Contains(r.Template, "Days") && r.ageOf(img) > time.Duration(count)*day-wait
		return img.repository != repository || !selects(r.Tags[0], img.tagNames()...) || expired
	})
	if !strings.HasPrefix(r.Template, "latest") {
		return selected
	}

	return slices.DeleteFunc(slices.Clone(selected), func(img image) bool {
		rankedHigher := 0
		for _, other := range selected {
			losesTie := !tiesStay && other != img && r.ageOf(other) == r.ageOf(img)
			if r.ageOf(other) < r.ageOf(img) || losesTie {
				rankedHigher++
			}
		}
		return rankedHigher >= count
	})
}

// ageOf returns the age by which the rule ranks an image. An image that was never pulled ranks last by pull.
func (r keepRule) ageOf(img image) time.Duration {
	pulled := cmp.Or(img.pulledAgo, math.MaxInt64)
	switch {
	case strings.Contains(r.Template, "Pull"):
		return pulled
	case r.Template == "latestActiveK":
		return min(img.pushedAgo, pulled)
	}
	return img.pushedAgo
}

// selects reports whether a selector takes one of the names. No names stand for an untagged image.
func selects(selector v1alpha1.Selector, names ...string) bool {
	excludes := selector.Decoration == "excludes" || selector.Decoration == "repoExcludes"
	if len(names) == 0 {
		// Extras is empty, {"untagged":true} or {"untagged":false}. An excluding selector inverts the last two.
		return selector.Extras == "" || strings.Contains(selector.Extras, "true") != excludes
	}
	return slices.ContainsFunc(names, func(name string) bool {
		matched, err := doublestar.Match(selector.Pattern, name)
		return err == nil && matched != excludes
	})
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

// without returns the names that others do not have.
func without(names, others []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(others, name) })
}
