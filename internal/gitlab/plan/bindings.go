package plan

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Bindings returns where a rendered GitLabCore looks for its data. It is empty for any other plan.
func (p *Plan) Bindings() binding.Set {
	if p.Rendered == nil || p.Release.Kind != ReleaseKindGitLabCore {
		return binding.Set{}
	}
	return p.files.Of(p.Rendered.WithHooks(), p.Release.Namespace)
}

// BindingFaults returns the findings for changes of the bindings, as the audience may read them. Before is the plan that they are
// changes of, or nil where they come from the version record or the live objects.
func (p *Plan) BindingFaults(changes []binding.Change, before *Plan) []finding.Fault {
	c := binding.Context{
		After: p.Effective, Accepted: p.Resource.Object().GetAnnotations()[binding.AnnotationAccept], Field: "spec", Hidden: p.hidesValues(),
	}
	if before != nil {
		c.Before, c.Hidden = before.Effective, c.Hidden || before.hidesValues()
	} else if p.Audience == AnyCaller {
		c.Hidden = true
	}
	// A caller of the webhook could make a template put a hidden value where its digest is taken.
	c.NoDigest = c.Hidden && p.Audience == AnyCaller
	// The resource's own values win over those that were not read.
	return finding.Soften(binding.Faults(changes, c), p.provisional(), func(f finding.Fault) bool {
		return p.Incomplete() && !slices.ContainsFunc(p.Effective.Leaves(), func(l values.Leaf) bool {
			return l.Origin.Kind == values.FreeForm && l.Origin.Field == f.Field
		})
	})
}

// WithoutCertainty turns errors about a change from this plan into warnings, if values that were not read may have put its data elsewhere.
func (p *Plan) WithoutCertainty(faults []finding.Fault) []finding.Fault {
	return finding.Soften(faults, finding.Because("values that were not read may already have this setting"), func(finding.Fault) bool { return p.Incomplete() })
}

// hidesValues reports whether the audience may be unable to read some of the values, or some come from a Secret.
func (in Inputs) hidesValues() bool {
	in.Dependencies = Dependencies{}
	_, hidden := in.public()
	return len(hidden) > 0 || slices.ContainsFunc(in.References, func(r Referenced) bool { return r.Sensitive && !r.Missing })
}
