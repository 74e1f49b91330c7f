package gitlabchart

import (
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/finding/accept"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// The fixes in this file tell a user how to accept a finding about something that is intended. Depending on the tool
// that installs the chart, that takes a field, an annotation or an entry in the CLI's configuration file.

// GitalyKeptAheadFix tells users of an external Gitaly how to stop the operator from waiting for their approval
// before each minor upgrade.
func GitalyKeptAheadFix() finding.Fix {
	return finding.Fix{
		When: "if you always upgrade Gitaly in time",
		Do:   "set spec.upgrade.externalGitalyKeptAhead",
	}
}

// IgnoreFix tells a user of the CLI how to ignore a finding code. The condition says when that is safe, such as
// "if the base revision never ran".
func IgnoreFix(condition string, code finding.Code) finding.Fix {
	return ignoreEntryFix(condition, "code: "+string(code))
}

// ignoreEntryFix offers an ignore entry to copy. The selector holds its YAML fields, as in "code: NoRoute, route: ssh".
func ignoreEntryFix(condition, selector string) finding.Fix {
	return finding.Fix{
		When: condition,
		Do:   `add this to "ignores" in .portcullis.yaml (a new file starts with "version: 1"):`,
		Copy: "{" + selector + ", reason: REASON}",
	}
}

// acceptSettingFix tells the user how to accept the error about an unsafe setting.
func (i Installer) acceptSettingFix(fault finding.Fault) finding.Fix {
	const condition = "to keep the setting"

	canAnnotate := i.Kind != ""
	if !canAnnotate {
		return ignoreEntryFix(condition, fmt.Sprintf("code: %s, key: %s", fault.Code, fault.Setting))
	}
	return finding.Fix{
		When: condition,
		Do:   "add the annotation, or add this line to it",
		Copy: accept.Annotation + ": " + accept.ForSetting(fault).String(),
	}
}

// externalRouteFix tells the user how to declare that a route, such as "ssh", is provided outside the release.
func (i Installer) externalRouteFix(condition string, code finding.Code, routeName string) finding.Fix {
	canAnnotate := i.Kind != ""
	if !canAnnotate {
		return ignoreEntryFix(condition, fmt.Sprintf("code: %s, route: %s", code, routeName))
	}

	// The suggested annotation replaces the current one, so it has to repeat the routes that are already declared.
	declared := ExternalRoutes(i.Annotations)
	var entries []string
	for _, name := range RouteNames() {
		if name == routeName || slices.Contains(declared, name) {
			entries = append(entries, name)
		}
	}

	return finding.Fix{
		When: condition,
		Do:   "annotate the " + i.Kind + " with",
		Copy: AnnotationExternalRoutes + "=" + strings.Join(entries, ","),
	}
}

// rollbackFix tells the user how to go ahead with an intended downgrade.
func (i Installer) rollbackFix() finding.Fix {
	if i.Operator {
		return versioning.RestoreFix()
	}

	fix := IgnoreFix("if you have restored the database, or the upgrade never ran", finding.VersionDowngrade)
	fix.Do = "for this change only, " + fix.Do
	return fix
}
