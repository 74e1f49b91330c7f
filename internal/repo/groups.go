package repo

import (
	"strings"

	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
)

// The API groups of the operator. Their resources are checked or refused, never skipped.
const (
	GroupApps   = "apps.gitlab.com"
	GroupPolicy = v1alpha1.GroupName
	groupHarbor = "harbor.harbor-operator.io"
)

// DefaultNamespace is that of a resource without a namespace, as with kubectl.
const DefaultNamespace = "default"

// IsOperatorGroup reports whether an API group is one of the operator's.
func IsOperatorGroup(group string) bool {
	return group == GroupApps || group == groupHarbor || group == GroupPolicy
}

// GroupOf returns the group of an apiVersion. It also accepts a group without a version, which is a common mistake.
func GroupOf(apiVersion string) string {
	group, _, found := strings.Cut(apiVersion, "/")
	if !found && !strings.Contains(group, ".") {
		return "" // the core group, written as v1
	}
	return group
}
