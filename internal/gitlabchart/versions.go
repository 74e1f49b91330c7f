package gitlabchart

import (
	"fmt"
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// checkGitLabVersions reports downgrades, skipped minor versions, and components that run different GitLab versions.
// The chart version alone does not show these, because values such as global.gitlabVersion can pin the images.
//
// It walks through the steps of an upgrade, and returns the findings of the first step with an error, or else of the
// last step that it could check.
func checkGitLabVersions(r *review) []finding.Fault {
	steps := r.Steps
	if len(steps) == 0 {
		steps = []Step{r.Step}
	}

	var faults []finding.Fault
	databaseVersion := r.Previous.Migrated
	for _, step := range steps {
		migrations := resolveImage(r, "migrations", step)
		waitsForValues := r.Operator && r.Incomplete && !migrations.pinned
		if step.Unavailable || waitsForValues {
			return faults // The operator checks again once it has the chart and the values.
		}

		faults = migration{from: databaseVersion, to: migrations, step: step}.check(r)
		if migrations.pinned || !r.MayHaveUnknown(versionValues()) {
			faults = append(faults, checkMixedVersions(r, migrations, step)...)
		}
		if finding.Refused(faults) {
			break
		}
		databaseVersion = migrations.version
	}

	mayBeOverridden := func(fault finding.Fault) bool {
		return fault.Source.Reference != "" && r.Unknown.CanSet(strings.Split(fault.Source.Path, "."))
	}
	reason := finding.Because("this may change with the values that were not read")
	return finding.Soften(faults, reason, mayBeOverridden)
}

// migration is the move of GitLab's database from one version to another in one upgrade step.
type migration struct {
	// from is the GitLab version of the database before the step, or nil if it is unknown.
	from *semver.Version
	// to is the image that runs the migrations.
	to   componentImage
	step Step
}

// check returns at most one finding about the migration.
func (m migration) check(r *review) []finding.Fault {
	switch {
	case m.isChartDowngrade(r):
		versions := "chart " + r.Previous.Version + " to " + m.step.Version
		return []finding.Fault{m.downgradeError(r, versions, "use "+r.Previous.Version+" or later")}

	case m.to.version == nil && m.to.pinned:
		return []finding.Fault{m.to.report(m.step, finding.Fault{
			Severity: finding.Warning,
			Code:     finding.VersionUnresolved,
			Message:  "this tag is not a GitLab version, so downgrades and skipped minors are not detected",
			Remedy:   "use a tag that begins with the version, such as v19.3.0-custom",
		})}

	case !m.hasBothVersions():
		return nil

	case m.to.version.LessThan(m.from):
		return []finding.Fault{m.imageDowngradeError(r)}

	case r.Operator && !versioning.SameMinor(m.from, m.to.version):
		return m.checkMinorUpgrade(r)

	case len(r.PatchGates) > 0 && m.isPatchByPin(r):
		return []finding.Fault{m.bypassedGatesError(r.PatchGates)}
	}
	return nil
}

// isPatchByPin reports whether a pin, or its removal, raises GitLab's version outside an upgrade of the chart.
func (m migration) isPatchByPin(r *review) bool {
	upgradesChart := len(r.Steps) > 0 || m.step.Resumed
	if upgradesChart || !m.to.version.GreaterThan(m.from) {
		return false
	}
	return m.to.pinned || r.Previous.WasPinned()
}

func (m migration) hasBothVersions() bool {
	return m.from != nil && m.to.version != nil
}

// isChartDowngrade reports whether an older chart takes GitLab back with it. The operator is left out, because it
// compares the chart version with its own record.
func (m migration) isChartDowngrade(r *review) bool {
	if r.Operator || !versioning.Older(m.step.Version, r.Previous.Version) {
		return false
	}
	if m.hasBothVersions() {
		return m.to.version.LessThan(m.from)
	}
	return !keepsMigrationsTag(r)
}

// keepsMigrationsTag reports whether the values pin the migrations to the same image tag before and after the change.
func keepsMigrationsTag(r *review) bool {
	previousSettings := r.Previous.Edited().Settings
	for _, path := range []string{"gitlab.migrations.image.tag", "global.gitlabVersion"} {
		newTag, _ := r.Settings.Written(path)
		oldTag, _ := previousSettings.Written(path)
		if newTag != nil || oldTag != nil {
			return newTag != "" && fmt.Sprint(newTag) == fmt.Sprint(oldTag)
		}
	}
	return false
}

// imageDowngradeError reports an image that is older than the database, as when a pin is lowered or removed too early.
func (m migration) imageDowngradeError(r *review) finding.Fault {
	if m.to.pinned {
		versions := fmt.Sprintf("%s to %s", m.from, m.to)
		return m.downgradeError(r, versions, fmt.Sprintf("use %s or later", m.from))
	}

	versions := fmt.Sprintf("%s to %s, which chart %s deploys", m.from, m.to, m.step.Version)
	remedy := fmt.Sprintf("keep global.gitlabVersion at %s until the chart deploys that version", m.from)
	return r.lowerIfEitherUnknown(m.downgradeError(r, versions, remedy), versionValues())
}

// downgradeError builds the error for a downgrade. The versions are given as text, such as "19.3.0 to 19.2.0".
func (m migration) downgradeError(r *review, versions, remedy string) finding.Fault {
	return m.to.report(m.step, finding.Fault{
		Severity: finding.Error,
		Code:     finding.VersionDowngrade,
		Message:  "cannot downgrade GitLab from " + versions,
		Remedy:   remedy,
		Fixes:    []finding.Fix{r.rollbackFix()},
	})
}

// checkMinorUpgrade reports values that bypass the operator's upgrade procedure, which completes one minor version
// before it starts the next.
func (m migration) checkMinorUpgrade(r *review) []finding.Fault {
	if skipped := versioning.SkippedMinor(m.from, m.to.version); skipped != nil {
		return []finding.Fault{m.skippedMinorError(r, skipped)}
	}

	if m.step.Resumed {
		return []finding.Fault{m.to.report(m.step, finding.Fault{
			Severity: finding.Error,
			Code:     finding.UpgradePathBroken,
			Message:  fmt.Sprintf("the upgrade to GitLab %s has not finished, so %s cannot follow yet", m.from, m.to),
			Remedy:   "wait until status.version is " + m.step.Version,
		})}
	}

	upgradesChart := len(r.Steps) > 0
	if upgradesChart {
		return nil
	}
	if len(r.UpgradeGates) > 0 {
		return []finding.Fault{m.bypassedGatesError(r.UpgradeGates)}
	}

	message := fmt.Sprintf("GitLab goes from %s to %s with the same chart, "+
		"so the operator applies it at once, without window, preflight or backup", m.from, m.to)
	return []finding.Fault{m.to.report(m.step, finding.Fault{
		Severity:   finding.Warning,
		Code:       finding.UpgradePathBroken,
		Message:    message,
		Remedy:     "raise spec.version in the same change",
		Transition: true,
	})}
}

// bypassedGatesError reports a new version that would migrate the database without the precautions in the spec.
func (m migration) bypassedGatesError(fields []string) finding.Fault {
	const format = "GitLab would go from %s to %s with the same chart, which migrates the database at once and skips %s"
	gates := strings.Join(fields, " and ")

	fault := m.to.report(m.step, finding.Fault{
		Severity: finding.Error,
		Code:     finding.UpgradePathBroken,
		Message:  fmt.Sprintf(format, m.from, m.to, gates),
	})
	if !m.to.pinned {
		fault = fault.Advise("keep the pinned version")
	}
	return fault.Advise("raise spec.version in the same change").
		Advise("to migrate now, make a backup yourself, and remove " + gates + " for this change")
}

func (m migration) skippedMinorError(r *review, skipped *semver.Version) finding.Fault {
	const format = "GitLab must be upgraded one minor at a time, but with chart %s it would go from %s to %s"
	fault := m.to.report(m.step, finding.Fault{
		Severity: finding.Error,
		Code:     finding.UpgradePathBroken,
		Message:  fmt.Sprintf(format, m.step.Version, m.from, m.to),
	})

	if !m.to.pinned {
		return fault.Advise(fmt.Sprintf("set global.gitlabVersion to the latest %s.x first", majorMinor(skipped)))
	}
	if len(r.Steps) > 1 {
		fault = fault.Advise("remove this value, so that each chart on the way runs its own version")
	}

	remedy := fmt.Sprintf("go to the latest %s.x first", majorMinor(skipped))
	if len(r.Steps) == 0 {
		// With the same chart, the new images would be applied without window, preflight or backup.
		remedy += ", and raise the chart's version in the same change"
	}
	return fault.Advise(remedy)
}

// checkMixedVersions reports the components that run a different GitLab version than the database migrations.
func checkMixedVersions(r *review, migrations componentImage, step Step) []finding.Fault {
	if r.Settings.Value("gitlab.migrations.enabled") == false {
		return nil // The migrations run elsewhere, with an unknown image.
	}

	var faults []finding.Fault
	for _, component := range []string{"webservice", "sidekiq", "toolbox"} {
		image := resolveImage(r, component, step)
		if r.Settings.Value("gitlab."+component+".enabled") == false || !image.differsFrom(migrations) {
			continue
		}

		// If the component has no tag of its own, the migrations are the exception.
		cause := image
		if tag, _ := r.Settings.Written(imageTagPath(component)); tag == nil || tag == "" {
			cause = migrations
		}

		fault := cause.report(step, mixedVersionFault(component, image, migrations, step))
		repeatsField := len(faults) > 0 && faults[len(faults)-1].Field == fault.Field
		if !repeatsField {
			faults = append(faults, fault)
		}
	}
	return faults
}

func mixedVersionFault(component string, image, migrations componentImage, step Step) finding.Fault {
	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.UpgradePathBroken,
		Message: fmt.Sprintf("with chart %s, %s would run GitLab %s, but the migrations would run %s",
			step.Version, component, image, migrations),
		Remedy: "give all components the same version: " +
			"remove their image tags, and set global.gitlabVersion if you need to pin it",
	}

	// A different patch release still works, and the toolbox serves no requests.
	if component != "toolbox" && !versioning.SameMinor(image.version, migrations.version) {
		fault.Severity = finding.Error
	}
	if image.version.LessThan(migrations.version) {
		fault.Code = finding.VersionDowngrade
	}
	return fault
}

// majorMinor formats version 19.3.1 as "19.3".
func majorMinor(version *semver.Version) string {
	return fmt.Sprintf("%d.%d", version.Major(), version.Minor())
}
