package gitlabchart

import (
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// GitalyKeptAheadFix is for users who upgrade their external Gitaly without being asked.
func GitalyKeptAheadFix() finding.Fix {
	return finding.Fix{When: "if you always upgrade Gitaly in time", Do: "set spec.upgrade.externalGitalyKeptAhead"}
}

// IgnoreFix says how a user of the CLI accepts a finding under a condition.
func IgnoreFix(when string, code finding.Code) finding.Fix {
	return ignoreFixWith(when, "code: "+string(code))
}

func ignoreFixWith(when, fields string) finding.Fix {
	return finding.Fix{
		When: when,
		Do:   `add this to "ignores" in .portcullis.yaml (a new file starts with "version: 1"):`,
		Copy: "{" + fields + ", reason: REASON}",
	}
}

// externalRouteFix says how to add an entry to AnnotationExternalRoutes without losing those that it has.
// An installer without annotations gets an ignore for that one route.
func (i Installer) externalRouteFix(when string, code finding.Code, entry string) finding.Fix {
	if i.Kind == "" {
		return ignoreFixWith(when, fmt.Sprintf("code: %s, route: %s", code, entry))
	}

	entries := slices.DeleteFunc(RouteNames(), func(known string) bool {
		return known != entry && !slices.Contains(ExternalRoutes(i.Annotations), known)
	})
	return finding.Fix{
		When: when,
		Do:   "annotate the " + i.Kind + " with",
		Copy: AnnotationExternalRoutes + "=" + strings.Join(entries, ","),
	}
}

// rollbackFix is for users who mean to downgrade.
func (i Installer) rollbackFix() finding.Fix {
	if i.Operator {
		return versioning.RestoreFix()
	}

	fix := IgnoreFix("if you have restored the database, or the upgrade never ran", finding.VersionDowngrade)
	fix.Do = "for this change only, " + fix.Do
	return fix
}
