// Package uncloned describes the parts of a change that a clone has no files for.
package uncloned

// Cause groups the gaps.
const Cause = "changed files not in the clone"

// Gap is a part of a change that the clone does not have the files for.
type Gap struct {
	// Path is the file or folder that is not compared, and File where the finding stands.
	Path, File string
	// Reason and Remedy complete a message.
	Reason, Remedy string
	// InWorkTree says that the new side is the incomplete one, so that what seems removed may have moved there.
	InWorkTree bool
}
