package plan

import (
	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ValueFields returns a copy of the spec with only the fields that become chart values.
// Comparing two results shows whether an edit changes GitLab's configuration.
func ValueFields(spec v2alpha1.GitLabCoreSpec) v2alpha1.GitLabCoreSpec {
	spec.Version = v2alpha1.VersionSpec{}
	spec.Upgrade = nil
	spec.Suspend = false
	spec.AdoptHelmRelease = false
	spec.OnSecretChange = ""
	return spec
}

// WrittenDigest returns a digest of the values that the user wrote in a GitLabCore's spec and its valuesFrom sources.
// The operator's own defaults do not affect the digest. It returns "" for other kinds.
func (in Inputs) WrittenDigest() string {
	core, isCore := in.Resource.(gitlabCore)
	if !isCore {
		return ""
	}

	valuesByField := map[string]any{"spec": ValueFields(core.Spec)}
	for _, ref := range in.References {
		if ref.Sensitive {
			// A Secret contributes its UID and resource version, so the digest reveals nothing about its content.
			valuesByField[ref.Field] = ref.Identity
		} else {
			valuesByField[ref.Field] = ref.Tree
		}
	}
	return values.Digest(valuesByField)
}
