package changechecks

import (
	"context"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkRunningCRDs checks custom resources against the running cluster, which still has the CRDs of the base revision
// and the stored resources. The check of a single revision only validates new resources against new CRDs.
func checkRunningCRDs(ctx context.Context, comparison *compare.Comparison) []Finding {
	runningIndex := indexCRDs(comparison.Base)
	newIndex := indexCRDs(comparison.Head)

	// An owner gets one finding about a deadlock for all its resources of a kind.
	type ownerAndKind struct {
		owner *compare.Node
		kind  deploy.Kind
	}
	deadlockIndexes := map[ownerAndKind]int{}

	var findings []Finding
	for _, resource := range comparison.Head.Nodes {
		newCRDs := newIndex.findFor(resource)
		hasCRD := len(newCRDs) > 0 && inSameClusterAndServer(newCRDs[0].node, resource)
		if !hasCRD || !resource.IsKnownInBothRevisions() || !resource.MayBeApplied() {
			continue
		}

		findings = append(findings, checkVersionConversion(ctx, comparison, resource, newCRDs)...)

		hasUnchangedCRD := slices.ContainsFunc(newCRDs, func(crd appliedCRD) bool { return !crd.node.SpecChanged() })
		if hasUnchangedCRD {
			continue
		}

		findings = append(findings, ratchetFindings(ctx, comparison, resource, newCRDs[0])...)

		update := crdUpdate{resource: resource, runningCRDs: runningIndex.findFor(resource), newCRDs: newCRDs}
		deadlock, found := update.findDeadlock(ctx, comparison)
		if !found {
			continue
		}

		key := ownerAndKind{owner: resource.Owner, kind: resource.Kind}
		if i, seen := deadlockIndexes[key]; seen {
			findings[i].Covers = append(findings[i].Covers, deadlock.Covers...)
			continue
		}

		deadlockIndexes[key] = len(findings)
		findings = append(findings, deadlock)
	}

	return findings
}

// checkVersionConversion reports a resource that gets another apiVersion together with a field that the old version
// does not have. Server-side apply converts the resource to the version in which it was last applied.
// Without a conversion webhook, that only changes the apiVersion, so the new field is refused.
func checkVersionConversion(
	ctx context.Context,
	comparison *compare.Comparison,
	resource *compare.Node,
	crds []appliedCRD,
) []Finding {
	stored := resource.InOtherRevision
	if stored == nil || stored.GetAPIVersion() == resource.GetAPIVersion() || stored.Deletion() != nil {
		return nil
	}

	apply := resource.ApplyRule()
	if !apply.OnlyServerSide || !stored.ApplyRule().OnlyServerSide || apply.CreateOnly {
		return nil
	}

	field, found := findUnconvertibleField(resource, stored, crds)
	if !found {
		return nil
	}

	const format = "%s cannot be updated: server-side apply converts it to %s, in which it was last applied, " +
		"and that version has no field %s"
	fault := finding.Fault{
		Code:    finding.UpdateRefused,
		Object:  finding.Object{Field: field},
		Message: fmt.Sprintf(format, resource, stored.GroupVersionKind().Version, field),
		Remedy:  "keep " + field + " for a later commit, after the new apiVersion is applied",
	}

	change := compare.ChangeOf(resource)
	edit := editCausingPaths(ctx, comparison, change, values.PathOf(resource.Object, field))
	certainty := compare.CertainUnless(unknownInputCondition(comparison, resource, change.Fields))
	return []Finding{objectFinding(resource, edit, fault, certainty)}
}

// findUnconvertibleField returns a field of the resource that only its new version has.
// If several charts ship the CRD, every copy must refuse the conversion.
func findUnconvertibleField(resource, stored *compare.Node, crds []appliedCRD) (field string, found bool) {
	converted := resource.DeepCopy()
	converted.SetAPIVersion(stored.GetAPIVersion())

	for _, crd := range crds {
		oldSchema := crd.schemaFor(stored.GroupVersionKind().Version)
		newSchema := crd.schemaFor(resource.GroupVersionKind().Version)
		hasWebhook := crd.node.StringAt("spec", "conversion", "strategy") == "Webhook"
		if oldSchema == nil || newSchema == nil || hasWebhook {
			return "", false
		}
		if len(newSchema.Unknown(resource.Unstructured)) > 0 {
			return "", false // The resource does not fit its new version either.
		}

		unknownFields := oldSchema.Unknown(converted)
		if len(unknownFields) == 0 {
			return "", false
		}
		field = unknownFields[0].Field
	}

	return field, true
}
