package fluxchecks

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Sources reports references to a source that the cluster does not get under that name and
// namespace. The files of such a source are still checked if the repository shows which are meant.
func Sources(_ context.Context, c *lint.Cluster) error {
	for _, server := range c.APIServers {
		for _, o := range server.Objects {
			field := flux.SourceField(o.Unstructured)
			built := o.Entry.Document.Built
			if field == nil || built == nil || !built.Settled || (o.GetNamespace() == "" && !o.Rendered) {
				continue
			}
			if p, denied := deniedSource(c, o, field); denied && server.Name == "" {
				o.Report(unlessSuspended(c.Owners.DeclaredByObject(o), p))
			} else if p, missing := missingSource(c.ProviderIndex(server), o, field); missing {
				o.Report(p)
			}
		}
	}

	return nil
}

// deniedSource reports a source in another namespace where the controller refuses those.
func deniedSource(c *lint.Cluster, o lint.Object, field values.Path) (objectcheck.Problem, bool) {
	path := append(slices.Clip(field), "namespace")
	namespace := values.StringAt(o.Object, path...)
	own := o.AppliedNamespace()
	return objectcheck.Problem{
		Code:   finding.FieldInvalid,
		Path:   path,
		Local:  true,
		Remedy: "put a source into namespace " + own,
		Rule:   "names another namespace, which this cluster's Flux refuses because of --no-cross-namespace-refs",
	}, c.Flux.OwnNamespaceOnly[o.GetKind()] && namespace != "" && namespace != own && !values.Unknown(namespace+own)
}

func missingSource(index *lint.Index, o lint.Object, field values.Path) (objectcheck.Problem, bool) {
	ref := values.At(o.Object, field...)
	id := object.ID{
		GroupKind: schema.GroupKind{Group: flux.GroupSource, Kind: values.StringAt(ref, "kind")},
		Namespace: cmp.Or(values.StringAt(ref, "namespace"), o.AppliedNamespace()),
		Name:      values.StringAt(ref, "name"),
	}
	// The installer of Flux makes its first source, and controllers make HelmCharts and ExternalArtifacts.
	bootstrap := id.Name == remote.Bootstrap && id.Namespace == remote.Bootstrap
	written := slices.Contains([]string{"GitRepository", "OCIRepository", "HelmRepository", "Bucket"}, id.Kind)
	if bootstrap || !written || id.Name == "" || values.Unknown(id.String()) || index.Has(id) {
		return objectcheck.Problem{}, false
	}

	p := objectcheck.Problem{
		Severity: finding.Warning,
		Code:     finding.ReferenceMissing,
		Path:     field,
		Rule: fmt.Sprintf(
			"names %s, which this cluster does not get, so the %s is never reconciled",
			id,
			o.GetKind(),
		),
	}
	meant, found := index.FindClosestMatch(id, references.IsExactMatch)
	switch r := o.Entry.Release; {
	case found && meant.Evidence == references.OtherNamespace && meant.By.GetNamespace() == "" && !o.Rendered:
		return p, false // That source has a finding of its own, about its missing namespace.
	case found:
		p.Note = meant.Hint()
	case id.Name == remote.Bootstrap:
		p.Note = "Flux looks in the namespace of the " + o.GetKind() + " unless the reference names one"
		return p, true
	case !o.Rendered && r != nil && r.GitOps != nil && r.GitOps.Chart.Unresolved == "":
		// The source stands in some file: that is how the chart of the release was found.
		p.Remedy = "list its file in a kustomization that the cluster applies"
	default:
		return p, false
	}

	return p, !index.GapMayProvide(id, meant.Evidence)
}
