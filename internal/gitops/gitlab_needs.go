package gitops

import (
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
)

// notProvided reports what the pods of a release of GitLab are told to use, and nothing provides. Missing values may provide anything.
func (c Checked) notProvided(gitlab settings.Release) []finding.Fault {
	if c.Rendered == nil || len(c.Missing) > 0 {
		return nil
	}
	return new(binding.Files).NotProvided(c.Rendered.WithHooks(), c.Input.Key, gitlab.Choices(), c.Input.Fields.Spec)
}
