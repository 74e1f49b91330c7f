package repo

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// These are the API groups of the Portcullis operator.
const (
	GroupApps   = "apps.gitlab.com"
	GroupPolicy = v1alpha1.GroupName
	groupHarbor = "harbor.harbor-operator.io"
)

// DefaultNamespace is assumed for a resource without a namespace, as kubectl does.
const DefaultNamespace = "default"

// maxKindTypos is the largest edit distance at which a kind counts as a misspelling of an operator kind.
const maxKindTypos = 2

// IsOperatorResource reports whether an object is meant for the Portcullis operator. It includes objects with a
// misspelled kind, such as Syphon for Siphon, so that they are reported instead of skipped.
func IsOperatorResource(object *unstructured.Unstructured) bool {
	switch GroupOf(object.GetAPIVersion()) {
	case groupHarbor, GroupPolicy:
		return true
	case GroupApps:
		return isOwnAppsKind(object.GetAPIVersion(), object.GetKind())
	default:
		return false
	}
}

// isOwnAppsKind tells this operator's kinds in GroupApps from kinds such as GitLab and Runner, which GitLab's own
// operators define in the same group.
func isOwnAppsKind(apiVersion, kind string) bool {
	// An object without a kind or a version is invalid for every operator.
	if kind == "" || apiVersion == GroupApps {
		return true
	}

	// No other operator has the kind GitLab in this version, so it is a mistake for GitLabCore.
	kind = strings.ToLower(kind)
	if kind == "gitlab" && apiVersion == GroupApps+"/v2alpha1" {
		return true
	}

	ownKinds := []string{"gitlabcore", "gitlabsecrets", "orbit", "siphon"}

	return slices.ContainsFunc(ownKinds, func(ownKind string) bool {
		return finding.Distance(kind, ownKind, maxKindTypos) <= maxKindTypos
	})
}

// GroupOf returns the API group of an apiVersion, such as "apps" for apps/v1 and "" for v1.
// It also accepts a group without a version, such as helm.toolkit.fluxcd.io, which is a common mistake.
func GroupOf(apiVersion string) string {
	group, _, hasSlash := strings.Cut(apiVersion, "/")

	isCoreVersion := !hasSlash && !strings.Contains(group, ".")
	if isCoreVersion {
		return ""
	}

	return group
}
