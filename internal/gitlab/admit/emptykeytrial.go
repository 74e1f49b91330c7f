package admit

import (
	"context"
	"maps"
	"slices"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxEmptyKeyTrials limits how many empty keys of a resource are traced, because each costs a render.
const maxEmptyKeyTrials = 3

// traceEmptyKeys finds the findings of a review that follow from an empty key, by reviewing the resource without it.
// A key is not traced if its warning is accepted, or is withheld because the key is in an object that the reader may
// not see.
func (r *Reviewer) traceEmptyKeys(ctx context.Context, s *subject, review Review) emptyKeys {
	if s.request.NoRender || !hasCode(review.Verdict.Faults, finding.ShadowedField) {
		return nil
	}

	var keys emptyKeys
	var removed []values.Path
	unexplained := review.traceableFaults()

	// The CLI keeps every warning. An ignore or the base revision may hide the finding that would take its place.
	keepsWarnings := s.plan.Audience == plan.FileOwner
	if keepsWarnings {
		unexplained = finding.Verdict{Faults: unexplained}.Errors()
	}

	for _, shadow := range s.plan.Effective.Shadows() {
		warningIndex := slices.IndexFunc(review.Verdict.Faults, func(fault finding.Fault) bool {
			return fault.Code == finding.ShadowedField && fault.Field == shadow.Origin().Field
		})
		if !shadow.EmptyKey || warningIndex < 0 {
			continue
		}
		if len(unexplained) == 0 || len(removed) == maxEmptyKeyTrials {
			break
		}

		// The earlier keys stay removed, since two keys can cause the same finding.
		removed = append(removed, shadow.Path)
		remaining, isComplete := r.reviewWithoutNulls(ctx, s, removed)
		if !isComplete {
			continue
		}
		if s.plan.Rendered != nil && hasNewError(review.Verdict, remaining) {
			continue // The release depends on the key, so removing the key is no fix.
		}

		var consequences []finding.Fault
		unexplained, consequences = splitByExisting(remaining.Faults, unexplained)
		keys = append(keys, emptyKey{
			warning:      review.Verdict.Faults[warningIndex],
			consequences: finding.Identities(consequences),
			keepsWarning: keepsWarnings,
		})
	}
	return keys
}

// traceableFaults returns the findings that an empty key may replace. An administrator's policy keeps its own words,
// a skipped check stays visible, and Outcome has to recognize the errors that it leaves to the API server.
func (r Review) traceableFaults() []finding.Fault {
	keptCodes := []finding.Code{
		finding.ShadowedField,
		finding.PolicyViolated,
		finding.PolicyUndecided,
		finding.AcceptUnused,
		finding.AcceptInvalid,
	}

	return slices.DeleteFunc(slices.Clone(r.Verdict.Faults), func(fault finding.Fault) bool {
		isLeftToAPIServer := slices.ContainsFunc(r.errors[byAPIServer], fault.Equal)
		return slices.Contains(keptCodes, fault.Code) || fault.Unchecked != "" || isLeftToAPIServer
	})
}

// hasNewError reports whether a trial has an error that the original verdict lacks.
func hasNewError(original, trial finding.Verdict) bool {
	return slices.Contains(finding.Existing(original.Faults, trial.Errors()), false)
}

// splitByExisting separates the findings that a trial has too from those that it lacks.
func splitByExisting(trial, faults []finding.Fault) (shared, gone []finding.Fault) {
	trialIdentities := finding.Identities(trial)
	for i, identity := range finding.Identities(faults) {
		if slices.Contains(trialIdentities, identity) {
			shared = append(shared, faults[i])
		} else {
			gone = append(gone, faults[i])
		}
	}
	return shared, gone
}

// reviewWithoutNulls reviews the subject again, as if the user had removed the nulls at some paths of the values.
// Errors are not returned, because an incomplete trial only leaves the findings as they are.
func (r *Reviewer) reviewWithoutNulls(
	ctx context.Context, s *subject, paths []values.Path,
) (verdict finding.Verdict, isComplete bool) {
	reviewer := *r
	reviewer.Tools.Unfinished = &atomic.Bool{}
	reviewer.Tools.Untraced = &atomic.Bool{}

	request, err := s.requestWithoutNulls(paths)
	if err != nil {
		return finding.Verdict{}, false
	}
	trial, err := reviewer.subjectOf(request)
	if err != nil {
		return finding.Verdict{}, false
	}

	// The trial is compared with the same release, which is rendered only once.
	trial.baseline = s.baseline
	trial.storedOnce.Do(func() { trial.stored = s.storedSubject(ctx, decoded) })

	if err := trial.prepare(ctx, gathered); err != nil {
		return finding.Verdict{}, false
	}
	trial.plan.References = slices.Clone(trial.plan.References)
	for i, reference := range trial.plan.References {
		trial.plan.References[i].Tree = withoutNulls(reference.Tree, paths)
	}

	review, err := trial.run(ctx)
	if err != nil {
		return finding.Verdict{}, false
	}

	isUnfinished := reviewer.Tools.Unfinished.Load() || trial.unread != nil || ctx.Err() != nil
	return trial.applyAccepted(review).Verdict, trial.plan.Rendered != nil && !isUnfinished
}

// requestWithoutNulls returns the subject's request without the nulls at some paths of spec.chart.values.
func (s *subject) requestWithoutNulls(paths []values.Path) (Request, error) {
	pathsInResource := make([]values.Path, len(paths))
	for i, path := range paths {
		pathsInResource[i] = slices.Concat(values.Path{"spec", "chart", "values"}, path)
	}

	request := s.request
	if !s.hasCallerInputs() {
		request.New = &unstructured.Unstructured{Object: withoutNulls(request.New.Object, pathsInResource)}
		return request, nil
	}

	inputs := *request.Inputs
	request.Inputs = &inputs

	var err error
	inputs.Resource, _, err = read(&unstructured.Unstructured{Object: withoutNulls(s.object.Object, pathsInResource)})
	return request, err
}

// withoutNulls returns a tree without the nulls at some paths. It leaves its argument unchanged.
func withoutNulls(tree map[string]any, paths []values.Path) map[string]any {
	for _, path := range paths {
		key := path[0]
		value, isSet := tree[key]
		child, isMap := value.(map[string]any)

		switch {
		case len(path) == 1 && isSet && value == nil:
			tree = maps.Clone(tree)
			delete(tree, key)
		case len(path) > 1 && isMap:
			tree = maps.Clone(tree)
			tree[key] = withoutNulls(child, []values.Path{path[1:]})
		}
	}
	return tree
}
