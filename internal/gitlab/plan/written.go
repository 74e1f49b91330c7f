package plan

import (
	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ValueFields returns a spec without the fields that give no chart values.
func ValueFields(spec v2alpha1.GitLabCoreSpec) v2alpha1.GitLabCoreSpec {
	spec.Version = v2alpha1.VersionSpec{}
	spec.Upgrade = nil
	spec.Suspend = false
	spec.AdoptHelmRelease = false
	spec.OnSecretChange = ""
	return spec
}

// WrittenDigest identifies the values that a person wrote for a GitLabCore, in its spec and its
// valuesFrom. It goes by the identity of a Secret, never by its content, and is empty for another
// kind.
func (in Inputs) WrittenDigest() string {
	core, ok := in.Resource.(gitlabCore)
	if !ok {
		return ""
	}
	written := map[string]any{"spec": ValueFields(core.Spec)}
	for _, r := range in.References {
		written[r.Field] = r.Tree
		if r.Sensitive {
			written[r.Field] = r.Identity
		}
	}
	return values.Digest(written)
}
