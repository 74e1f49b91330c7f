package repo

import (
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// AppliedBy returns the Flux Kustomization, ResourceSet or Application that applies a document, nil if none is known.
func (d *Document) AppliedBy() *build.Resource {
	if d.Built != nil {
		return d.Built.AppliedBy
	}
	return d.appliedBy
}

// inspect gives the documents their appliers, and a problem to those that would otherwise be skipped as foreign kinds.
func (r *Snapshot) inspect(built *build.Result) {
	for _, d := range r.Documents {
		name, inside := r.Inside(d.File)
		file := built.Files[name]
		d.appliedBy = file.AppliedBy
		d.source = file.Source
		if d.Built == nil && d.Problem == nil {
			d.Cluster = file.Cluster
		}

		withoutVersion := d.GetAPIVersion() == "" && d.GetKind() != "" && d.AppliedBy() != nil
		mayBeResource := d.Object["spec"] != nil || withoutVersion
		if d.Problem != nil || d.Object["metadata"] == nil || !mayBeResource {
			continue
		}

		f := mistakenType(d.GetAPIVersion(), d.GetKind())
		if withoutVersion && f.Code == "" {
			f = finding.Fault{
				Code:    finding.ManifestInvalid,
				Field:   "apiVersion",
				Message: "must be set, or nothing of its build is applied",
			}
		}
		if deploy.KindOf(&d.Unstructured) == flux.KindResourceSet && d.Built == nil && (d.File == stdin || !inside) {
			f = finding.Fault{
				Severity: finding.Warning,
				Code:     finding.NotBuilt,
				Message:  "a ResourceSet is rendered only from a file of the repository",
			}
		}
		if d.GetKind() == "HelmChart" && GroupOf(d.GetAPIVersion()) == "helm.cattle.io" {
			f = otherToolFault("the release of k3s", "helm template CHART -f VALUES")
		}
		if f.Code != "" {
			d.Problem = &Located{d.Position(f.Field), f}
		}
	}
}

// mistakenType returns a finding for an apiVersion and kind that are nearly those of Flux or Argo CD.
func mistakenType(apiVersion, kind string) (unknown finding.Fault) {
	group := GroupOf(apiVersion)
	for _, known := range tools.APIs() {
		kinds := known.Kinds
		versions := known.Versions
		served := slices.ContainsFunc(versions, func(version string) bool {
			return apiVersion == known.Group+"/"+version
		})
		// Other projects have an Application, a Bucket and a HelmChart too.
		meant := oneTypoApart(group, known.Group) || flux.IsGroup(group) ||
			(group == "" && (apiVersion == "" || kind == flux.KindHelmRelease.Name()))
		if !meant {
			continue
		}

		near := slices.IndexFunc(kinds, func(other string) bool { return oneTypoApart(kind, other) })
		f := finding.Fault{
			Code:    finding.KindUnknown,
			Field:   "kind",
			Message: fmt.Sprintf("no matches for kind %q in version %q", kind, apiVersion),
		}
		switch {
		case served && kind == "":
			f.Message = "must be set"
		case served && near < 0 && group != argocd.Group: // Several projects share the group of Argo CD.
			f.Unchecked = "unknown kind of Flux"
			unknown = f.Lower(finding.Because("a newer Flux may have it"))
			continue
		case near < 0, served && kinds[near] == kind:
			continue
		case kinds[near] != kind:
			f.Remedy = finding.DidYouMean(kinds[near])
		case apiVersion == "":
			f.Field, f.Message, f.Remedy = "apiVersion", "must be set", finding.DidYouMean(known.Group+"/"+versions[0])
		default:
			f.Field, f.Remedy = "apiVersion", finding.DidYouMean(known.Group+"/"+versions[0])
		}

		return f
	}

	return unknown
}

// oneTypoApart reports whether two names differ at most in case and in one added, dropped or
// changed letter, or two swapped ones.
func oneTypoApart(a, b string) bool {
	return finding.Distance(strings.ToLower(a), strings.ToLower(b), 1) <= 1
}
