package binding

import (
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxGaps limits the number of findings that NotProvided returns for one release.
const maxGaps = 20

// Choices distinguishes the values that the user has written from the chart's defaults.
// It is implemented by settings.Choices.
type Choices interface {
	// FirstSet returns the origin of the first of the dotted paths that the user has set.
	FirstSet(paths ...string) (values.Origin, bool)
	// FindMention returns the origin of a written value that contains a name, host or path as a whole word.
	FindMention(word string) (values.Origin, bool)
}

// NotProvided reports the gaps of a release: Services, files and stores that its pods use by default, but that
// nothing provides. For example, Rails still connects to the registry's Service after registry.enabled is turned off.
// Each finding points at the value that causes the gap, or at fallbackField if there is no such value.
// A gap is left out if hasUnknownSwitch says that one of the switches which can close it is not known.
func (f *Files) NotProvided(
	objects []*unstructured.Unstructured,
	release object.ReleaseKey,
	choices Choices,
	hasUnknownSwitch func(paths []string) bool,
	fallbackField string,
) []finding.Fault {
	webserviceIndex := slices.IndexFunc(objects, isWebserviceService)
	isKnownChart := webserviceIndex >= 0

	var faults []finding.Fault
	reported := map[string]bool{} // Several components can have the same gap.
	for _, g := range f.newReader(objects, release.Namespace).findGaps() {
		if len(faults) == maxGaps {
			break
		}
		if reported[g.id()] || g.isProvidedByUser(release.Name, choices) {
			continue
		}

		advice := g.adviceFor(release.Name, choices)
		if hasUnknownSwitch(g.switches(advice)) {
			continue
		}
		if isKnownChart && g.name == release.Name+"-"+defaultWebservice {
			advice = advice.forNamedWebservice(release.Name, objects[webserviceIndex].GetName())
		}

		origin, hasCause := choices.FirstSet(advice.causes...)
		if !hasCause && g.needsWrittenCause(advice, isKnownChart) {
			continue
		}

		fault := g.toFault(advice, fallbackField)
		if hasCause {
			fault = fault.At(origin)
		}

		faults = append(faults, fault)
		reported[g.id()] = true
	}

	return faults
}

func isWebserviceService(u *unstructured.Unstructured) bool {
	return u.GetKind() == "Service" && layout.ComponentOf(u) == layout.Webservice
}

// id identifies the missing dependency, whichever component needs it.
func (g gap) id() string {
	return string(g.kind) + "/" + g.name
}

// switches returns the chart values that can close the gap by turning its client off or its provider on.
func (g gap) switches(advice gapAdvice) []string {
	switches := []string{"gitlab." + g.client + ".enabled"}
	if len(advice.causes) == 0 {
		// Any feature may be the one that needs a file or another Service.
		return append(switches, "global.*.enabled", "global.appConfig.*.enabled")
	}

	for _, cause := range advice.causes {
		if slices.Contains([]string{".enabled", ".install", ".backend"}, path.Ext(cause)) {
			switches = append(switches, cause)
		}
	}
	return switches
}

// toFault builds the finding for a gap. It is usually a warning, because the user can create a Service or a database
// outside the release.
func (g gap) toFault(advice gapAdvice, field string) finding.Fault {
	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.NotProvided,
		Field:    field,
		Message:  advice.message,
		Value:    finding.Digest(g.id()),
	}
	for _, remedy := range advice.remedies {
		fault = fault.Advise(remedy)
	}

	switch g.name {
	case pagesWithoutStore: // Nothing outside the release can give Pages a store.
		fault.Severity = finding.Error
	case imagesOnDisk, backupsToMinIO, backupsWithoutStore: // These need no written value, and show only after a loss.
		fault = fault.AsPreventive()
	}
	return fault
}

// needsWrittenCause reports whether a gap is only credible if one of the user's values causes it.
func (g gap) needsWrittenCause(advice gapAdvice, isKnownChart bool) bool {
	// A published chart either installs these servers by default, or refuses to render without an external server.
	if slices.Contains(advice.causes, "postgresql.install") || slices.Contains(advice.causes, "redis.install") {
		return true
	}
	if isKnownChart {
		return false
	}

	// These gaps rest on assumptions about the chart's defaults, which may not hold for an unknown chart.
	isBundledService := g.kind == gapService && len(advice.causes) > 0
	return isBundledService || slices.Contains([]string{gitalyOnDisk, gitalyRenamed, registryWithoutTokens}, g.name)
}

// isProvidedByUser reports whether the user's values name the missing dependency.
// The user is then assumed to provide it outside the release.
func (g gap) isProvidedByUser(releaseName string, choices Choices) bool {
	if _, isNamed := choices.FindMention(g.reference); isNamed {
		return true
	}

	var paths []string
	switch {
	case g.kind == gapService:
		return isUserService(g.name, releaseName, choices)
	case g.name == backupsWithoutStore || g.name == s3cmdSettingsPath:
		paths = []string{"gitlab.toolbox.backups.objectStorage.config.secret"}
	case g.kind == gapStore && g.name == imagesOnDisk:
		paths = []string{"registry.storage.secret"}
	case g.kind == gapServer && g.name == praefectDatabase:
		paths = []string{"global.praefect.psql.host", "global.praefect.psql.dbName", "global.praefect.dbSecret.secret"}
	case g.kind == gapServer && g.name == registryWithoutTokens:
		paths = []string{"registry.authEndpoint"}
	default:
		return false
	}

	_, isSet := choices.FirstSet(paths...)
	return isSet
}

// isUserService reports whether the name of a Service comes from the user instead of the chart's defaults.
// The chart prefixes the release name to its own Services, but also to a serviceName that the user sets.
func isUserService(service, releaseName string, choices Choices) bool {
	shortName, hasReleasePrefix := strings.CutPrefix(service, releaseName+"-")
	if !hasReleasePrefix {
		return true
	}

	_, isBundled := bundledServiceAdvice()[shortName]
	_, isNamed := choices.FindMention(shortName)
	return isNamed && !isBundled
}
