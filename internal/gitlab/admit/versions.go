package admit

import (
	"context"
	"errors"
	"fmt"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ReferencedVersions checks the data of a ConfigMap for the GitLabCores of its namespace that read their version from it. Only a key
// that changes counts, so that a wrong one keeps no other from being changed. A downgrade and a text that is no version are errors;
// what may still come right, such as a chart that is not there yet, is a warning.
func (r *Reviewer) ReferencedVersions(ctx context.Context, namespace, name string, next, stored map[string]string) (finding.Verdict, error) {
	instances, err := r.Facts.Instances(ctx, namespace)
	if err != nil {
		return finding.Verdict{}, fmt.Errorf("list who reads a version from ConfigMap %s: %w", name, err)
	}
	var found Review
	for i := range instances {
		core := &instances[i]
		ref := core.Spec.Version.VersionRef
		if !readsVersion(core, name) {
			continue
		}
		before, had := stored[ref.Key]
		if after, has := next[ref.Key]; before == after && had == has {
			continue
		}
		faults, err := r.referencedVersion(core, next)
		if err != nil {
			return finding.Verdict{}, err
		}
		for _, f := range faults {
			f.Field, f.Message = values.Path{"data", ref.Key}.String(), "GitLabCore "+core.Name+": "+f.Message
			found.Verdict.Add(f)
		}
	}
	return found.listed().Verdict, nil
}

// readsVersion reports whether a GitLabCore reads its version from a ConfigMap, and stays.
func readsVersion(core *v2alpha1.GitLabCore, name string) bool {
	spec := core.Spec.Version
	return spec.Type == v2alpha1.VersionStatic && spec.Version == "" && spec.VersionRef != nil && spec.VersionRef.Name == name &&
		spec.VersionRef.Key != "" && core.DeletionTimestamp.IsZero()
}

// referencedVersion checks what a ConfigMap says to one GitLabCore. The values are left out: what is wrong with them is not for who
// writes the ConfigMap to know.
func (r *Reviewer) referencedVersion(core *v2alpha1.GitLabCore, data map[string]string) ([]finding.Fault, error) {
	stays := finding.Because("the instance keeps its running version until this is fixed")
	target, err := version.Resolve(core.Spec.Version, version.Referenced{Found: true, Data: data})
	if unresolved, ok := errors.AsType[*version.ReferenceError](err); ok {
		f := finding.Fault{Code: finding.VersionUnresolved, Message: unresolved.Text}
		if unresolved.Missing { // As with a ConfigMap that is deleted.
			f = f.Lower(stays)
		}
		return []finding.Fault{f}, nil
	} else if err != nil {
		return nil, fmt.Errorf("read the version of GitLabCore %s: %w", core.Name, err)
	}
	in, err := plan.Inputs{Resource: plan.OfGitLabCore(core), Audience: plan.ResourceReaders}.At(r.Facts, target)
	if err != nil {
		return nil, fmt.Errorf("check version %s of GitLabCore %s: %w", target, core.Name, err)
	}
	faults := append(in.UpgradeFaults(), in.PatchFaults(r.Facts)...)
	if found := gitlabchart.UnmaintainedMinor(in.Target, "spec.version", plan.GitLabReleases(r.Facts).Versions); found != nil {
		faults = append(faults, *found)
	}
	return finding.Soften(faults, stays, func(f finding.Fault) bool {
		return f.Code != finding.VersionDowngrade
	}), nil
}
