package changechecks

import (
	"context"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ratchetFindings replaces with warnings the errors that a stricter CRD finds in the unchanged fields of a stored resource.
func ratchetFindings(ctx context.Context, c *compare.Comparison, n *compare.Node, crds []appliedCRD) []Finding {
	old := n.InOtherRevision
	if old == nil || !n.Entry.HasError() || n.Role != deploy.Regular || n.ApplyRule().Recreates || old.Deletion() != nil {
		return nil
	}

	v, err := version.ParseGeneric(c.Head.Options.Cluster(n.Entry.Cluster).Capabilities.KubeVersion)
	if err == nil && v.LessThan(version.MajorMinor(1, 30)) {
		return nil
	}

	set := crds[0].schemaFor(n.GroupVersionKind().Version)
	if set == nil {
		return nil
	}

	faults := set.Check(ctx, n.Unstructured, old.Unstructured)
	var out []Finding
	for _, f := range c.NewFindings(n.Entry) {
		var at field
		tolerated := false
		for _, fault := range faults {
			sameCode := f.Code == fault.Code || f.Code == finding.ObjectInvalid
			if candidate := (field{n, pathOf(n, fault)}); sameCode && candidate.concerns(f) {
				// Server-side apply reads an object by the types of its schema before anything is validated.
				unreadable := n.ApplyRule().ServerSide && !crds[0].allowsType(n, candidate.path)
				at = candidate
				tolerated = fault.Severity == finding.Warning && !unreadable
				if !tolerated {
					break
				}
			}
		}

		if tolerated && f.Severity == finding.Error {
			softened := f.OriginalFault().
				Lower(finding.Because("the running cluster accepts it while the field stays as it is, but a new cluster fails"))
			out = append(out, Finding{Fault: softened, Entry: n.Entry, Covers: []field{at}})
		}
	}

	return out
}

// pathOf returns the field of a finding, also if that is missing.
func pathOf(n *compare.Node, f finding.Fault) values.Path {
	path := values.PathOf(n.Object, f.Field)
	if f.Value == finding.Absent {
		return append(path, f.Field[strings.LastIndex(f.Field, ".")+1:])
	}
	return path
}

// allowsType reports whether a field of a resource has the type that the CRD declares, if there is one.
func (crd appliedCRD) allowsType(n *compare.Node, path values.Path) bool {
	var schema any
	for _, served := range values.MapsAt(crd.node.Object, "spec", "versions") {
		if served["name"] == n.GroupVersionKind().Version {
			schema = values.At(served, "schema", "openAPIV3Schema")
		}
	}

	for _, key := range path {
		parent := schema
		for _, child := range []values.Path{{"additionalProperties"}, {"items"}, {"properties", key}} {
			if found := values.At(parent, child...); found != nil {
				schema = found
			}
		}
	}

	found, _ := values.LookupField(n.Object, path.String())
	declared := values.StringAt(schema, "type")
	switch found.(type) {
	case string:
		return declared == "" || declared == "string"
	case bool:
		return declared == "" || declared == "boolean"
	case int64, float64:
		return declared == "" || declared == "integer" || declared == "number"
	case []any:
		return declared == "" || declared == "array"
	case map[string]any:
		return declared == "" || declared == "object"
	}

	return true
}
