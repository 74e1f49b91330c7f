package plan

import (
	"context"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ValueFields returns a copy of the spec with only the fields that become chart values.
// Comparing two results shows whether an edit changes GitLab's configuration.
func ValueFields(spec v2alpha1.GitLabCoreSpec) v2alpha1.GitLabCoreSpec {
	return withOtherFields(spec, v2alpha1.GitLabCoreSpec{})
}

// withOtherFields returns a copy of the spec whose fields that become no chart values are taken from another spec.
func withOtherFields(spec, other v2alpha1.GitLabCoreSpec) v2alpha1.GitLabCoreSpec {
	spec.Version = other.Version
	spec.Upgrade = other.Upgrade
	spec.Suspend = other.Suspend
	spec.AdoptHelmRelease = other.AdoptHelmRelease
	spec.OnSecretChange = other.OnSecretChange
	return spec
}

// Written holds the values of a GitLabCore as the user wrote them. It is stored with the applied objects, so that the
// running configuration can be checked while other values wait for an upgrade.
type Written struct {
	// Spec has the fields that become chart values.
	Spec v2alpha1.GitLabCoreSpec `json:"spec"`
	// Sources has the text of each entry of spec.chart.valuesFrom that gave values, by the entry's index.
	Sources map[int]string `json:"sources,omitempty"`
}

// Written returns the values that the user wrote in a GitLabCore. It returns nil for other kinds.
func (in Inputs) Written() *Written {
	core, isCore := in.Resource.(gitlabCore)
	if !isCore {
		return nil
	}

	written := &Written{Spec: ValueFields(core.Spec), Sources: map[int]string{}}
	for i, ref := range in.References {
		if !ref.Missing {
			written.Sources[i] = ref.text
		}
	}
	return written
}

// WithWritten returns the inputs of a GitLabCore with other values, and with the facts that depend on those values.
// The fields that become no chart values stay as they are.
func (in Inputs) WithWritten(ctx context.Context, facts Facts, written Written) (Inputs, error) {
	current, isCore := in.Resource.(gitlabCore)
	if !isCore {
		return in, nil
	}

	core := current.DeepCopy()
	core.Spec = withOtherFields(written.Spec, current.Spec)
	in.Resource = OfGitLabCore(core)

	var budget values.Budget
	in.References = nil
	for i, ref := range in.Resource.valuesFrom() {
		source := emptyReference(i, ref)
		if text, gaveValues := written.Sources[i]; gaveValues {
			source = source.withText(text, &budget)
		}
		in.References = append(in.References, source)
	}

	return in.withSurroundings(ctx, facts)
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
