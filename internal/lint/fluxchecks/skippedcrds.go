package fluxchecks

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// SkippedCRDs warns of a HelmRelease that skips the crds folder of its chart, although the cluster uses one of those
// kinds and nothing else installs its CRD. A running cluster may already have the CRD, but a new cluster fails.
func SkippedCRDs(_ context.Context, cluster *lint.Cluster) error {
	for _, entry := range cluster.Releases() {
		// Without a parent that applies the HelmRelease, the rest of its cluster is not known.
		owner := cluster.Owners.OfRelease(entry)
		isAppliedHelmRelease := owner != nil && owner.Kind == flux.KindHelmRelease && owner.Parent != nil
		if !isAppliedHelmRelease || !skipsCRDs(entry) {
			continue
		}

		server := cluster.APIServerOfRelease(entry)
		kind, found := findUsedKindWithoutCRD(server, entry.Release.Rendered.Definitions)
		if !found {
			continue
		}

		// The CRD may come from a part of the cluster that could not be built or rendered.
		const noSimilarObject references.Evidence = 0
		if cluster.ProviderIndex(server).GapMayProvide(references.CRDID(kind), noSimilarObject) {
			continue
		}

		entry.Add(skippedCRDFault(owner, kind))
	}

	return nil
}

func skipsCRDs(entry *lint.Entry) bool {
	rendered := entry.Release.Rendered
	return rendered != nil && len(entry.InstalledCRDs()) != len(rendered.Definitions)
}

// findUsedKindWithoutCRD returns the kind of the first object on an API server that only a skipped CRD defines.
func findUsedKindWithoutCRD(server *lint.APIServer, skippedCRDs []*unstructured.Unstructured) (schema.GroupKind, bool) {
	skippedKinds := map[schema.GroupKind]bool{}
	for _, manifest := range skippedCRDs {
		if crd := definition.ReadCRD(manifest); crd != nil {
			skippedKinds[crd.Kind] = true
		}
	}

	for _, obj := range server.Objects {
		kind := obj.GroupVersionKind().GroupKind()
		if skippedKinds[kind] && !server.KnowsKind(obj.Unstructured) {
			return kind, true
		}
	}

	return schema.GroupKind{}, false
}

func skippedCRDFault(helmRelease *lint.Owner, kind schema.GroupKind) finding.Fault {
	field := "spec.install.crds"
	if helmRelease.Spec("install", "crds") == nil {
		field = "spec.install.skipCRDs" // This is the deprecated form of "crds: Skip".
	}

	return finding.Fault{
		Severity: finding.Warning,
		Code:     finding.AppliedTooLate,
		Field:    field,
		Message:  fmt.Sprintf("skips the CRD of %s, which this cluster uses and nothing else installs", kind),
		Notes:    []string{"this works only while it exists already, and fails on a new cluster"},
		Remedy:   "let the release install its CRDs",
		Fixes:    []finding.Fix{{Do: "apply them earlier"}},
	}
}
