package fakeharbor

import (
	"encoding/json"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/bmatcuk/doublestar"
)

// runRetention deletes what a run of a policy deletes in Harbor. The suite test/envtest/harbor compares it with real
// runs.
func (h *Harbor) runRetention(policy Object) {
	project := h.objects["projects"][whole(policy, "project")]
	done := map[string]bool{}
	for _, artifact := range h.sorted("artifacts") {
		repository := text(artifact, "repository")
		shortName, inProject := strings.CutPrefix(repository, text(project, "name")+"/")
		if inProject && !done[repository] {
			done[repository] = true
			h.pruneRepository(policy, repository, shortName)
		}
	}
}

// pruneRepository deletes the artifacts that no rule retains. A repository that no rule covers keeps all of them.
func (h *Harbor) pruneRepository(policy Object, repository, shortName string) {
	rules := slices.DeleteFunc(entriesOf(policy, "rules"), func(rule Object) bool {
		return rule["disabled"] == true || !inScope(rule, shortName)
	})
	if len(rules) == 0 {
		return
	}

	artifacts := h.listed(repository)
	retained := map[any]bool{}
	for _, rule := range rules {
		for _, kept := range h.retainedBy(rule, slices.Clone(artifacts)) {
			retained[kept["digest"]] = true
		}
	}

	immutable := func(tags []string) bool { return h.isImmutable(whole(policy, "project"), shortName, tags) }
	for _, artifact := range artifacts {
		if retained[artifact["digest"]] || immutable(texts(artifact, "tags", "name")) {
			continue
		}
		gone := map[int64]bool{}
		if h.collect(artifact, gone, immutable) {
			for id := range gone {
				delete(h.objects["artifacts"], id)
			}
		}
	}
}

// collect adds an artifact and its parts to what is deleted in one transaction, and reports whether Harbor allows that.
func (h *Harbor) collect(o Object, gone map[int64]bool, immutable func(tags []string) bool) bool {
	if tags := texts(o, "tags", "name"); h.hasParent(o, gone) || len(tags) > 0 && immutable(tags) {
		return false
	}

	gone[whole(o, "id")] = true
	for _, digest := range texts(o, "accessories", "digest") {
		accessory := h.artifact(text(o, "repository"), digest)
		if accessory != nil && !h.collect(accessory, gone, immutable) {
			return false
		}
	}

	for _, digest := range texts(o, "references", "child_digest") {
		child := h.artifact(text(o, "repository"), digest)
		orphaned := child != nil && len(texts(child, "tags", "name")) == 0 && !h.hasParent(child, gone)
		if orphaned && !h.collect(child, gone, immutable) {
			return false
		}
	}
	return true
}

// hasParent reports whether an index that is not being deleted refers to an artifact.
func (h *Harbor) hasParent(child Object, gone map[int64]bool) bool {
	for id, o := range h.objects["artifacts"] {
		remains := !gone[id] && o["repository"] == child["repository"]
		if remains && slices.Contains(texts(o, "references", "child_digest"), text(child, "digest")) {
			return true
		}
	}
	return false
}

// retainedBy returns the artifacts that a rule keeps: all that it selects, the latest n, or those of the last n days.
func (h *Harbor) retainedBy(rule Object, artifacts []Object) []Object {
	for _, selector := range entriesOf(rule, "tag_selectors") {
		artifacts = slices.DeleteFunc(artifacts, func(o Object) bool {
			return !passes(selector, texts(o, "tags", "name"), text(selector, "extras"))
		})
	}

	template := text(rule, "template")
	params, _ := rule["params"].(Object)
	n := whole(params, template)
	used := func(o Object) int64 {
		switch template {
		case "latestPulledN", "nDaysSinceLastPull":
			return latest(o, "pull_time")
		case "latestActiveK":
			return max(latest(o, "pull_time"), latest(o, "push_time"))
		}
		return latest(o, "push_time")
	}

	switch {
	case template == "always":
		return artifacts
	case strings.HasPrefix(template, "latest"):
		// Harbor sorts with this function, which is not stable.
		sort.Slice(artifacts, func(i, j int) bool { return used(artifacts[i]) > used(artifacts[j]) })
		return artifacts[:min(int(n), len(artifacts))]
	}

	const secondsPerDay = 24 * 60 * 60
	oldest := h.now().Unix() - n*secondsPerDay
	return slices.DeleteFunc(artifacts, func(o Object) bool { return used(o) < oldest })
}

// latest is the last time in a field of an artifact or of its tags, in seconds.
func latest(o Object, field string) int64 {
	seconds := time.Time{}.Unix()
	for _, written := range append(texts(o, "tags", field), text(o, field)) {
		if at, err := time.Parse(time.RFC3339, written); err == nil {
			seconds = max(seconds, at.Unix())
		}
	}
	return seconds
}

// inScope reports whether a repository passes all repository selectors of a rule.
func inScope(rule Object, repository string) bool {
	scope, _ := rule["scope_selectors"].(Object)
	return !slices.ContainsFunc(entriesOf(scope, "repository"), func(selector Object) bool {
		return !passes(selector, []string{repository}, "")
	})
}

// passes reports whether a selector chooses something with these names. Without a name, the extras decide.
func passes(selector Object, names []string, extras string) bool {
	excludes := isExclusion(selector)
	if len(names) == 0 {
		var given struct{ Untagged bool }
		return json.Unmarshal([]byte(extras), &given) != nil || given.Untagged != excludes
	}
	return slices.ContainsFunc(names, func(name string) bool {
		matched, err := doublestar.Match(text(selector, "pattern"), name)
		return err == nil && matched != excludes
	})
}

// isExclusion reports whether a selector has the decoration "excludes" or "repoExcludes".
func isExclusion(selector Object) bool {
	return strings.HasSuffix(text(selector, "decoration"), "xcludes")
}
