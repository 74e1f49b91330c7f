package v2alpha1

const (
	// ConditionPatchesStopped says that a GitLabCore gets no more security patches. It has no part in Ready, and is absent otherwise.
	ConditionPatchesStopped = "PatchesStopped"
	// ReasonMinorUnmaintained says that GitLab no longer patches the minor that runs.
	ReasonMinorUnmaintained = "MinorUnmaintained"
	// ReasonImagesHeldBack says that a value keeps the chart's patches from the images.
	ReasonImagesHeldBack = "ImagesHeldBack"
)

// NewerPatch is a version of the GitLab chart that the chart repository lists.
type NewerPatch struct {
	// Version is that of the chart.
	Version string `json:"version"`
	// GitLabVersion is that of the GitLab in the chart. It is absent if the repository does not list it.
	// +optional
	GitLabVersion string `json:"gitlabVersion,omitempty"`
}
