package v2alpha1

// Reasons of the condition Ready of a GitLabCore whose volumes are at risk. No change is applied meanwhile.
const (
	// ReasonClaimTerminating says that a PersistentVolumeClaim with data was deleted, and stays only while its pod runs.
	ReasonClaimTerminating = "ClaimTerminating"
	// ReasonClaimLost says that such a claim is missing, or was replaced by an empty one.
	ReasonClaimLost = "ClaimLost"
)

// AnnotationAcceptLostClaims lists, separated by commas, the lost claims that a new volume may replace. Each entry is NAME@ID, as the
// condition Ready has it, so that an entry that is left behind does not accept a later loss.
const AnnotationAcceptLostClaims = "operator.gitlab.com/accept-lost-claims"
