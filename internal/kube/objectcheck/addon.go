package objectcheck

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// isBundledAddOn reports whether a resource is checked against the CRD of an add-on, such as cert-manager, that is
// embedded in this program. The cluster may run any release of the add-on, so its CRD may be older or newer.
func (s Schema) isBundledAddOn(resource *unstructured.Unstructured) bool {
	group := resource.GroupVersionKind().Group
	return s.Bundled && !flux.IsGroup(group) && group != argocd.Group
}

// warnIfReleaseDependent turns an error into a warning unless every release of the add-on would report it.
// Even within one API version, releases add and remove fields, and change patterns, bounds, enums, CEL rules and
// which nested fields are required. An alpha version can change in any way.
func warnIfReleaseDependent(resource *unstructured.Unstructured, problem Problem) Problem {
	isAlpha := strings.Contains(resource.GroupVersionKind().Version, "alpha")
	if !isAlpha && isClearMistake(resource, problem) && !isKnownToBeAccepted(resource, problem) {
		return problem
	}
	return problem.Warn("the cluster's release of the CRD may differ")
}

// isClearMistake reports whether a problem is of a sort that a different release does not explain: a misplaced or
// misspelled field, a wrong type, a missing field directly below spec, or an enum value in the wrong case.
func isClearMistake(resource *unstructured.Unstructured, problem Problem) bool {
	if problem.Code == finding.FieldUnknown {
		return isMisplacedMetadata(problem.Path) || isTypo(problem)
	}
	if problem.Code != finding.FieldInvalid {
		return false
	}

	hasWrongType := problem.Expected == finding.OfType
	isMissingFromSpec := problem.Missing && len(problem.Path) == specFieldDepth
	return hasWrongType || isMissingFromSpec || hasWrongCase(resource, problem)
}

// isTypo reports whether an unknown field is at most two edits away from a known field, like "refreshIntervl".
// A long name that is merely similar to a known name may be a new field.
func isTypo(problem Problem) bool {
	if problem.Suggestion == "" {
		return false
	}

	const maxEdits = 2
	unknownName := strings.ToLower(lastKey(problem.Path))
	knownName := strings.ToLower(problem.Suggestion)
	return finding.Distance(unknownName, knownName, maxEdits) <= maxEdits
}

// hasWrongCase reports whether a refused value differs from an enum value only in case, like "rsa" from "RSA".
func hasWrongCase(resource *unstructured.Unstructured, problem Problem) bool {
	value, _ := values.Nearest(resource.Object, problem.Path)
	text, _ := value.(string)
	return slices.ContainsFunc(problem.Allowed, func(allowed string) bool { return strings.EqualFold(allowed, text) })
}

// isKnownToBeAccepted lists the problems that look like clear mistakes, but that some clusters accept.
func isKnownToBeAccepted(resource *unstructured.Unstructured, problem Problem) bool {
	path := problem.Path

	switch resource.GetKind() {
	case "ServiceMonitor":
		// The endpoints were optional in some releases.
		return problem.Missing && path.String() == "spec.endpoints"
	case "SecretStore", "ClusterSecretStore":
		// Later releases accept a string as well as a number.
		return path.String() == "spec.refreshInterval"
	case "PrometheusRule":
		// The operator's webhook turns numbers in a rule's labels and annotations into strings.
		parentKey := lastKey(parentPath(path))
		isLabelOrAnnotation := parentKey == "labels" || parentKey == "annotations"
		return isLabelOrAnnotation && len(path) > specFieldDepth
	}
	return false
}
