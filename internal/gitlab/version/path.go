package version

import (
	"fmt"
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// PathError says that an upgrade needs charts that do not exist: each minor in between has to be applied.
type PathError struct {
	// From and To are where the upgrade begins and ends.
	From, To string
	// Missing are the minors without a chart, such as 10.4.
	Missing []string
}

// Error names the minors that are missing.
func (e *PathError) Error() string {
	return fmt.Sprintf("the upgrade from chart %s to %s goes through each minor, and there is no chart of %s", e.From, e.To, strings.Join(e.Missing, ", "))
}

// Path returns the versions that an instance goes through from the one that is applied to another one, which is the last: GitLab is
// upgraded minor by minor. In between it takes the newest available patch of each minor, and the version begun, if any, of its own.
// It is empty where there is nothing to go through. The error is a *PathError, or says that one of the versions cannot be read.
func Path(from, begun, to string, available []string) ([]string, error) {
	at, err := semver.StrictNewVersion(from)
	if err != nil {
		return nil, fmt.Errorf("read the version that ran: %w", err)
	}
	target, err := semver.StrictNewVersion(to)
	if err != nil {
		return nil, fmt.Errorf("read the target version: %w", err)
	}
	if !target.GreaterThan(at) {
		return nil, nil
	}
	versions := versioning.Releases(available)
	var path []string
	if v, err := semver.StrictNewVersion(begun); err == nil {
		versions = append([]*semver.Version{v}, versions...)
		if LaterPatch(begun, from) && !versioning.SameMinor(at, target) {
			path = append(path, begun) // The hop to a patch ends before the next minor begins.
		}
	}
	broken := &PathError{From: from, To: to}
	for next := versioning.MinorAfter(at); !versioning.SameMinor(at, target) && !versioning.SameMinor(next, target) && next.LessThan(target); next = versioning.MinorAfter(next) {
		if newest := newestOf(versions, next); newest != nil {
			path = append(path, newest.Original())
		} else if broken.Missing = append(broken.Missing, fmt.Sprintf("%d.%d", next.Major(), next.Minor())); len(broken.Missing) == maxMissing {
			break // A major that is a typing error would name thousands.
		}
	}
	if len(broken.Missing) > 0 {
		return nil, broken
	}
	return append(path, to), nil
}

// maxMissing is how many missing minors an error names.
const maxMissing = 12

// LaterPatch reports whether a version is a later one of the same minor as another.
func LaterPatch(text, of string) bool {
	a, errA := semver.StrictNewVersion(text)
	b, errB := semver.StrictNewVersion(of)
	return errA == nil && errB == nil && versioning.SameMinor(a, b) && a.GreaterThan(b)
}
