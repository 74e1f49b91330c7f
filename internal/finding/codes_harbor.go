package finding

// The codes of the Harbor kinds. docs/reference/codes/harbor.md explains them.
const (
	// RuleMisread is a selector, pattern or parameter that Harbor stores and then applies
	// differently from how it reads.
	RuleMisread Code = "RuleMisread"
	// HarborValueInvalid is a value that the CRD allows and Harbor rejects.
	HarborValueInvalid Code = "HarborValueInvalid"
	// HarborFieldIgnored is a field that has no effect in Harbor.
	HarborFieldIgnored Code = "HarborFieldIgnored"
	// RetentionKeepsLess is a change after which a retention policy deletes artifacts that it kept.
	RetentionKeepsLess Code = "RetentionKeepsLess"
)
