package finding

// The codes of the command's configuration.
const (
	// IgnoreUnused is an ignore that matches no finding.
	IgnoreUnused Code = "IgnoreUnused"
	// IgnoreInvalid is an ignore comment without a known code or without a reason.
	IgnoreInvalid Code = "IgnoreInvalid"
	// ValuesFileUnused is a values file beside a chart that no known release reads.
	ValuesFileUnused Code = "ValuesFileUnused"
)
