package rules

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// robotGrants is the part of a Robot's spec that says what it may do where.
type robotGrants struct {
	Permissions []robotGrant `json:"permissions"`
}

type robotGrant struct {
	Project v1alpha1.ResourceReference `json:"projectRef"`
	Access  []robotAccess              `json:"access"`
}

type robotAccess struct {
	Resource string `json:"resource"`
	Action   string `json:"action"`
}

// checkPushWithoutPull warns of a robot that cannot push: clients check which layers exist before they upload.
func checkPushWithoutPull(u *unstructured.Unstructured) []finding.Fault {
	return withSpec(u, func(spec robotGrants) []finding.Fault {
		var out []finding.Fault
		for i, grant := range spec.Permissions {
			push := slices.Index(grant.Access, robotAccess{"repository", "push"})
			pulls := slices.ContainsFunc(spec.Permissions, func(other robotGrant) bool {
				return (other.Project == grant.Project || other.Project.Name == "") &&
					slices.Contains(other.Access, robotAccess{"repository", "pull"})
			})
			if push >= 0 && !pulls {
				out = append(
					out,
					advise(warn(
						finding.RuleMisread,
						fmt.Sprintf("spec.permissions[%d].access[%d]", i, push),
						"push without pull fails on a private project, because clients read before they upload",
					), "add {resource: repository, action: pull}")...)
			}
		}
		return out
	})
}
