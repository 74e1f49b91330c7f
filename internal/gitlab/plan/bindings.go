package plan

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
)

// Bindings returns where a rendered GitLabCore looks for its data. It is empty for any other plan.
func (p *Plan) Bindings() binding.Set {
	if p.Rendered == nil || p.Release.Kind != ReleaseKindGitLabCore {
		return binding.Set{}
	}
	return p.files.Read(p.Rendered.WithHooks(), p.Release.Namespace, p.Revision().Settings.Value)
}

// hidesValues reports whether the audience may be unable to read some of the values, or some come from a Secret.
func (in Inputs) hidesValues() bool {
	in.Dependencies = Dependencies{}
	_, hidden := in.public()
	return len(hidden) > 0 || slices.ContainsFunc(in.References, func(r Referenced) bool {
		return r.Sensitive && !r.Missing
	})
}
