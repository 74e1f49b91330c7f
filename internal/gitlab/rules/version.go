package rules

import (
	"fmt"
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

const (
	fieldType       = "spec.version.type"
	fieldVersion    = "spec.version.version"
	fieldVersionRef = "spec.version.versionRef"
)

// versionField is where the person wrote the version, or where it is read from.
func versionField(spec v2alpha1.VersionSpec) string {
	switch {
	case spec.Type != v2alpha1.VersionStatic:
		return fieldType
	case spec.VersionRef != nil:
		return fieldVersionRef
	}
	return fieldVersion
}

// VersionIsNotSemantic refuses a version that is not major.minor.patch. The content of a ConfigMap is never quoted: who
// may write the resource need not be allowed to read it.
func VersionIsNotSemantic(spec v2alpha1.VersionSpec, target string) []finding.Fault {
	if target == "" {
		return nil
	}
	if _, err := semver.StrictNewVersion(target); err == nil {
		return nil
	}
	if spec.VersionRef != nil {
		return []finding.Fault{{
			Code: finding.VersionInvalid, Field: fieldVersionRef, Value: finding.Digest(target),
			Message: fmt.Sprintf("key %s of ConfigMap %s must hold a semantic version such as 10.4.1",
				spec.VersionRef.Key, spec.VersionRef.Name),
		}}
	}
	text := fmt.Sprintf("must be a semantic version such as 10.4.1 (found %q)", target)
	if bare := strings.TrimLeft(target, "vV"); bare != target {
		if _, err := semver.StrictNewVersion(bare); err == nil {
			text = fmt.Sprintf("must be a semantic version: write %s without the leading v (found %q)", bare, target)
		}
	}
	return []finding.Fault{{Code: finding.VersionInvalid, Field: versionField(spec), Value: finding.Digest(target), Message: text}}
}

// DowngradeOfAppliedVersion refuses a target below the version that ran. A pre-release is below its release.
func DowngradeOfAppliedVersion(spec v2alpha1.VersionSpec, target, ran *semver.Version) []finding.Fault {
	if !target.LessThan(ran) {
		return nil
	}
	return []finding.Fault{finding.Fault{
		Code: finding.VersionDowngrade, Field: versionField(spec), Value: finding.Digest(target.Original()), Transition: true,
		Message: fmt.Sprintf("cannot downgrade GitLab from chart %s to %s", ran.Original(), target.Original()),
	}.Advise("use " + ran.Original() + " or later")}
}

// AppliedVersionUnreadable refuses a change of the version while nobody can tell what ran.
func AppliedVersionUnreadable(spec v2alpha1.VersionSpec, ran string) []finding.Fault {
	return []finding.Fault{{
		Code: finding.VersionInvalid, Field: versionField(spec), Value: finding.Digest(ran), Transition: true,
		Message: fmt.Sprintf("cannot change while status.version is not a semantic version (found %q): "+
			"the operator cannot rule out a downgrade", ran),
		Notes: []string{"you can still change other fields"},
	}}
}
