package version

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/Masterminds/semver/v3"
	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// Running is what is known of an instance that ran.
type Running struct {
	// Version is the one below which it does not go, empty where nothing ran.
	Version string
	// Target is the version that an upgrade goes to which is under way, empty for none.
	Target string
}

// RunningOf reads the status of an instance. It keeps its target during an upgrade and its backup, and while it waits for its Secrets.
func RunningOf(status *v2alpha1.GitLabCoreStatus) Running {
	running := Running{Version: status.RanVersion()}
	initialized := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionInitialized)
	waitsForSecrets := initialized != nil && initialized.Reason == v2alpha1.ReasonWaitingForSecrets && !looksAhead(status)
	backsUp := status.Upgrade != nil && status.Upgrade.Step == v2alpha1.UpgradeBackup
	if status.Upgrading() || backsUp || waitsForSecrets {
		running.Target = status.TargetVersion
	}
	return running
}

// looksAhead reports whether an instance goes on resolving its version while a Secret is lost. With its target kept, values that
// came with a later version would be applied to the running chart once the Secret is back.
func looksAhead(status *v2alpha1.GitLabCoreStatus) bool {
	has := func(conditionType, reason string) bool {
		c := apimeta.FindStatusCondition(status.Conditions, conditionType)
		return c != nil && c.Reason == reason
	}
	generated := slices.Contains(status.RenderedKinds, v2alpha1.GroupVersion.String()+"/"+v2alpha1.KindGitLabSecrets)
	lost := has(v2alpha1.ConditionKeysPresent, v2alpha1.ReasonSecretLost) || has(v2alpha1.ConditionKeysPresent, v2alpha1.ReasonSecretMissing)
	return has(v2alpha1.ConditionProgressing, v2alpha1.ReasonValuesHeld) || lost && !generated
}

// UnreleasedError says that no chart has a version that the type could select.
type UnreleasedError struct {
	// Wanted is the minor or major that the type follows, such as 10.4.
	Wanted string
	// Available are the versions there are, the newest first.
	Available []string
}

// Error returns the whole sentence.
func (e *UnreleasedError) Error() string {
	if len(e.Available) == 0 {
		return "no chart of " + e.Wanted + " found"
	}
	return fmt.Sprintf("no chart of %s found; the newest is %s", e.Wanted, e.Available[0])
}

// Offsets of the types behind the newest minor. GitLab supports three minors.
const (
	behindPrevious        = 1
	behindOldestSupported = 2
)

// Follow chooses among released versions for the types Patch, Latest, Previous and OldestSupported. Minors are counted downward
// from the newest one of any major; of the major that the spec names it takes the newest minor that is as far behind, or else the
// first. Pre-releases are never chosen. An instance ahead of what its type selects takes the patches of its own minor, and an
// upgrade under way keeps its target, as long as that is of the major or minor that the spec names.
func Follow(spec v2alpha1.VersionSpec, released []string, running Running) (string, error) {
	if spec.Minor == "" && spec.Major == 0 {
		return "", ErrUnset
	}
	if follows(spec, running.Target) {
		return running.Target, nil
	}
	versions := versioning.Releases(released)
	selected, err := selection(spec, versions)
	if err != nil || running.Version == "" {
		return original(selected), err
	}
	ran, err := semver.StrictNewVersion(running.Version)
	if err != nil {
		return "", fmt.Errorf("read the version that ran: %w", err)
	}
	if !selected.LessThan(ran) {
		return selected.Original(), nil
	}
	if own := newestOf(versions, ran); own != nil && own.GreaterThan(ran) {
		return own.Original(), nil
	}
	return running.Version, nil
}

// follows reports whether a version is of the major or minor that a type follows.
func follows(spec v2alpha1.VersionSpec, text string) bool {
	v, err := semver.StrictNewVersion(text)
	if err != nil {
		return false
	}
	if spec.Type == v2alpha1.VersionPatch {
		return spec.Minor == fmt.Sprintf("%d.%d", v.Major(), v.Minor())
	}
	return v.Major() == uint64(max(spec.Major, 0))
}

func original(v *semver.Version) string {
	if v == nil {
		return ""
	}
	return v.Original()
}

// selection is the version that a type selects where nothing ran.
func selection(spec v2alpha1.VersionSpec, versions []*semver.Version) (*semver.Version, error) {
	if spec.Type == v2alpha1.VersionPatch {
		if minor, err := semver.StrictNewVersion(spec.Minor + ".0"); err == nil {
			if found := newestOf(versions, minor); found != nil {
				return found, nil
			}
		}
		return nil, &UnreleasedError{Wanted: spec.Minor, Available: originals(versions)}
	}
	behind := map[v2alpha1.VersionType]int{v2alpha1.VersionPrevious: behindPrevious, v2alpha1.VersionOldestSupported: behindOldestSupported}[spec.Type]
	var first *semver.Version
	for i, newest := range newestOfMinors(versions) {
		if newest.Major() != uint64(max(spec.Major, 0)) {
			continue
		}
		if first = newest; i >= behind {
			return newest, nil
		}
	}
	if first == nil {
		return nil, &UnreleasedError{Wanted: strconv.Itoa(int(spec.Major)), Available: originals(versions)}
	}
	return first, nil
}

// newestOf returns the newest patch of the minor that another version belongs to, nil for none.
func newestOf(versions []*semver.Version, of *semver.Version) *semver.Version {
	if i := slices.IndexFunc(versions, func(v *semver.Version) bool { return versioning.SameMinor(v, of) }); i >= 0 {
		return versions[i]
	}
	return nil
}

// newestOfMinors returns the newest patch of each minor, the newest minor first.
func newestOfMinors(versions []*semver.Version) []*semver.Version {
	return slices.CompactFunc(slices.Clone(versions), versioning.SameMinor)
}

func originals(versions []*semver.Version) []string {
	out := make([]string, 0, len(versions))
	for _, v := range versions {
		out = append(out, v.Original())
	}
	return out
}
