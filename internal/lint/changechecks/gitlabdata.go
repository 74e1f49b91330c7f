package changechecks

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/removal"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// detachedData finds the changes that separate a GitLab from its data, where Flux or Argo CD installs it. The review of an updated
// GitLabCore does so itself.
func detachedData(_ context.Context, c *compare.Comparison) []Finding {
	out := renamedGitLabs(c)
	for _, r := range c.Head.Releases {
		u := c.Upgrades[r]
		if u == nil || !installsGitLab(u.Before) || !installsGitLab(u.After) {
			continue
		}
		before, after := boundPlaces(u.Before), boundPlaces(u.After)
		changes := binding.Compare(before, after)
		faults := binding.Faults(changes, binding.Context{
			Before: u.Before.Effective, After: u.After.Effective, Hidden: hasSecretValues(u.Before) || hasSecretValues(u.After),
			Accepted: r.GitOps.Resource.GetAnnotations()[binding.AnnotationAccept], Field: r.GitOps.Fields.Spec, AcceptedBy: acceptedBy(r),
		})
		faults = append(faults, removedServers(u, changes)...)
		unless := doubtOfPlaces(u, changes)
		finding.Soften(faults, finding.Unless(unless), func(finding.Fault) bool { return unless != "" })
		for _, f := range append(faults, binding.NotRead(before, after, r.GitOps.Fields.Spec)...) {
			out = append(out, Finding{Fault: f, Entry: r.Entry}) // Hidden takes the place of masks, which could hit the text that accepts a change.
		}
	}
	return out
}

// removedServers finds the servers that an upgrade of a release removes while GitLab needs them.
func removedServers(u *compare.Upgrade, changes []binding.Change) []finding.Fault {
	if u.Before.Key != u.After.Key {
		return nil // Another release, whose servers have other names.
	}
	servers := removal.Servers(u.Before.Rendered.Objects, u.After.Rendered.Objects)
	removals := binding.StillUsed(servers, u.After.Rendered.Objects, u.After.Key.Namespace)
	major := func(r *compare.ReleaseNode) string {
		version, _ := gitLabChart(r)
		number, _, _ := strings.Cut(cmp.Or(version, r.ChartVersions()["gitlab"]), ".")
		return number
	}
	if major(u.Before) != major(u.After) {
		removals = append(removals, binding.LeftTooLate(servers, changes)...)
	}
	var out []finding.Fault
	for _, r := range removals {
		if r.Accepted(u.After.GitOps.Resource.GetAnnotations()[binding.AnnotationAccept]) {
			continue
		}
		origin := values.Origin{Field: u.After.GitOps.Fields.Spec}
		if cause := r.Cause(u.After.Effective); cause != nil {
			origin = u.After.Effective.Origin(cause)
		}
		r.AcceptedBy = acceptedBy(u.After)
		out = append(out, r.Fault().At(origin))
	}
	return out
}

func installsGitLab(r *compare.ReleaseNode) bool {
	if r.GitOps == nil {
		return false
	}
	_, found := gitops.GitLabOf(r.Tools, r.Chart, r.Effective)
	return found
}

func hasSecretValues(r *compare.ReleaseNode) bool {
	return slices.ContainsFunc(r.Effective.Leaves(), func(leaf values.Leaf) bool { return leaf.Origin.Sensitive })
}

func boundPlaces(r *compare.ReleaseNode) binding.Set {
	return binding.Of(r.Rendered.WithHooks(), r.Key.Namespace)
}

// doubtOfPlaces names what the files do not tell and could make the old and the new places the same.
func doubtOfPlaces(u *compare.Upgrade, changes []binding.Change) string {
	missing := slices.Concat(u.Before.Missing, u.After.Missing)
	switch {
	case u.After.Entry.Guessed():
		return "the root chart is installed with other values"
	case len(missing) > 0:
		return "the values of " + missing[0] + " prevent it"
	case slices.ContainsFunc(changes, func(c binding.Change) bool {
		return c.Refused && slices.ContainsFunc(append(c.From.Fields(), c.To.Fields()...), func(field string) bool { return values.Unknown(field) })
	}):
		return "a value that only the cluster knows prevents it"
	}
	return ""
}
