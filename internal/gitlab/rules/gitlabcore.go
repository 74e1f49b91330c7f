package rules

import (
	"reflect"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// CheckGitLabCore returns the faults of a GitLabCore that passed its definition, in canonical order.
//
// Target is the chart version spec.version resolves to, "" when that is not known; a version written in the spec itself
// need not be given. Old is the stored object, nil on create; the reconciler gives the object itself. What ran is read
// off old, never off fresh, whose status anybody can write.
func CheckGitLabCore(fresh, old *v2alpha1.GitLabCore, target string) []finding.Fault {
	spec := fresh.Spec.Version
	if target == "" && spec.Type == v2alpha1.VersionStatic {
		target = spec.Version
	}
	faults := append(VersionIsNotSemantic(spec, target), WindowIsInvalid(fresh.Spec.Upgrade)...)
	faults = append(faults, WindowOpensOnDayOrWeekday(fresh.Spec.Upgrade)...)
	resolved, err := semver.StrictNewVersion(target)
	if err == nil {
		faults = append(faults, FieldsNeedNewerChart(fresh.Spec, target)...)
	}
	if old != nil && old.Status.RanVersion() != "" {
		faults = append(faults, transitions(fresh, old, resolved)...)
	}
	return finding.Verdict{Faults: faults}.Sorted().Faults
}

// transitions compares the target with the version that ran. When the fault lies in a ConfigMap somebody else owns and
// this update mends another field, it warns only: refusing would lock the resource until that other person acts.
func transitions(fresh, old *v2alpha1.GitLabCore, target *semver.Version) []finding.Fault {
	sameVersion := reflect.DeepEqual(fresh.Spec.Version, old.Spec.Version)
	ran, err := semver.StrictNewVersion(old.Status.RanVersion())
	if err != nil {
		if sameVersion {
			return nil
		}
		return AppliedVersionUnreadable(fresh.Spec.Version, old.Status.RanVersion())
	}
	if target == nil {
		return nil
	}
	faults := DowngradeOfAppliedVersion(fresh.Spec.Version, target, ran)
	for i := range faults {
		faults[i] = faults[i].WithFix(versioning.RestoreFix())
		if sameVersion && !reflect.DeepEqual(fresh.Spec, old.Spec) {
			faults[i] = faults[i].Lower(finding.Because("this edit does not change the version"))
		}
	}
	return faults
}
