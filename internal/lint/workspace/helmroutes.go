package workspace

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// noteMissingRoutes replaces the minor NoRoute warnings of a GitLab release with one note. The helm commands see only
// the release, so the user may well have these routes elsewhere.
//
// A route that the upgrade removes keeps its warning. For an installation, running is nil.
func noteMissingRoutes(result *lint.Result, running []*lint.Entry) {
	becomesNote := func(reported lint.Finding) bool {
		if !isMinorNoRoute(reported) || reported.Severity != finding.Warning {
			return false
		}
		return running == nil || hasSameMissingRoute(running, reported)
	}
	warnsOfHostname := func(reported lint.Finding) bool {
		return gitlabchart.RouteOf(reported.Fault) == "http" && !becomesNote(reported)
	}

	var routes []string
	for _, entry := range result.Entries {
		// If GitLab's hostname has no route, the user fixes that first, and the fix decides about the other routes.
		if slices.ContainsFunc(entry.Findings, warnsOfHostname) {
			entry.Hide(lint.Replaced, func(_ int, reported lint.Finding) bool {
				return isMinorNoRoute(reported) && !warnsOfHostname(reported)
			})
		}

		for _, reported := range entry.Findings {
			if becomesNote(reported) {
				routes = append(routes, gitlabchart.RouteOf(reported.Fault))
			}
		}
		entry.Hide(lint.Minor, func(_ int, reported lint.Finding) bool { return becomesNote(reported) })
	}

	if len(routes) > 0 {
		note := "the release has no route for " + strings.Join(routes, ", ") + "; routes outside it are not checked"
		result.Notes = append(result.Notes, note)
	}
}

func isMinorNoRoute(reported lint.Finding) bool {
	return reported.Code == finding.NoRoute && reported.Minor
}

func hasSameMissingRoute(entries []*lint.Entry, missing lint.Finding) bool {
	isSame := func(f lint.Finding) bool { return f.Code == missing.Code && f.Value == missing.Value }

	return slices.ContainsFunc(entries, func(e *lint.Entry) bool { return slices.ContainsFunc(e.Findings, isSame) })
}
