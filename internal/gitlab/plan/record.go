package plan

import "github.com/portcullis-operator/portcullis/api/apps/v2alpha1"

// Recorded is what an add-on took from its dependencies when it was last applied.
type Recorded struct {
	GitLabVersion string
	Orbit         v2alpha1.OrbitReferences
}

// FromRecord returns the inputs that an add-on was last applied with, for the time in which a dependency is not available. It is
// false where nothing is on record.
func (in Inputs) FromRecord() (Inputs, bool) {
	status := in.Resource.Object().GetReleaseStatus()
	recorded := &Recorded{GitLabVersion: status.GitLabVersion}
	if orbit, ok := in.Resource.Object().(*v2alpha1.Orbit); ok {
		if orbit.Status.AppliedReferences == nil {
			return in, false
		}
		recorded.Orbit = *orbit.Status.AppliedReferences
	}
	in.Dependencies.Recorded = recorded
	return in, recorded.GitLabVersion != ""
}

// GitLabVersion is the version that the instance of an add-on says it runs, empty while it says none.
func (in Inputs) GitLabVersion() string {
	if in.Dependencies.Recorded != nil {
		return in.Dependencies.Recorded.GitLabVersion
	}
	if core := in.Dependencies.GitLabCore.Object; core != nil {
		return core.Status.GitLabVersion
	}
	return ""
}
