package checks

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkManifests validates the documents of the repository as an API server would. These are the plain manifests,
// and the resources that install charts, such as HelmReleases. The operator's kinds have their own checks.
func checkManifests(ctx context.Context, cluster *lint.Cluster) error {
	entries := slices.DeleteFunc(slices.Clone(cluster.Entries), func(entry *lint.Entry) bool {
		return !cluster.Layout.Applies(entry) || repo.IsOperatorResource(&entry.Document.Unstructured)
	})
	validator := &objectValidator{cache: cluster.Cache, flux: cluster.Flux}

	// A document has one entry for each of its releases, but is validated only once.
	var problemsByDocument memo.Map[*repo.Document, []objectcheck.Problem]

	err := lint.ForEachEntry(ctx, entries, func(entry *lint.Entry) {
		problems := problemsByDocument.Get(entry.Document, func() []objectcheck.Problem {
			return validator.checkDocument(ctx, cluster, entry)
		})
		for _, problem := range problems {
			reportManifestProblem(entry, problem)
		}
	})

	return errors.Join(err, validator.schemaError())
}

// reportManifestProblem adds a finding, unless the problem is about a value that already has an error.
func reportManifestProblem(entry *lint.Entry, problem objectcheck.Problem) {
	fault := problem.Fault(&entry.Document.Unstructured)
	position := entry.Locate(fault)

	isAboutValue := len(problem.Path) > 0 && !problem.Missing
	hasError := slices.ContainsFunc(entry.Findings, func(existing lint.Finding) bool {
		return existing.Severity == finding.Error && existing.Position == position
	})
	if isAboutValue && hasError {
		return
	}

	entry.Add(fault)
}

// checkDocument returns the problems of an entry's document.
// It marks the entry as checked if the document's kind is known or a problem was found.
func (v *objectValidator) checkDocument(
	ctx context.Context,
	cluster *lint.Cluster,
	entry *lint.Entry,
) []objectcheck.Problem {
	doc := entry.Document
	applier := entry.Applier()
	server := cluster.APIServerOfDocument(entry)
	isKnownKind := server.KnowsKind(&doc.Unstructured)

	request := validationRequest{
		object:           &doc.Unstructured,
		server:           server,
		defaultNamespace: argocd.DestinationOf(applier).Namespace,
		target:           manifestTarget(cluster, entry, isKnownKind),
	}
	problems := v.validateManifest(ctx, request)
	explainMisplacedValues(cluster, doc, problems, func() []objectcheck.Problem {
		return v.validateManifest(ctx, withStrictFields(request))
	})

	// Tools such as Backstage use files that look like manifests, but have more fields in their metadata.
	mayBeForOtherTool := applier == nil && doc.Built == nil && !isKnownKind
	if mayBeForOtherTool {
		problems = slices.DeleteFunc(problems, func(p objectcheck.Problem) bool {
			return p.Code == finding.FieldUnknown
		})
	}

	if isKnownKind || len(problems) > 0 {
		entry.State = lint.Checked
	}

	if doc.AppliedBy() == nil {
		return lowerUncertainErrors(cluster.Layout, doc, collapseMissingFields(problems))
	}
	return problems
}

// manifestTarget describes the cluster that receives an entry's document, and how the document is applied.
func manifestTarget(cluster *lint.Cluster, entry *lint.Entry, isKnownKind bool) objectcheck.Target {
	obj := &entry.Document.Unstructured
	applier := entry.Applier()

	target := gitops.TargetOf(applier)
	target.KubeVersion = cluster.Capabilities.KubeVersion
	target.VersionAssumed = cluster.KubeVersionAssumed
	target.Literal = entry.SkipsSubstitution()

	// The bundled CRDs of Flux know every field, unless the cluster may run a newer Flux.
	target.BundleIsCurrent = cluster.Flux.Before(flux.NewestMinor+1) && flux.IsGroup(obj.GroupVersionKind().Group)

	// Without a known applier, such a document may be a patch, which need not have the required fields.
	if applier == nil && (tools.IsGitOpsResource(obj) || !isKnownKind) {
		target.Fragment = true
	}

	return target
}

// withStrictFields returns a request that does not excuse an unknown field by a newer CRD or an unknown apply method.
// It suits a misplaced chart value, which never reaches the chart, whether the API server refuses or drops it.
func withStrictFields(request validationRequest) validationRequest {
	request.target.BundleIsCurrent = true
	if request.target.Method == deploy.MethodUndetermined {
		request.target.Method = deploy.MethodServerSide
	}
	return request
}

// collapseMissingFields shortens the problems of a document that may be a patch. If fields are missing, it keeps
// only the first of them, and drops the invalid values whose validity depends on other fields.
func collapseMissingFields(problems []objectcheck.Problem) []objectcheck.Problem {
	i := slices.IndexFunc(problems, func(p objectcheck.Problem) bool { return p.Missing })
	if i < 0 {
		return problems
	}
	firstMissing := problems[i]

	problems = slices.DeleteFunc(problems, func(p objectcheck.Problem) bool {
		dependsOnOtherFields := !p.Local && p.Code == finding.FieldInvalid
		return p.Missing || dependsOnOtherFields
	})
	return append(problems, firstMissing)
}

// lowerUncertainErrors turns errors into warnings if a document without a known applier seems to be a template,
// a patch or an unused file.
func lowerUncertainErrors(
	layout lint.Layout,
	doc *repo.Document,
	problems []objectcheck.Problem,
) []objectcheck.Problem {
	for i, problem := range problems {
		value, _ := values.Nearest(doc.Object, problem.Path)
		if looksLikePlaceholder(value) || problem.Missing || seemsUnused(layout, doc) {
			problems[i] = problem.Warn("this matters if the file is applied unchanged")
		}
	}

	return problems
}

// looksLikePlaceholder recognizes text that a script or a person replaces, such as ${HOST}, <name> or IMAGE_TAG.
func looksLikePlaceholder(value any) bool {
	text, _ := value.(string)
	isUpperSnakeCase := strings.Contains(text, "_") && text == strings.ToUpper(text)
	return isUpperSnakeCase || strings.ContainsAny(text, "${<")
}

// seemsUnused reports whether the repository's layout suggests that a document without a known applier is unused.
func seemsUnused(layout lint.Layout, doc *repo.Document) bool {
	isLeftOutByGitOps := layout.Managed && !tools.IsGitOpsResource(&doc.Unstructured)
	return isLeftOutByGitOps || layout.IsOutsideReleaseFolders(doc)
}
