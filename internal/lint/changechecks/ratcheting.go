package changechecks

import (
	"context"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ratchetFindings applies Kubernetes' validation ratcheting to a stored custom resource whose CRD becomes stricter.
// The API server accepts an invalid field as long as an update does not change it.
// The returned warnings replace the errors that the check of the new revision has reported for such fields.
func ratchetFindings(
	ctx context.Context,
	comparison *compare.Comparison,
	resource *compare.Node,
	crd appliedCRD,
) []Finding {
	const reason = "the running cluster accepts it while the field stays as it is, but a new cluster fails"

	stored := resource.InOtherRevision
	if stored == nil || !resource.Entry.HasError() {
		return nil
	}
	if resource.Role != deploy.Regular || resource.ApplyRule().Recreates || stored.Deletion() != nil {
		return nil // A resource that is created again is validated in full.
	}

	cluster := comparison.Head.Options.Cluster(resource.Entry.Cluster)
	if !supportsRatcheting(cluster.Capabilities.KubeVersion) {
		return nil
	}

	newSchema := crd.schemaFor(resource.GroupVersionKind().Version)
	if newSchema == nil {
		return nil
	}
	updateFaults := newSchema.Check(ctx, resource.Unstructured, stored.Unstructured)

	var findings []Finding
	for _, reported := range comparison.NewFindings(resource.Entry) {
		if reported.Severity != finding.Error {
			continue
		}

		if field, isRatcheted := findRatchetedField(resource, crd, reported, updateFaults); isRatcheted {
			warning := reported.OriginalFault().Lower(finding.Because(reason))
			findings = append(findings, Finding{Fault: warning, Entry: resource.Entry, Covers: []objectField{field}})
		}
	}

	return findings
}

// supportsRatcheting reports whether a cluster runs Kubernetes 1.30 or later. An unknown version counts as recent.
func supportsRatcheting(kubeVersion string) bool {
	parsed, err := version.ParseGeneric(kubeVersion)
	return err != nil || !parsed.LessThan(version.MajorMinor(1, 30))
}

// findRatchetedField returns the field of a reported error if the API server tolerates it in an update.
// updateFaults come from validating the update, and have a warning for each tolerated violation.
func findRatchetedField(
	resource *compare.Node,
	crd appliedCRD,
	reported lint.Finding,
	updateFaults []finding.Fault,
) (field objectField, isRatcheted bool) {
	for _, fault := range updateFaults {
		candidate := objectField{node: resource, path: faultPath(resource, fault)}
		sameCode := reported.Code == fault.Code || reported.Code == finding.ObjectInvalid
		if !sameCode || !candidate.isReportedBy(reported) {
			continue
		}

		// Server-side apply decodes an object by the types of its schema before anything is validated.
		failsToDecode := resource.ApplyRule().ServerSide && !crd.allowsType(resource, candidate.path)
		if fault.Severity != finding.Warning || failsToDecode {
			return objectField{}, false
		}

		field = candidate
		isRatcheted = true
	}

	return field, isRatcheted
}

// faultPath returns the path of the field that a fault is about, even if the resource does not have that field.
func faultPath(resource *compare.Node, fault finding.Fault) values.Path {
	path := values.PathOf(resource.Object, fault.Field)
	if fault.Value != finding.Absent {
		return path
	}

	missingKey := fault.Field[strings.LastIndex(fault.Field, ".")+1:]
	return append(path, missingKey)
}

// allowsType reports whether a field of a resource has the type that the CRD declares for it, if it declares one.
func (crd appliedCRD) allowsType(resource *compare.Node, path values.Path) bool {
	declared := crd.declaredType(resource.GroupVersionKind().Version, path)
	if declared == "" {
		return true
	}

	value, _ := values.LookupField(resource.Object, path.String())
	switch value.(type) {
	case string:
		return declared == "string"
	case bool:
		return declared == "boolean"
	case int64, float64:
		return declared == "integer" || declared == "number"
	case []any:
		return declared == "array"
	case map[string]any:
		return declared == "object"
	default:
		return true
	}
}

// declaredType returns the OpenAPI type of a field in a version of the CRD. It skips keys that have no schema.
func (crd appliedCRD) declaredType(versionName string, path values.Path) string {
	var schema any
	for _, crdVersion := range values.MapsAt(crd.node.Object, "spec", "versions") {
		if crdVersion["name"] == versionName {
			schema = values.At(crdVersion, "schema", "openAPIV3Schema")
		}
	}

	for _, key := range path {
		// The key names a property, an item of a list, or an entry of a map.
		for _, childPath := range []values.Path{{"properties", key}, {"items"}, {"additionalProperties"}} {
			if child := values.At(schema, childPath...); child != nil {
				schema = child
				break
			}
		}
	}

	return values.StringAt(schema, "type")
}
