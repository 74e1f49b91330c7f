package changechecks

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// isUpgradedByHelmCommand reports whether a user upgrades a release with "helm upgrade" instead of a controller.
// Advice for such a release must not mention a HelmRelease or a merge. The release may be nil.
func isUpgradedByHelmCommand(release *compare.ReleaseNode) bool {
	return release != nil && release.Applier == chartcheck.HelmCommand
}

// isEditedFile reports whether an input of a Helm command is a file with edited lines, to which the user can add an
// ignore comment. That is not true of the command line, a pipe or the values of the running release.
func isEditedFile(revision *compare.Side, file string) bool {
	isPipe := file == repo.StandardInput || strings.HasPrefix(file, "/dev/")
	if isPipe {
		return false
	}

	head := revision
	if revision.IsBase {
		head = revision.Other
	}

	return len(head.EditedLines(file)) > 0
}
