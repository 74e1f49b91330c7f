package v2alpha1

// What an absent field of a GitLabCore means.
const (
	// DefaultEdition is the edition of GitLab.
	DefaultEdition = EditionEE
	// DefaultIssuerGroup is the API group of a cert-manager issuer.
	DefaultIssuerGroup = "cert-manager.io"
	// DefaultTimeZone is the time zone of a maintenance window.
	DefaultTimeZone = "UTC"
)
