// Package uncloned describes the parts of a change that cannot be compared because the local clone does not have
// their files. Sparse checkouts, submodules and Git LFS all leave files out.
package uncloned

// Cause is the heading under which a report counts these gaps.
const Cause = "changed files not in the clone"

// Gap is a file or folder whose content is not available for one of the two compared revisions, such as a
// submodule whose new commit is not checked out.
type Gap struct {
	// Path is the file or folder that is not compared.
	Path string
	// File is the file in which the finding is reported. For a submodule, it is .gitmodules.
	File string
	// Reason explains why the content is missing. It is a clause that becomes part of a message.
	Reason string
	// Remedy tells the user how to get the content.
	Remedy string
	// InWorkTree is true if the content is missing from the work tree. An object that seems to be removed may
	// then have moved into the missing files.
	InWorkTree bool
}
