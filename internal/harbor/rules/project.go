package rules

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// checkPublicIsSet requires spec.public if the resource may create its project.
// A resource that only adopts a project may omit the field, and the project then keeps its visibility.
func checkPublicIsSet(project *unstructured.Unstructured) []finding.Fault {
	spec, hasSpec := project.Object["spec"].(map[string]any)
	onlyAdopts := specString(project, "creationPolicy") == string(v1alpha1.CreationAdopt)
	if !hasSpec || spec["public"] != nil || onlyAdopts {
		return nil
	}

	return []finding.Fault{{
		Code:    finding.FieldInvalid,
		Field:   "spec.public",
		Value:   finding.Absent,
		Message: "is required and missing",
	}}
}

// checkIgnoredProjectFields reports fields of a Project that have no effect because another field overrides them.
func checkIgnoredProjectFields(spec v1alpha1.ProjectSpec) []finding.Fault {
	if spec.Metadata == nil {
		return nil
	}

	findings := checkVisibilityConflict(spec)

	hasOwnAllowlist := spec.CVEAllowlist != nil && len(spec.CVEAllowlist.Items) > 0
	if hasOwnAllowlist && spec.Metadata.ReuseSysCVEAllowlist == "true" {
		warning := warn(finding.HarborFieldIgnored, "spec.cve_allowlist",
			`has no effect while metadata.reuse_sys_cve_allowlist is "true"`)
		findings = append(findings, withRemedy(warning, `set metadata.reuse_sys_cve_allowlist to "false"`)...)
	}

	return findings
}

// checkVisibilityConflict reports a spec.metadata.public that contradicts spec.public.
// The conflict is an error if the project ends up public, and a warning if it ends up private.
func checkVisibilityConflict(spec v1alpha1.ProjectSpec) []finding.Fault {
	const (
		field  = "spec.metadata.public"
		format = "%q contradicts spec.public, which wins and makes the project %s"
		remedy = "remove this field"
	)

	ignoredValue := spec.Metadata.Public
	switch {
	case ignoredValue == "false" && spec.Public:
		rejection := reject(finding.HarborFieldIgnored, field, format, ignoredValue, "public")
		return withRemedy(rejection, remedy)
	case ignoredValue == "true" && !spec.Public:
		warning := warn(finding.HarborFieldIgnored, field, format, ignoredValue, "private")
		return withRemedy(warning, remedy)
	}

	return nil
}

// checkVulnerabilitySettings warns about settings that block the pull of every new image, or of no image at all.
func checkVulnerabilitySettings(spec v1alpha1.ProjectSpec) []finding.Fault {
	metadata := spec.Metadata
	if metadata == nil {
		return nil
	}

	// An omitted setting is known to be off only in a new project. An adopted project may already have it.
	createsProject := spec.CreationPolicy == "" || spec.CreationPolicy == v1alpha1.CreationCreate
	autoScanOffByDefault := metadata.AutoScan == "" && createsProject
	neverScansOnPush := metadata.AutoScan == "false" || autoScanOffByDefault

	switch {
	case metadata.PreventVul == "true" && neverScansOnPush:
		warning := warn(finding.RuleMisread, "spec.metadata.prevent_vul",
			"also blocks each new image until it is scanned, and nothing scans on push")
		return withRemedy(warning, `set metadata.auto_scan to "true"`)
	case metadata.Severity != "" && metadata.PreventVul == "" && createsProject:
		warning := warn(finding.RuleMisread, "spec.metadata.severity", "blocks no image without metadata.prevent_vul")
		return withRemedy(warning, `set metadata.prevent_vul and metadata.auto_scan to "true", or remove this field`)
	}

	return nil
}
