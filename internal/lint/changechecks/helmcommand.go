package changechecks

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// isUpgradedByHelmCommand reports whether a person upgrades a release, which may be nil, with Helm. Advice
// for it names no resource and no merge.
func isUpgradedByHelmCommand(r *compare.ReleaseNode) bool {
	return r != nil && r.Applier == chartcheck.HelmCommand
}

// isEditedFile reports whether a file of a Helm command can take a comment. The command line, a
// pipe and the values of the running release cannot.
func isEditedFile(side *compare.Side, file string) bool {
	if side.IsBase {
		side = side.Other
	}
	isPipe := file == repo.StandardInput || strings.HasPrefix(file, "/dev/")
	return !isPipe && len(side.EditedLines(file)) > 0
}
