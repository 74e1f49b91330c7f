package compare

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/binding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// reportDetachedData finds the changes that separate a GitLab from its data, where Flux or Argo CD installs it. The review of an updated
// GitLabCore does so itself.
func (c *Comparison) reportDetachedData(context.Context) {
	for _, r := range c.head.releases {
		u := c.upgrades[r]
		if u == nil || !u.before.installsGitLab() || !u.after.installsGitLab() {
			continue
		}
		before, after := u.before.boundPlaces(), u.after.boundPlaces()
		changes := binding.Compare(before, after)
		faults := binding.Faults(changes, binding.Context{
			Before: u.before.Effective, After: u.after.Effective, Hidden: u.before.hasSecretValues() || u.after.hasSecretValues(),
			Accepted: r.GitOps.Resource.GetAnnotations()[binding.AnnotationAccept], Field: r.GitOps.Fields.Spec,
		})
		unless := u.doubtOfPlaces(changes)
		finding.Soften(faults, ", unless "+unless, func(finding.Fault) bool { return unless != "" })
		if faults = append(faults, binding.NotRead(before, after, r.GitOps.Fields.Spec)...); len(faults) > 0 {
			r.entry.Skipped, r.entry.Unchanged = false, false
			r.entry.Add(faults...) // Hidden takes the place of masks, which could hit the text that accepts a change.
		}
	}
}

func (r *release) installsGitLab() bool {
	if r.GitOps == nil {
		return false
	}
	_, found := gitops.GitLabOf(r.Tools, r.Chart, r.Effective)
	return found
}

func (r *release) hasSecretValues() bool {
	return slices.ContainsFunc(r.Effective.Leaves(), func(leaf values.Leaf) bool { return leaf.Origin.Sensitive })
}

func (r *release) boundPlaces() binding.Set {
	return binding.Of(r.Rendered.WithHooks(), r.Key.Namespace)
}

// doubtOfPlaces names what the files do not tell and could make the old and the new places the same.
func (u *upgrade) doubtOfPlaces(changes []binding.Change) string {
	missing := slices.Concat(u.before.Missing, u.after.Missing)
	switch {
	case u.after.entry.Guessed():
		return "the root chart is installed with other values"
	case len(missing) > 0:
		return "the values of " + missing[0] + " prevent it"
	case slices.ContainsFunc(changes, func(c binding.Change) bool { return c.Refused && (values.Unknown(c.From) || values.Unknown(c.To)) }):
		return "a value that only the cluster knows prevents it"
	}
	return ""
}
