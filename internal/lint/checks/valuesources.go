package checks

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// hideProvidedValueSources hides the warning that no file has a ConfigMap or Secret from spec.valuesFrom of a
// HelmRelease, if the object reaches the cluster in another way. For example, an ExternalSecret may create it.
func hideProvidedValueSources(_ context.Context, cluster *lint.Cluster) error {
	for _, entry := range cluster.Releases() {
		server := cluster.APIServerOfDocument(entry)
		if server == nil || deploy.KindOf(entry.Object) != flux.KindHelmRelease {
			continue
		}

		entry.Hide(lint.ProvidedElsewhere, func(_ int, f lint.Finding) bool {
			source, found := missingValueSource(entry.Object, f)
			return found && acceptValueSource(cluster, server, source)
		})
	}

	return nil
}

// missingValueSource returns the object that a finding is about, if it warns of a missing item of spec.valuesFrom.
func missingValueSource(helmRelease *unstructured.Unstructured, f lint.Finding) (object.ID, bool) {
	if f.Code != finding.ReferenceMissing || f.Severity != finding.Warning {
		return object.ID{}, false
	}

	path := values.PathOf(helmRelease.Object, f.OriginalFault().Field)
	isValuesFromItem := len(path) == 3 && path[1] == "valuesFrom" // spec.valuesFrom[i]
	if !isValuesFromItem {
		return object.ID{}, false
	}

	ref, _ := values.Nearest(helmRelease.Object, path)
	kind := values.StringAt(ref, "kind")
	name := values.StringAt(ref, "name")
	return references.IDOfKind(kind, helmRelease.GetNamespace(), name), true
}

// acceptValueSource decides whether the cluster can be expected to have a ConfigMap or Secret.
// If that is only an assumption, it records the assumption for the summary.
func acceptValueSource(cluster *lint.Cluster, server *lint.APIServer, source object.ID) bool {
	index := cluster.ProviderIndex(server)
	if index.Has(source) {
		return true // An operator or a chart of the cluster creates it.
	}
	if source.Kind != "Secret" {
		return false
	}

	// Secrets are often created outside the repository. Only a close match, such as a typo, shows a mistake.
	if _, hasCloseMatch := index.FindClosestMatch(source, references.IsExactMatch); hasCloseMatch {
		return false
	}

	cluster.RecordGapAssumption(references.LiveClusterGap(), source.String())
	return true
}
