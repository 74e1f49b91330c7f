package repo

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// The API groups of the operator.
const (
	GroupApps   = "apps.gitlab.com"
	GroupPolicy = v1alpha1.GroupName
	groupHarbor = "harbor.harbor-operator.io"
)

// DefaultNamespace is that of a resource without a namespace, as with kubectl.
const DefaultNamespace = "default"

// IsOperatorResource reports whether an object has one of the operator's kinds, or is meant to.
// GitLab's own operators share GroupApps, with kinds such as GitLab and Runner.
func IsOperatorResource(u *unstructured.Unstructured) bool {
	group := GroupOf(u.GetAPIVersion())
	if group != GroupApps {
		return group == groupHarbor || group == GroupPolicy
	}
	const maxEdits = 2
	kind := strings.ToLower(u.GetKind())
	isMeant := func(own string) bool { return finding.Distance(kind, own, maxEdits) <= maxEdits }
	// No other operator has the kind GitLab in our version, and it is an easy slip for GitLabCore.
	isSlip := kind == "gitlab" && u.GetAPIVersion() == GroupApps+"/v2alpha1"
	incomplete := kind == "" || u.GetAPIVersion() == GroupApps
	return incomplete || isSlip ||
		slices.ContainsFunc([]string{"gitlabcore", "gitlabsecrets", "orbit", "siphon"}, isMeant)
}

// GroupOf returns the group of an apiVersion. It also accepts a group without a version, which is a common mistake.
func GroupOf(apiVersion string) string {
	group, _, found := strings.Cut(apiVersion, "/")
	if !found && !strings.Contains(group, ".") {
		return "" // the core group, written as v1
	}
	return group
}
