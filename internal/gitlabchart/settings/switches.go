package settings

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

const (
	// switchKey is the key that turns on the feature that the other keys of its map configure.
	switchKey = "enabled"
	// installKey takes the place of switchKey in most charts that GitLab's chart bundles.
	installKey = "install"
)

// CheckSwitches warns about each map in which the user configures a feature that is off by default, without setting
// its switch. An example is gitlab.toolbox.backups.cron with a schedule but without "enabled".
//
// isUnknown reports whether an input that cannot be read may set any of the dotted paths.
func (r Release) CheckSwitches(isUnknown func(dottedPaths []string) bool) []finding.Fault {
	var faults []finding.Fault
	for _, section := range findSectionsLeftOff(r.root()) {
		unused, found := findUnusedSetting(section, isUnknown)
		enabled := switchOf(section)
		if found && !isUnknown([]string{enabled.dottedPath()}) {
			faults = append(faults, reportUnusedSetting(unused, enabled, "this feature is"))
		}
	}

	for _, kind := range routeKinds() {
		faults = kind.addWarning(faults, r.root(), isUnknown)
	}
	return faults
}

// findSectionsLeftOff returns the maps below parent in which the release sets values, and whose switch is left off.
// It skips the parts of the chart that are turned off, because no switch inside them changes anything.
func findSectionsLeftOff(parent setting) []setting {
	var sections []setting
	for _, key := range slices.Sorted(maps.Keys(mapOf(parent.defaultValue()))) {
		if mapOf(values.At(parent.value, key)) == nil {
			continue
		}
		section := parent.child(key)
		if !section.isExplicit() || isTurnedOff(section) {
			continue
		}

		if isLeftOff(switchOf(section)) {
			sections = append(sections, section)
		}
		sections = append(sections, findSectionsLeftOff(section)...)
	}
	return sections
}

// switchOf returns the switch of a map. A bundled chart has to be installed before any other switch counts.
func switchOf(section setting) setting {
	if install := section.child(installKey); install.isFalse() {
		return install
	}
	return section.child(switchKey)
}

// isLeftOff reports whether a default of the chart or of the operator turns a switch off, and the user could have set
// the switch but has not. A switch that CheckDisabledComponents answers for does not count.
func isLeftOff(enabled setting) bool {
	if !enabled.isFalse() {
		return false
	}
	if !enabled.isExplicit() || isDefaultOfFolder(enabled) {
		return true
	}

	isOperatorDefault := enabled.origin().Kind == values.Derived && !enabled.hasUserField()
	if enabled.defaultValue() == true {
		return isOperatorDefault && !isReportedAsComponent(enabled)
	}
	return isOperatorDefault && enabled.defaultValue() == false
}

// isDefaultOfFolder reports whether the values.yaml of a chart folder sets a value for a bundled chart that the same
// file turns off, as it does with traefik.install. Such a value is no decision of the user.
func isDefaultOfFolder(s setting) bool {
	chartFile := s.release.chartFile
	if chartFile == "" || s.origin().In.Name != chartFile {
		return false
	}

	chartSwitch := switchOf(s.fromRoot(s.path[0]))
	return chartSwitch.isFalse() && chartSwitch.origin().In.Name == chartFile
}

// isTurnedOff reports whether a map is disabled in writing, or configures a component that a switch elsewhere
// turns off.
func isTurnedOff(section setting) bool {
	if enabled := section.child(switchKey); enabled.isFalse() && !isLeftOff(enabled) {
		return true
	}
	if path := outsideSwitchOf(section.dottedPath()); path != "" {
		return section.fromRoot(path).isFalse()
	}

	install := section.child(installKey)
	return install.isFalse() && !isLeftOff(install)
}

// isOff reports whether a component is not rendered, be it by default or in writing.
func isOff(component setting) bool {
	return isTurnedOff(component) || switchOf(component).isFalse()
}

// gitLabComponents returns the maps of GitLab's own subcharts.
func gitLabComponents(root setting) []setting {
	return append(root.child("gitlab").children(), root.child("registry"))
}

// findUnusedSetting returns the first entry of a map that the user has configured, and that needs the map's switch.
func findUnusedSetting(section setting, isUnknown func([]string) bool) (setting, bool) {
	entries := section.children()
	if i := slices.IndexFunc(entries, isMainSetting); i >= 0 {
		return entries[i], true
	}

	exempt := findExemptSettings(section, isUnknown)
	for _, entry := range entries {
		// "enabled" in place of "install" is an unknown key, whose own warning names the switch.
		if entry.key() != switchKey && isConfigured(entry, exempt) {
			return entry, true
		}
	}
	return setting{}, false
}

// isMainSetting reports whether the user has set the mail server or the sign-in providers. The warning then points to
// that value instead of its map, because the value is what the user has written.
func isMainSetting(entry setting) bool {
	isMain := isOneOf(entry.dottedPath(), smtpPrefix+"address", omniAuthPrefix+"providers")
	return isMain && entry.isTruthy() && entry.isExplicit()
}

// isConfigured reports whether the user has changed a default at or below a setting, apart from the exempt paths.
// A value that only turns something off, such as false or "", asks for no feature and does not count.
func isConfigured(entry setting, exempt []values.Path) bool {
	if !entry.isExplicit() || slices.ContainsFunc(exempt, entry.path.Within) {
		return false
	}

	if mapOf(entry.value) != nil {
		if isTurnedOff(entry) {
			return false
		}
		return slices.ContainsFunc(entry.children(), func(child setting) bool { return isConfigured(child, exempt) })
	}

	layer := entry.origin().Kind
	isWritten := layer == values.FreeForm || layer == values.Reference && !isDefaultOfFolder(entry)
	return isWritten && entry.isTruthy() && !reflect.DeepEqual(entry.value, entry.defaultValue())
}

// reportUnusedSetting builds the warning for the map that contains an unused setting. The message starts with
// feature, such as "Ingresses are".
func reportUnusedSetting(unused, enabled setting, feature string) finding.Fault {
	section := unused.parent()
	switchPath := enabled.effectivePath().String()

	origin := section.origin()
	if isMainSetting(unused) {
		origin = unused.origin()
	}

	// A key that the chart does not declare may be content of a Secret.
	subject := "a setting"
	if _, isDeclared := mapOf(section.defaultValue())[unused.key()]; isDeclared || !unused.origin().Sensitive {
		subject = strconv.Quote(unused.key())
	}

	state := "off by default"
	if enabled.defaultValue() == true {
		state += " under the operator"
	}

	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.SettingInvalid,
		Message:  fmt.Sprintf("%s %s, so %s has no effect", feature, state, subject),
		Remedy:   fmt.Sprintf("set %s to true, or to false to keep the feature off", switchPath),
		Value:    finding.Digest(switchPath),
	}
	return fault.At(origin)
}
