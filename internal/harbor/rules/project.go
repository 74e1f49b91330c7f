package rules

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// checkPublicIsSet demands the visibility of a project that the resource may create. One that it
// only adopts may keep its own.
func checkPublicIsSet(u *unstructured.Unstructured) []finding.Fault {
	spec, hasSpec := u.Object["spec"].(map[string]any)
	if !hasSpec || spec["public"] != nil || specText(u, "creationPolicy") == string(v1alpha1.CreationAdopt) {
		return nil
	}
	return []finding.Fault{{
		Code:    finding.FieldInvalid,
		Field:   "spec.public",
		Value:   finding.Absent,
		Message: "is required and missing",
	}}
}

func checkProject(spec v1alpha1.ProjectSpec) []finding.Fault {
	if spec.Metadata == nil {
		return nil
	}

	const contradiction = "%q contradicts spec.public, which wins and makes the project %s"
	var out []finding.Fault
	switch public := spec.Metadata.Public; {
	case public == "false" && spec.Public:
		out = advise(
			reject(finding.HarborFieldIgnored, "spec.metadata.public", contradiction, public, "public"),
			"remove this field",
		)
	case public == "true" && !spec.Public:
		out = advise(
			warn(finding.HarborFieldIgnored, "spec.metadata.public", contradiction, public, "private"),
			"remove this field",
		)
	}

	if spec.CVEAllowlist != nil && len(spec.CVEAllowlist.Items) > 0 && spec.Metadata.ReuseSysCVEAllowlist == "true" {
		out = append(
			out,
			advise(
				warn(
					finding.HarborFieldIgnored,
					"spec.cve_allowlist",
					`has no effect while metadata.reuse_sys_cve_allowlist is "true"`,
				),
				`set metadata.reuse_sys_cve_allowlist to "false"`,
			)...)
	}

	return out
}

// checkPullGuard reports vulnerability settings that block every new image, or none. An adopted project may have the
// settings that the spec leaves out.
func checkPullGuard(spec v1alpha1.ProjectSpec) []finding.Fault {
	creates := spec.CreationPolicy == "" || spec.CreationPolicy == v1alpha1.CreationCreate
	m := spec.Metadata
	if m == nil {
		return nil
	}

	neverScans := m.AutoScan == "false" || (m.AutoScan == "" && creates)
	switch {
	case m.PreventVul == "true" && neverScans:
		return advise(warn(
			finding.RuleMisread,
			"spec.metadata.prevent_vul",
			"also blocks each new image until it is scanned, and nothing scans on push",
		), `set metadata.auto_scan to "true"`)
	case m.Severity != "" && m.PreventVul == "" && creates:
		return advise(
			warn(finding.RuleMisread, "spec.metadata.severity", "blocks no image without metadata.prevent_vul"),
			`set metadata.prevent_vul and metadata.auto_scan to "true", or remove this field`,
		)
	}

	return nil
}
