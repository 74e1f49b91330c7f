package fleet

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// checkDocument checks one YAML document by itself, and returns the entries that hold its findings.
// A resource that installs charts gets an entry for each release. An error ends the run.
func (f *Fleet) checkDocument(ctx context.Context, doc *repo.Document) ([]*lint.Entry, error) {
	entry := lint.NewEntry(f.snapshot, doc, f.options.Checkers)
	entry.Surveyed = f.clusters[doc.Cluster].stage == stageSurveyed

	switch {
	case doc.Problem != nil:
		reportUnreadableDocument(entry)
	case !needsChecker(doc, f.supportedKinds):
		checkPlainManifest(entry)
		reportStalls(entry)
	case f.options.Checkers.For(doc.GroupVersionKind()) == nil:
		entry.AddAt(doc.DuplicateKeyFindings()...)
		entry.Add(unsupportedKindFault(doc.GroupVersionKind(), f.supportedKinds))
	default:
		entry.AddAt(doc.DuplicateKeyFindings()...)
		entry.Object = f.options.Checkers.WithDefaultNamespace(doc.DeepCopy())
		return f.checkResource(ctx, entry, nesting{{entry}})
	}

	return []*lint.Entry{entry}, nil
}

// reportUnreadableDocument adds the reason why the document of a new entry could not be read or built.
func reportUnreadableDocument(entry *lint.Entry) {
	entry.AddAt(*entry.Document.Problem)

	added := entry.Findings[0]
	if added.Severity == finding.Warning && added.Unchecked == "" {
		entry.State = lint.Skipped
	}
}

// checkPlainManifest handles a kind without a Checker, such as a Deployment.
// Its fields are validated later, by the checks of the whole cluster.
func checkPlainManifest(entry *lint.Entry) {
	// A second "kind" key means that a "---" is missing, so that one resource hides another.
	for _, duplicate := range entry.Document.DuplicateKeyFindings() {
		if duplicate.Field == "kind" {
			entry.AddAt(duplicate)
		}
	}
	if len(entry.Findings) > 0 {
		return
	}

	entry.State = lint.Skipped
	entry.Add(entry.Document.DataFaults...)
}

// reportStalls counts an ArtifactGenerator as not checked for each mistake that stalls it. The builds of its
// artifacts are checked all the same, because they are applied once the mistake is gone.
func reportStalls(entry *lint.Entry) {
	const cause finding.Cause = "ArtifactGenerator stalls"

	if entry.Document.Built == nil {
		return
	}

	for _, stall := range entry.Document.Built.Stalls {
		fault := finding.Fault{
			Severity: finding.Warning,
			Code:     finding.NotBuilt,
			Field:    stall.Field,
			Message:  stall.Message,
		}
		entry.Add(fault.AsGap(cause, stall.Remedy))
	}
}

// needsChecker reports whether a document has a kind with its own Checker, or was probably meant to have one.
func needsChecker(doc *repo.Document, supported []schema.GroupVersionKind) bool {
	// The charts of a kustomization file can only be checked as part of a build.
	apiVersion := doc.GetAPIVersion()
	if repo.GroupOf(apiVersion) == lint.GroupKustomize && doc.Built == nil {
		return false
	}

	if repo.IsOperatorResource(&doc.Unstructured) || slices.Contains(supported, doc.GroupVersionKind()) {
		return true
	}

	// A GitLab kind is recognized even without an apiVersion. Harbor's kinds, such as User, are too common for that.
	isSameGitLabKind := func(gvk schema.GroupVersionKind) bool {
		return gvk.Group == repo.GroupApps && gvk.Kind == doc.GetKind()
	}
	return apiVersion == "" && slices.ContainsFunc(supported, isSameGitLabKind)
}

// unsupportedKindFault returns the fault for a resource that this build has no Checker for.
// It points at the apiVersion if the kind's name is known, and otherwise suggests a similar kind.
func unsupportedKindFault(gvk schema.GroupVersionKind, supported []schema.GroupVersionKind) finding.Fault {
	fault := finding.Fault{Code: finding.KindUnknown, Message: lint.Unsupported(gvk, supported)}

	hasSameKind := func(candidate schema.GroupVersionKind) bool { return candidate.Kind == gvk.Kind }
	if slices.ContainsFunc(supported, hasSameKind) {
		fault.Field = "apiVersion"
		return fault
	}

	var kindsInGroup []string
	for _, candidate := range supported {
		if candidate.Group == gvk.Group {
			kindsInGroup = append(kindsInGroup, candidate.Kind)
		}
	}

	fault.Field = "kind"
	suggestion := definition.Suggest(gvk.Kind, kindsInGroup)
	return fault.Advise(finding.DidYouMean(suggestion))
}
