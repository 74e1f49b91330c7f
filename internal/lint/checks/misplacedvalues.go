package checks

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// misplacement describes an unknown field that results from wrongly indented chart values.
type misplacement struct {
	// rule says what is wrong with the field.
	rule string
	// remedy says where the field belongs.
	remedy string
}

// explainMisplacedValues rewrites, in place, the "unknown field" problems that wrong indentation causes. For example,
// spec.source.helm.language of an Application belongs under spec.source.helm.valuesObject if the chart has that key.
//
// An unknown field is often only a warning, because the cluster may have a newer CRD. That cannot explain a misplaced
// value, so it takes its severity from validateStrictly, which assumes that the cluster has the bundled CRD.
func explainMisplacedValues(
	cluster *lint.Cluster,
	doc *repo.Document,
	problems []objectcheck.Problem,
	validateStrictly func() []objectcheck.Problem,
) {
	var strictProblems []objectcheck.Problem
	for i, problem := range problems {
		// A field with a suggestion is more likely a typo.
		if problem.Code != finding.FieldUnknown || problem.Suggestion != "" {
			continue
		}

		misplaced, found := findMisplacement(cluster, doc, problem.Path)
		if !found {
			continue
		}

		if strictProblems == nil {
			strictProblems = validateStrictly()
		}
		strictIndex := slices.IndexFunc(strictProblems, func(strict objectcheck.Problem) bool {
			return strict.Code == problem.Code && slices.Equal(strict.Path, problem.Path)
		})
		if strictIndex >= 0 {
			problem = strictProblems[strictIndex]
		}

		problem.Rule = misplaced.rule
		problem.Remedy = misplaced.remedy
		problem.Fixes = nil
		problems[i] = problem
	}
}

// findMisplacement looks for a release of the document to whose values an unknown field belongs.
func findMisplacement(cluster *lint.Cluster, doc *repo.Document, unknownField values.Path) (misplacement, bool) {
	if len(unknownField) == 0 {
		return misplacement{}, false
	}

	for _, entry := range cluster.Releases() {
		isDeclaredByDocument := entry.Document == doc && entry.Parent == nil
		if !isDeclaredByDocument || entry.Release.GitOps == nil {
			continue
		}
		if misplaced, found := findMisplacementInRelease(entry.Release, doc, unknownField); found {
			return misplaced, true
		}
	}

	return misplacement{}, false
}

func findMisplacementInRelease(
	release *lint.Release,
	doc *repo.Document,
	unknownField values.Path,
) (misplacement, bool) {
	valuesField := release.GitOps.ValuesField // For example, "spec.values".
	lastDot := strings.LastIndex(valuesField, ".")
	if lastDot < 0 {
		return misplacement{}, false
	}
	valuesParent := valuesField[:lastDot]
	valuesKey := valuesField[lastDot+1:]

	parentPath := unknownField[:len(unknownField)-1]
	parent := parentPath.String()
	key := unknownField[len(unknownField)-1]

	// The whole block of values may be indented too little, or so much that it is inside the chart reference.
	isTooShallow := strings.HasPrefix(valuesField, parent)
	isTooDeep := strings.HasPrefix(parent, release.GitOps.Fields.Chart)
	if key == valuesKey && (isTooShallow || isTooDeep) {
		return misplacement{
			rule:   "is not a field of " + doc.GetKind() + " at this depth",
			remedy: "move it to " + valuesField,
		}, true
	}

	// Otherwise, a single value may be next to that block instead of inside it.
	if parent != valuesParent || !isTopLevelChartKey(release, key) {
		return misplacement{}, false
	}

	// Do not advise adding a valuesObject next to "values", because Argo CD would then ignore "values".
	siblings, _ := values.At(doc.Object, parentPath...).(map[string]any)
	if valuesKey == "valuesObject" && siblings["valuesObject"] == nil && siblings["values"] != nil {
		valuesField = parent + ".values"
	}

	return misplacement{
		rule:   "is a value of the chart, not a field of " + doc.GetKind(),
		remedy: "indent it under " + valuesField,
	}, true
}

func isTopLevelChartKey(release *lint.Release, key string) bool {
	return canInspectChart(release) && release.Tools.Schemas.Knows(release.Chart, values.Path{key})
}
