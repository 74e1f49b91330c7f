package changechecks

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// possibleForcedLosses warns of data that a force setting may delete, although no immutable field is known to change.
func possibleForcedLosses(ctx context.Context, c *compare.Comparison, ch *compare.Change) []Finding {
	if ch.After.ApplyRule().RecreatesRefused {
		if findings := forcedInvalid(c, ch); len(findings) > 0 {
			return findings
		}
	}

	return forcedCustomResource(ctx, c, ch)
}

// forcedCustomResource warns when a custom resource with data gets another spec under a force setting.
// The files do not show what its operator refuses. CloudNativePG, for example, refuses smaller storage.
func forcedCustomResource(ctx context.Context, c *compare.Comparison, ch *compare.Change) []Finding {
	live := ch.Before
	isBuiltIn := apiserver.IsBuiltIn(live.GroupVersionKind()) || live.Kind == deploy.KindCRD
	if isBuiltIn || !live.HoldsData() || !isForced(ch) {
		return nil
	}

	field, changed := firstSpecChange(ch)
	if !changed {
		return nil
	}

	fix := fixWithSteps(toKeep, deployFirstStep("a commit that turns the force setting off"))
	if !live.ApplyRule().RecreatesRefused {
		fix = finding.Fix{Do: "keep the force setting off"}
	}

	fault := dataLossFault(live, "its spec changes, and the force setting recreates it after a refused update").WithFix(fix)
	edit := c.CausingEdits(ctx, ch, &field)[0]
	return []Finding{objectFinding(ch.After, edit, fault, compare.CertainUnless("its operator accepts the new spec"))}
}

// isForced reports whether an update may be sent with a force setting.
func isForced(ch *compare.Change) bool {
	if ch.After.ApplyRule().RecreatesRefused {
		return true
	}

	// A commit that turns the setting off can reach the owner before the owner's new spec does.
	early := ch.Before.Owner.OldSpecStep().Find(ch.Before)
	if early == nil || early.InOtherRevision == nil {
		return false
	}
	return early.SpecChanged() && early.InOtherRevision.ApplyRule().RecreatesRefused
}

// firstSpecChange returns the first changed field of the spec that the owner does not ignore.
func firstSpecChange(ch *compare.Change) (diff.Field, bool) {
	isIgnored := compare.IgnoredDifferences(ch.After)
	for _, field := range ch.Fields {
		if diff.IsWithin(field.Name, "spec") && !isIgnored(field) {
			return field, true
		}
	}

	return diff.Field{}, false
}
