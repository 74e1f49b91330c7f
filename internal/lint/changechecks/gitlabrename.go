package changechecks

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// annotationUseDatabaseOf makes the operator wait for the Secrets of the GitLabCore that it names.
const annotationUseDatabaseOf = "operator.gitlab.com/use-database-of"

// checkRenamedGitLabs reports a new GitLab release that uses the database of a removed release. The names of the
// generated Secrets follow the release name, so the new release gets new keys that cannot decrypt the stored data.
func checkRenamedGitLabs(_ context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, added := range comparison.Head.Releases {
		for _, removed := range comparison.Base.Releases {
			if !mayLeaveKeysOf(added, removed) || !rendersGitLab(added) || !rendersGitLab(removed) {
				continue
			}
			if !removed.Resource.IsKnownInBothRevisions() || !removed.Resource.SharesAPIServer(added.Resource) {
				continue
			}

			for _, fault := range lostKeyFaults(removed, added) {
				findings = append(findings, Finding{Fault: fault, Entry: added.Entry})
			}
		}
	}

	return findings
}

// mayLeaveKeysOf reports whether a release may take the place of another one without its Secrets. So may the release
// of a resource that only gets another target namespace. The rules for an upgrade cover another release name.
func mayLeaveKeysOf(added, removed *compare.ReleaseNode) bool {
	if added.InOtherRevision == removed {
		return added.Key.Namespace != removed.Key.Namespace && added.Key.Name == removed.Key.Name
	}
	return added.InOtherRevision == nil && removed.InOtherRevision == nil
}

// lostKeyFaults returns the faults for the keys that the added release does not take over from the removed release.
func lostKeyFaults(removed, added *compare.ReleaseNode) []finding.Fault {
	annotations := added.Resource.GetAnnotations()
	supportsAnnotation := isGitLabCore(added) && removed.Key.Namespace == added.Key.Namespace
	if supportsAnnotation && annotations[annotationUseDatabaseOf] == removed.Key.Name {
		return nil
	}

	faults := binding.Faults(changedKeySecrets(removed, added), binding.Context{
		Before:   removed.Effective,
		After:    removed.Effective,
		Hidden:   hasSecretValues(removed) || hasSecretValues(added),
		Accepted: annotations[binding.AnnotationAccept],
		Field:    "metadata.name",
	})

	annotate := finding.Step{Do: "add the annotation", Copy: annotationUseDatabaseOf + ": " + removed.Key.Name}
	for i := range faults {
		if added.InOtherRevision == nil {
			faults[i].Message = "it takes over the database of " + removed.Resource.String() + ", but " + faults[i].Message
		} else {
			faults[i].Field = "spec"
		}
		if supportsAnnotation {
			faults[i] = withLastStep(faults[i], annotate)
		}
		if removed.Key.Namespace != added.Key.Namespace && faults[i].Severity == finding.Error {
			faults[i] = faults[i].Advise("copy the Secret to the new namespace, and name it in the values " +
				"(for the Rails keys, in global.railsSecrets.secret)")
		}
	}

	return faults
}

// changedKeySecrets returns the Secrets with keys that differ between two releases on the same database.
func changedKeySecrets(removed, added *compare.ReleaseNode) []binding.Change {
	oldNamespace := removed.Key.Namespace
	newNamespace := added.Key.Namespace
	changes := binding.KeysLeftBehind(dataLocations(removed), dataLocations(added), oldNamespace, newNamespace)

	changesNamespace := oldNamespace != newNamespace
	if changesNamespace {
		// A user who names a Secret in the values is expected to copy it to the new namespace.
		changes = slices.DeleteFunc(changes, func(change binding.Change) bool {
			return hasStringValue(added, change.To.SecretName())
		})
	}

	// Within one namespace, the operator protects a GitLabCore itself.
	if isGitLabCore(added) && !changesNamespace {
		for i := range changes {
			changes[i].Refused = false
		}
	}

	return changes
}

// isRenamedGitaly reports whether the rules for GitLab report the replacement of a StatefulSet as DataDetached.
// That finding is accepted in its own way, so other checks must not repeat it.
func isRenamedGitaly(comparison *compare.Comparison, change *compare.Change) bool {
	upgrade := comparison.UpgradeOf(change.After)
	if upgrade == nil || upgrade.Before != change.Before.Release {
		return false
	}
	if !rendersGitLab(upgrade.Before) || !rendersGitLab(upgrade.After) {
		return false
	}

	return dataLocations(upgrade.After).ReportsRenameOf(change.Before.Unstructured)
}

// rendersGitLab reports whether a release, which may be nil, has been rendered and installs GitLab's chart.
func rendersGitLab(release *compare.ReleaseNode) bool {
	if release == nil || release.Rendered == nil {
		return false
	}
	if release.GitOps == nil {
		return isGitLabCore(release)
	}

	_, found := gitops.GitLabOf(release.Tools, release.Chart, release.Effective)
	return found
}

// isGitLabCore reports whether the operator installs a release for a GitLabCore.
func isGitLabCore(release *compare.ReleaseNode) bool {
	return release.GitOps == nil && release.Key.Kind == "gitlabcore"
}

func hasSecretValues(release *compare.ReleaseNode) bool {
	return slices.ContainsFunc(release.Effective.Leaves(), func(leaf values.Leaf) bool { return leaf.Origin.Sensitive })
}

func hasStringValue(release *compare.ReleaseNode, text string) bool {
	return slices.ContainsFunc(release.Effective.Leaves(), func(leaf values.Leaf) bool { return leaf.Value == text })
}

// dataLocations returns where a rendered GitLab keeps its data and keys, such as its database and its Secrets.
func dataLocations(release *compare.ReleaseNode) binding.Set {
	return binding.Of(release.Rendered.WithHooks(), release.Key.Namespace)
}

// withLastStep appends a step to the last fix of a fault, which is the fix that goes ahead with the change.
func withLastStep(fault finding.Fault, step finding.Step) finding.Fault {
	fixes := fault.AllFixes()
	last := &fixes[len(fixes)-1]
	if len(last.Steps) == 0 {
		// The single action of the fix becomes its first step.
		*last = finding.Fix{When: last.When, Steps: []finding.Step{{Do: last.Do, Copy: last.Copy}}}
	}

	last.Steps = append(slices.Clip(last.Steps), step)
	return fault.WithoutFixes().WithFix(fixes...)
}
