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

func isGitLabCore(r *compare.ReleaseNode) bool { return r.GitOps == nil && r.Key.Kind == "gitlabcore" }

func rendersGitLab(r *compare.ReleaseNode) bool {
	return r != nil && r.Rendered != nil && (isGitLabCore(r) || installsGitLab(r))
}

// renamedGitLabs finds a GitLab that continues on the database of a removed one, with Secrets that
// are generated for its new name.
func renamedGitLabs(_ context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, r := range c.Head.Releases {
		if r.InOtherRevision != nil || !rendersGitLab(r) {
			continue
		}
		for _, old := range c.Base.Releases {
			if old.InOtherRevision != nil || !rendersGitLab(old) || !old.Resource.IsKnownInBothRevisions() ||
				!old.Resource.SharesAPIServer(r.Resource) {
				continue
			}
			for _, f := range freshKeys(old, r) {
				out = append(out, Finding{Fault: f, Entry: r.Entry})
			}
		}
	}

	return out
}

func freshKeys(old, r *compare.ReleaseNode) []finding.Fault {
	annotations := r.Resource.GetAnnotations()
	moved := old.Key.Namespace != r.Key.Namespace
	if isGitLabCore(r) && !moved && annotations[annotationUseDatabaseOf] == old.Key.Name {
		return nil
	}

	changes := binding.KeysLeftBehind(boundPlaces(old), boundPlaces(r), old.Key.Namespace, r.Key.Namespace)
	// Whoever wrote the name of a Secret brings it along to another namespace.
	changes = slices.DeleteFunc(changes, func(change binding.Change) bool {
		return moved && slices.ContainsFunc(r.Effective.Leaves(), func(leaf values.Leaf) bool {
			name, isText := leaf.Value.(string)
			return isText && name == change.To.SecretName()
		})
	})
	// The operator guards its own kind, and the files do not show a Secret that was copied to another namespace.
	for i := range changes {
		isKnown := !mayHaveOtherData(old, changes[i].Kind) && !mayHaveOtherData(r, changes[i].Kind)
		changes[i].Refused = changes[i].Refused && !isGitLabCore(r) && !moved && isKnown
	}

	faults := binding.Faults(changes, binding.Context{
		Before:   old.Effective,
		After:    old.Effective,
		Hidden:   hasSecretValues(old) || hasSecretValues(r),
		Accepted: annotations[binding.AnnotationAccept],
		Field:    "metadata.name",
	})
	for i := range faults {
		faults[i].Message = "it takes over the database of " + old.Resource.String() + ", but " + faults[i].Message
		if isGitLabCore(r) && !moved {
			faults[i] = withLastStep(faults[i], finding.Step{
				Do:   "add the annotation",
				Copy: annotationUseDatabaseOf + ": " + old.Key.Name,
			})
		}
	}

	return faults
}

// mayHaveOtherData reports whether unknown values can give a release another database, or other keys of a kind.
func mayHaveOtherData(r *compare.ReleaseNode, keys binding.Kind) bool {
	database := []string{"global.psql.host", "global.psql.port", "global.psql.database", "global.psql.main"}

	in, isGitLab := r.GitLabInput()

	return isGitLab && in.Current.MayHaveUnknown(slices.Concat(database, keys.Values()))
}

// isRenamedGitaly reports whether the replacement of a StatefulSet is reported as DataDetached,
// which has an acceptance of its own.
func isRenamedGitaly(c *compare.Comparison, ch *compare.Change) bool {
	u := c.UpgradeOf(ch.After)
	if u == nil || u.Before != ch.Before.Release || !rendersGitLab(u.Before) || !rendersGitLab(u.After) {
		return false
	}
	return boundPlaces(u.After).ReportsRenameOf(ch.Before.Unstructured)
}

func installsGitLab(r *compare.ReleaseNode) bool {
	if r.GitOps == nil {
		return false
	}
	_, found := gitops.GitLabOf(r.Tools, r.Chart, r.Effective)
	return found
}

func hasSecretValues(r *compare.ReleaseNode) bool {
	return slices.ContainsFunc(r.Effective.Leaves(), func(leaf values.Leaf) bool { return leaf.Origin.Sensitive })
}

func boundPlaces(r *compare.ReleaseNode) binding.Set {
	return binding.Of(r.Rendered.WithHooks(), r.Key.Namespace)
}

// withLastStep adds a step to the last fix of a finding, which is the fix that makes the change.
func withLastStep(f finding.Fault, step finding.Step) finding.Fault {
	fixes := f.AllFixes()
	last := &fixes[len(fixes)-1]
	if len(last.Steps) == 0 {
		*last = finding.Fix{When: last.When, Steps: []finding.Step{{Do: last.Do, Copy: last.Copy}}}
	}

	last.Steps = append(slices.Clip(last.Steps), step)
	return f.WithoutFixes().WithFix(fixes...)
}
