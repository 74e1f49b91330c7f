package chartcheck

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxRenames is how many trial renders may be spent on renaming unknown keys, for each problem.
const maxRenames = 3

// misnamed returns the misspelled or misplaced key that makes a render fail, or nil.
//
// If a chart requires database.username and the user wrote database.usernam, removing the wrong key changes nothing.
// A search by removal would blame a neighbour, such as database.enabled, so unknown keys are renamed first.
func (t *trace) misnamed(ctx context.Context, failed problem) values.Path {
	// Both errors are ignored, because CheckValues reports a chart that does not load.
	copiedKeys, _ := t.tools.Schemas.InCopiedMaps(ctx, t.release.Chart, t.release.Effective)
	unknownKeys, _ := t.tools.Schemas.Suspects(ctx, t.release.Chart, t.release.Effective)

	if cause := t.tryRenames(ctx, failed, slices.Concat(copiedKeys, unknownKeys)); cause != nil {
		t.replaced = true // Stop tracing, since the chart would fail in the same way without the key.
		return cause
	}

	// A chart that loops over a map may also reject the keys that it does not know.
	if len(copiedKeys) > 0 && t.isKeyRejected(ctx, failed, copiedKeys[0].Path) {
		return copiedKeys[0].Path
	}

	return nil
}

// tryRenames moves each suspect key to the paths where it may belong.
// It returns the first wrong key whose move resolves the problem, or nil.
func (t *trace) tryRenames(ctx context.Context, failed problem, suspects []schema.Suspect) values.Path {
	effective := t.release.Effective
	isBrokenTemplate := failed.failure != nil

	triedRenames := map[string]bool{}
	for _, suspect := range suspects {
		value, _ := effective.Lookup(suspect.Path)
		if value == false && isBrokenTemplate {
			continue // The move could disable a component, which would hide any error in its templates.
		}

		for _, target := range renameTargets(suspect, failed) {
			rename := suspect.Path.String() + " " + target.String()
			if triedRenames[rename] || len(triedRenames) == maxRenames || effective.SetAnywhere(target) {
				continue
			}
			triedRenames[rename] = true

			withBothKeys := effective.Without(t.removed...).With(target, value)
			result, err := t.try(ctx, withBothKeys.Without(suspect.Path))
			if !failed.shows(result, err) && t.isWrongKey(ctx, suspect, target, withBothKeys) {
				return suspect.Path
			}
		}
	}

	return nil
}

// renameTargets returns the paths where a suspect key may belong. The suggested spelling comes first.
// The other paths are derived from the values that the error message names or that the failing template reads.
func renameTargets(suspect schema.Suspect, failed problem) []values.Path {
	var targets []values.Path
	if suspect.Suggested != "" {
		targets = append(targets, siblingPath(suspect.Path, suspect.Suggested))
	}

	parent := parentPath(suspect.Path)
	for _, wanted := range slices.Concat(failed.named, failed.paths) {
		keyIndex := slices.Index(wanted, lastKey(suspect.Path))
		switch {
		case keyIndex >= 0: // The chart wants the same key in another map.
			targets = append(targets, wanted[:keyIndex+1])
		case len(wanted) > len(parent) && wanted.Within(parent): // The chart wants another key in the same map.
			targets = append(targets, wanted[:len(parent)+1])
		}
	}

	return targets
}

// isWrongKey reports whether a key is certainly a mistake. A successful rename does not prove that, because the value
// of a correct key would fill the missing target just as well.
func (t *trace) isWrongKey(
	ctx context.Context,
	suspect schema.Suspect,
	target values.Path,
	withBothKeys values.Effective,
) bool {
	isMisplaced := suspect.Likely && lastKey(target) == lastKey(suspect.Path)
	isMisspelled := lastKey(target) == suspect.Suggested
	if isMisplaced || isMisspelled {
		return true
	}

	// With the target set, a render can show whether the suspect key reaches any object.
	trial := t.release
	trial.Effective = withBothKeys
	// Tools.Unfinished is left out, because a timeout while tracing does not make the check incomplete.
	trialTools := Tools{Schemas: t.tools.Schemas, Renderer: t.tools.Renderer}

	return slices.ContainsFunc(trial.findLostKeys(ctx, trialTools), func(lost schema.Suspect) bool {
		return slices.Equal(lost.Path, suspect.Path)
	})
}

// isKeyRejected reports whether the chart fails with a message of its own that disappears once a key is removed.
func (t *trace) isKeyRejected(ctx context.Context, failed problem, path values.Path) bool {
	hasChartMessage := failed.said != ""
	if !hasChartMessage || t.isRemoved(path) {
		return false
	}

	result, err := t.without(ctx, path)
	return !failed.shows(result, err)
}
