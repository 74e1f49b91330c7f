package gitlabchart

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkPinnedImages warns about values that keep security patches away from GitLab's images. With a forgotten
// global.gitlabVersion, for example, a chart upgrade succeeds while the old GitLab keeps running.
func checkPinnedImages(r *review) []finding.Fault {
	appVersion := versioning.OfTag(r.AppVersion)
	if appVersion == nil || r.VersionRefused {
		return nil
	}

	var faults []finding.Fault
	reportedFields := map[string]bool{} // One value can pin many containers.
	for _, container := range gitLabContainers() {
		fault, found := checkPinnedImage(r, container, appVersion)
		if found && !reportedFields[fault.Field] {
			reportedFields[fault.Field] = true
			faults = append(faults, fault)
		}
	}
	return faults
}

// checkPinnedImage warns if a container's image is older than the chart's appVersion, or will fall behind when the
// operator installs the next patch release.
func checkPinnedImage(r *review, container gitLabContainer, appVersion *semver.Version) (finding.Fault, bool) {
	imageVersion := container.versionIn(r.Rendered.Objects)
	if imageVersion == nil && r.FollowsPatches {
		return checkUnversionedImage(r, container)
	}
	if imageVersion == nil || imageVersion.GreaterThan(appVersion) {
		return finding.Fault{}, false
	}

	origin, isPinned := findPinningValue(r, container, imageVersion)
	isUpToDate := imageVersion.Equal(appVersion)
	missesNextPatch := r.FollowsPatches && isPinned
	if isUpToDate && !missesNextPatch {
		return finding.Fault{}, false
	}

	var message string
	switch {
	case !r.canShowNames() || origin.Sensitive:
		message = "fixes the version of an image, so the chart's security patches do not reach it"
	case isUpToDate:
		message = fmt.Sprintf("keeps %s at GitLab %s, so the patches that spec.version follows will not reach it",
			container.name, imageVersion)
	default:
		message = fmt.Sprintf("keeps %s at GitLab %s, so it lacks the security patches of the chart's %s",
			container.name, imageVersion, appVersion)
	}

	origin.Field = cmp.Or(origin.Field, r.Fields.Images)
	fault := r.warn(warning{code: finding.ImagesHeldBack, id: container.tagPath, origin: origin, message: message})

	const removePin = "remove the version from the values, so that the images follow the chart"
	const hasRun = "if that version has run"
	switch {
	case !versioning.SameMinor(imageVersion, appVersion):
		return fault.WithFix(r.unpinFixes(hasRun, removePin)...), true
	case wouldUnpinningSkipGates(r, appVersion):
		return fault.WithFix(unpinWithoutGates(hasRun, r.PatchGates, removePin)...), true
	default:
		return fault.Advise(removePin), true
	}
}

// wouldUnpinningSkipGates reports whether removing the pin is refused, because it would migrate the database to the
// chart's patch without the backup or the approval.
func wouldUnpinningSkipGates(r *review, appVersion *semver.Version) bool {
	migrated, isPinned := r.MigrationsVersion()
	isBehind := isPinned && migrated != nil && migrated.LessThan(appVersion)
	return isBehind && len(r.PatchGates) > 0 && len(r.Steps) == 0
}

// findPinningValue returns the origin of the user's value that sets a container's image to imageVersion. It compares
// the versions because not every component follows global.gitlabVersion.
func findPinningValue(r *review, container gitLabContainer, imageVersion *semver.Version) (values.Origin, bool) {
	var matchingPaths []string
	for _, path := range []string{container.tagPath, "global.gitlabVersion"} {
		tag, _ := r.Settings.Written(path)
		version := versioning.OfTag(fmt.Sprint(tag))
		if version != nil && version.Equal(imageVersion) {
			matchingPaths = append(matchingPaths, path)
		}
	}
	return r.userValues().FirstSet(matchingPaths...)
}

// checkUnversionedImage warns if the user has set an image tag that is not a version, such as a branch or a digest.
// The age of that image is unknown, but no chart upgrade will replace it.
func checkUnversionedImage(r *review, container gitLabContainer) (finding.Fault, bool) {
	image := container.imageIn(r.Rendered.Objects)
	for _, path := range []string{container.tagPath, "global.gitlabVersion"} {
		origin, isSet := r.userValues().FirstSet(path)
		tag, _ := r.Settings.Written(path)
		if !isSet || !strings.Contains(image, fmt.Sprint(tag)) {
			continue
		}

		fixes := r.unpinFixes("if it runs an older minor", "remove the tag, so that the images follow the chart")
		return r.warn(warning{
			code:    finding.ImagesHeldBack,
			id:      container.tagPath,
			origin:  origin,
			message: "fixes the tag of an image, so the patches that spec.version follows will not reach it",
			fixes:   fixes,
		}), true
	}
	return finding.Fault{}, false
}

// unpinFixes advises raising a pinned version step by step before removing it. Removing it at once could skip a minor.
func (i Installer) unpinFixes(condition, removePin string) []finding.Fix {
	upgradesChart := len(i.Steps) > 0
	if len(i.UpgradeGates) == 0 || upgradesChart {
		return []finding.Fix{{Steps: []finding.Step{
			{Do: condition + ", first back up and raise it one minor at a time"},
			{Do: removePin},
		}}}
	}

	const raisePin = "raise the pinned version one minor at a time, and wait for Ready after each"
	return unpinWithoutGates(condition, i.UpgradeGates, removePin, finding.Step{Do: raisePin})
}

// unpinWithoutGates advises removing a pin while the gates are off, because they refuse a new version with the same
// chart. A pending upgrade must finish first, since removing the gates would start it.
func unpinWithoutGates(condition string, fields []string, removePin string, preparation ...finding.Step) []finding.Fix {
	gates := strings.Join(fields, " and ")
	steps := slices.Concat(
		[]finding.Step{{Do: "let any pending upgrade finish, and make a backup yourself"}, {Do: "remove " + gates}},
		preparation,
		[]finding.Step{{Do: removePin}, {Do: "wait for Ready, and restore " + gates}},
	)
	return []finding.Fix{{When: condition, Steps: steps}, {When: "otherwise", Do: removePin}}
}
