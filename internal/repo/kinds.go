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
)

// checkTypes sets a problem on each document that would otherwise pass silently because of its apiVersion or kind.
// For example, a HelmRelaese would be skipped as the custom resource of an unknown project.
func (r *Snapshot) checkTypes() {
	for _, doc := range r.Documents {
		if doc.Problem != nil || !doc.looksLikeResource() {
			continue
		}

		if fault := r.checkType(doc); fault.Code != "" {
			doc.Problem = &Located{Position: doc.Position(fault.Field), Fault: fault}
		}
	}
}

// checkType returns the reason why a document's type keeps it from being checked, or the zero Fault.
func (r *Snapshot) checkType(doc *Document) finding.Fault {
	if doc.GetKind() == "HelmChart" && GroupOf(doc.GetAPIVersion()) == "helm.cattle.io" {
		return otherToolFault("the release of k3s", helmTemplateCommand)
	}

	if doc.Built == nil && deploy.KindOf(&doc.Unstructured) == flux.KindResourceSet {
		if _, inside := r.Inside(doc.File); !inside || doc.File == stdin {
			return finding.Fault{
				Severity: finding.Warning,
				Code:     finding.NotBuilt,
				Message:  "a ResourceSet is rendered only from a file of the repository",
			}
		}
	}

	if fault := checkGitOpsType(doc.GetAPIVersion(), doc.GetKind()); fault.Code != "" {
		return fault
	}

	if doc.isAppliedWithoutAPIVersion() {
		return finding.Fault{
			Code:    finding.ManifestInvalid,
			Field:   "apiVersion",
			Message: "must be set, or nothing of its build is applied",
		}
	}

	return finding.Fault{}
}

// looksLikeResource tells a Kubernetes resource from other YAML, such as chart values, without trusting its type.
func (d *Document) looksLikeResource() bool {
	if d.Object["metadata"] == nil {
		return false
	}

	return d.Object["spec"] != nil || d.isAppliedWithoutAPIVersion()
}

func (d *Document) isAppliedWithoutAPIVersion() bool {
	return d.GetAPIVersion() == "" && d.GetKind() != "" && d.AppliedBy() != nil
}

// checkGitOpsType reports an apiVersion and kind that are close to a type of Flux or Argo CD but do not exist, such
// as an Application in argoproj.io/v1. It returns the zero Fault for a valid type and for a type of another project.
func checkGitOpsType(apiVersion, kind string) finding.Fault {
	isUnknownFluxKind := false

	for _, api := range tools.APIs() {
		if !mayBeMeantForGroup(apiVersion, kind, api.Group) {
			continue
		}

		isServed := slices.ContainsFunc(api.Versions, func(version string) bool {
			return apiVersion == api.Group+"/"+version
		})
		similarKind := findSimilarKind(kind, api.Kinds)

		switch {
		case isServed && kind == "":
			return finding.Fault{Code: finding.KindUnknown, Field: "kind", Message: "must be set"}
		case similarKind == "":
			// Other projects share the group of Argo CD, with kinds such as Rollout.
			if isServed && api.Group != argocd.Group {
				isUnknownFluxKind = true
			}
		case similarKind != kind:
			fault := unknownKindFault(apiVersion, kind)
			fault.Remedy = finding.DidYouMean(similarKind)

			return fault
		case !isServed:
			return wrongAPIVersionFault(apiVersion, kind, api.Group+"/"+api.Versions[0])
		}
	}

	// This comes last because another group of Flux may have the kind, which gives a better message.
	if isUnknownFluxKind {
		fault := unknownKindFault(apiVersion, kind)
		fault.Unchecked = "unknown kind of Flux"

		return fault.Lower(finding.Because("a newer Flux may have it"))
	}

	return finding.Fault{}
}

// mayBeMeantForGroup reports whether a resource may be meant for an API group of Flux or Argo CD.
// The kind alone does not tell, because other projects also have an Application, a Bucket or a HelmChart.
func mayBeMeantForGroup(apiVersion, kind, knownGroup string) bool {
	group := GroupOf(apiVersion)
	if group == "" {
		return apiVersion == "" || kind == flux.KindHelmRelease.Name()
	}

	// The groups of Flux are easily confused with each other.
	return isWithinOneTypo(group, knownGroup) || flux.IsGroup(group)
}

// findSimilarKind returns the first known kind that is at most one typo away from kind, or "" if there is none.
func findSimilarKind(kind string, knownKinds []string) string {
	for _, known := range knownKinds {
		if isWithinOneTypo(kind, known) {
			return known
		}
	}

	return ""
}

// isWithinOneTypo reports whether two names differ by at most one added, dropped or changed letter, or by two
// swapped letters. It ignores case.
func isWithinOneTypo(a, b string) bool {
	const maxTypos = 1

	return finding.Distance(strings.ToLower(a), strings.ToLower(b), maxTypos) <= maxTypos
}

func unknownKindFault(apiVersion, kind string) finding.Fault {
	return finding.Fault{
		Code:    finding.KindUnknown,
		Field:   "kind",
		Message: fmt.Sprintf("no matches for kind %q in version %q", kind, apiVersion),
	}
}

func wrongAPIVersionFault(apiVersion, kind, suggestion string) finding.Fault {
	fault := unknownKindFault(apiVersion, kind)
	fault.Field = "apiVersion"
	fault.Remedy = finding.DidYouMean(suggestion)
	if apiVersion == "" {
		fault.Message = "must be set"
	}

	return fault
}
