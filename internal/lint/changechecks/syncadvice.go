package changechecks

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// The sync options that together make Argo CD delete an object and create it again in every sync.
const (
	optionForce   = "Force=true"
	optionReplace = "Replace=true"
)

// forceReplaceSteps returns the procedure that removes Force=true and Replace=true from an object without losing it.
// The tests in test/judge run this procedure against Argo CD.
func forceReplaceSteps(application, live *compare.Node) []finding.Step {
	manifestSteps := []finding.Step{
		{Do: "remove Force=true and Replace=true from its annotation " + argocd.AnnotationSyncOptions},
	}
	if argocd.SyncOptions(application.Unstructured).Has(optionReplace) {
		manifestSteps = append(manifestSteps, finding.Step{Do: "set Replace=true only on the objects that need it"})
	}

	if !hasForceOption(live) {
		return manifestSteps
	}

	// Argo CD also reads the options of the live object, so they have to be removed there too.
	liveSteps := []finding.Step{
		{Do: "remove the options from the live object before the merge:", Copy: removeOptionsCommand(live)},
		{Do: "merge, and only then sync"},
	}

	// Editing the live object can start an automated sync, which would delete it once more.
	var preparation []finding.Step
	if live.Owner != nil && argocd.SyncsAutomatically(live.Owner.Unstructured) {
		preparation = []finding.Step{{Do: turnOffAutoSyncAdvice(live.Owner)}}
	}

	return slices.Concat(preparation, manifestSteps, liveSteps)
}

func hasForceOption(node *compare.Node) bool {
	return argocd.ObjectOptions(node.Unstructured).Has(optionForce)
}

// turnOffAutoSyncAdvice says how to turn off the automated sync of an Application without starting one more sync.
func turnOffAutoSyncAdvice(application *compare.Node) string {
	commitStartsSync := application.AppliesItself() || usesRevision(application) || rendersRandomValues(application)
	if !commitStartsSync {
		return "first deploy a commit that only turns off the automated sync of " + application.String() +
			" while it is Synced"
	}

	var names []string
	for owner := range application.SelfAndOwners() {
		if owner.Kind == argocd.KindApplicationSet || argocd.SyncsAutomatically(owner.Unstructured) {
			names = append(names, owner.String())
		}
	}

	// An owner would revert the edit of the live Application, so the outermost owner comes first.
	slices.Reverse(names)
	return "first turn off the automated sync of " + strings.Join(names, " and then of ") +
		" in the cluster and only then in Git"
}

// rendersRandomValues reports whether a chart of an Application may give other output in each render.
func rendersRandomValues(application *compare.Node) bool {
	return slices.ContainsFunc(application.Children(), func(child *compare.Node) bool {
		release := child.Release
		return release != nil && release.Rendered != nil && release.Rendered.Volatile
	})
}

// removeOptionsCommand returns the kubectl command that removes Force and Replace from a live object.
// It keeps other options, such as Prune=false.
func removeOptionsCommand(live *compare.Node) string {
	target := live.DeepCopy()
	target.SetNamespace(live.ID.Namespace) // The manifest may leave the namespace to its Application.
	command := "kubectl annotate " + hazard.KubectlTarget(target) + " " + argocd.AnnotationSyncOptions

	kept := slices.DeleteFunc(argocd.ObjectOptions(live.Unstructured), func(option string) bool {
		return option == optionForce || option == optionReplace
	})
	if len(kept) == 0 {
		return command + "-" // A trailing dash removes the annotation.
	}

	return command + "=" + deploy.ShellQuote(strings.Join(kept, ",")) + " --overwrite"
}
