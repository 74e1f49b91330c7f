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

// isAddOn reports whether a bundled schema is that of an add-on. The cluster may then run any
// release of it, older or newer.
func (s Schema) isAddOn(u *unstructured.Unstructured) bool {
	group := u.GroupVersionKind().Group
	return s.Bundled && !flux.IsGroup(group) && group != argocd.Group
}

// addOnSeverity keeps as an error only what no release of an add-on accepts. Within one API version
// their CRDs add and remove fields, and change patterns, bounds, enums, rules and which nested
// fields are required.
func addOnSeverity(u *unstructured.Unstructured, p Problem) Problem {
	isAlpha := strings.Contains(u.GroupVersionKind().Version, "alpha")
	if !isAlpha && refusedByEveryRelease(u, p) && !differsBetweenReleases(u, p) {
		return p
	}
	return p.Warn("the cluster's release of the CRD may differ")
}

func refusedByEveryRelease(u *unstructured.Unstructured, p Problem) bool {
	if p.Code == finding.FieldUnknown {
		return isMisplacedMetadata(p.Path) || isSlip(p)
	}
	if p.Code != finding.FieldInvalid {
		return false
	}
	missingInSpec := p.Missing && len(p.Path) == 2
	return p.Expected == finding.OfType || missingInSpec || hasWrongCase(u, p)
}

// isSlip reports whether an unknown field is two letters at most from a known one. A longer name
// that is merely similar may be new.
func isSlip(p Problem) bool {
	const maxEdits = 2
	return p.Suggestion != "" &&
		finding.Distance(strings.ToLower(p.Path[len(p.Path)-1]), strings.ToLower(p.Suggestion), maxEdits) <= maxEdits
}

// hasWrongCase reports whether a value is one of an enum but for its case.
func hasWrongCase(u *unstructured.Unstructured, p Problem) bool {
	value, _ := values.Nearest(u.Object, p.Path)
	text, _ := value.(string)
	return slices.ContainsFunc(p.Allowed, func(word string) bool { return strings.EqualFold(word, text) })
}

// differsBetweenReleases lists the exceptions to refusedByEveryRelease.
func differsBetweenReleases(u *unstructured.Unstructured, p Problem) bool {
	switch u.GetKind() {
	case "ServiceMonitor": // The field was optional for some releases.
		return p.Missing && p.Path.String() == "spec.endpoints"
	case "SecretStore", "ClusterSecretStore": // Later releases take a text too.
		return p.Path.String() == "spec.refreshInterval"
	case "PrometheusRule": // The operator's webhook turns numbers into strings.
		return len(p.Path) > 2 && slices.Contains([]string{"labels", "annotations"}, p.Path[len(p.Path)-2])
	}
	return false
}
