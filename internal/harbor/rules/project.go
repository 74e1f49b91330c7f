package rules

import (
	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

func checkProject(spec v1alpha1.ProjectSpec) []finding.Fault {
	if spec.Metadata == nil {
		return nil
	}
	const contradiction = "%q contradicts spec.public, which wins and makes the project %s"
	var out []finding.Fault
	switch public := spec.Metadata.Public; {
	case public == "false" && spec.Public:
		out = advise(reject(finding.HarborFieldIgnored, "spec.metadata.public", contradiction, public, "public"), "remove this field")
	case public == "true" && !spec.Public:
		out = advise(warn(finding.HarborFieldIgnored, "spec.metadata.public", contradiction, public, "private"), "remove this field")
	}
	if spec.CVEAllowlist != nil && len(spec.CVEAllowlist.Items) > 0 && spec.Metadata.ReuseSysCVEAllowlist == "true" {
		out = append(out, advise(warn(finding.HarborFieldIgnored, "spec.cve_allowlist", `has no effect while metadata.reuse_sys_cve_allowlist is "true"`),
			`set that to "false"`)...)
	}
	return out
}
