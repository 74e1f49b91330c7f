package workspace

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// noteMissingRoutes replaces the minor warnings about GitLab's routes with one note.
// A route that the running release has keeps its warning. For an install, running is nil.
func noteMissingRoutes(result *lint.Result, running []*lint.Entry) {
	isNote := func(f lint.Finding) bool {
		if f.Code != finding.NoRoute || !f.Minor || f.Severity != finding.Warning {
			return false
		}

		return running == nil || hasSameMissingRoute(running, f)
	}
	reportsHostname := func(f lint.Finding) bool { return gitlabchart.RouteOf(f.Fault) == "http" && !isNote(f) }

	var routes []string
	for _, e := range result.Entries {
		if slices.ContainsFunc(e.Findings, reportsHostname) {
			// The hostname needs a route first, and that choice decides the rest.
			e.Hide(lint.Replaced, func(_ int, f lint.Finding) bool {
				return f.Code == finding.NoRoute && f.Minor && !reportsHostname(f)
			})
		}

		for _, f := range e.Findings {
			if isNote(f) {
				routes = append(routes, gitlabchart.RouteOf(f.Fault))
			}
		}
		e.Hide(lint.Minor, func(_ int, f lint.Finding) bool { return isNote(f) })
	}

	if len(routes) > 0 {
		note := "the release has no route for " + strings.Join(routes, ", ") + "; routes outside it are not checked"
		result.Notes = append(result.Notes, note)
	}
}

func hasSameMissingRoute(entries []*lint.Entry, missing lint.Finding) bool {
	isSame := func(f lint.Finding) bool { return f.Code == missing.Code && f.Value == missing.Value }

	return slices.ContainsFunc(entries, func(e *lint.Entry) bool { return slices.ContainsFunc(e.Findings, isSame) })
}
