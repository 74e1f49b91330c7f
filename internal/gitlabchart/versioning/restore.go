package versioning

import "github.com/portcullis-operator/portcullis/internal/finding"

// RestoreFix leads to the steps for going back to an older version under the operator.
func RestoreFix() finding.Fix {
	return finding.Fix{
		When: "to go back with an older database",
		Do:   "follow the restore guide that this command names:",
		Copy: "portcullis explain VersionDowngrade",
	}
}
