package rules

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// robotPermissions is the part of a Robot's spec that checkPushWithoutPull reads.
type robotPermissions struct {
	Permissions []robotPermission `json:"permissions"`
}

// robotPermission lists the actions that a robot account may take in a project.
type robotPermission struct {
	// Project has an empty name if the permission is not limited to one project.
	Project v1alpha1.ResourceReference `json:"projectRef"`
	Access  []robotAccess              `json:"access"`
}

// robotAccess is one action on one type of resource, such as "pull" on "repository".
type robotAccess struct {
	Resource string `json:"resource"`
	Action   string `json:"action"`
}

// checkPushWithoutPull warns about a robot account that may push to a project but not pull from it.
// Its pushes to a private project fail, because clients check which layers exist before they upload.
func checkPushWithoutPull(spec robotPermissions) []finding.Fault {
	push := robotAccess{Resource: "repository", Action: "push"}

	var findings []finding.Fault
	for i, permission := range spec.Permissions {
		pushIndex := slices.Index(permission.Access, push)
		if pushIndex < 0 || spec.allowsPull(permission.Project) {
			continue
		}

		field := fmt.Sprintf("spec.permissions[%d].access[%d]", i, pushIndex)
		warning := warn(finding.RuleMisread, field,
			"push without pull fails on a private project, because clients read before they upload")
		findings = append(findings, withRemedy(warning, "add {resource: repository, action: pull}")...)
	}

	return findings
}

// allowsPull reports whether any of the permissions lets the robot pull from the project.
func (p robotPermissions) allowsPull(project v1alpha1.ResourceReference) bool {
	pull := robotAccess{Resource: "repository", Action: "pull"}

	return slices.ContainsFunc(p.Permissions, func(permission robotPermission) bool {
		coversProject := permission.Project == project || permission.Project.Name == ""
		return coversProject && slices.Contains(permission.Access, pull)
	})
}
