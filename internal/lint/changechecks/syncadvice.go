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

// forceReplaceSteps says how to stop Argo CD from deleting an object in every sync. Argo CD reads the options of the
// live object too, and an edit of that object can start an automated sync. test/judge runs this text against Argo CD.
func forceReplaceSteps(application, live *compare.Node) []finding.Step {
	steps := []finding.Step{
		{Do: "remove Force=true and Replace=true from its annotation " + argocd.AnnotationSyncOptions},
	}
	if argocd.SyncOptions(application.Unstructured).Has("Replace=true") {
		steps = append(steps, finding.Step{Do: "set Replace=true only on the objects that need it"})
	}

	if !hasForce(live) {
		return steps
	}

	if live.Owner != nil && argocd.SyncsAutomatically(live.Owner.Unstructured) {
		steps = slices.Insert(steps, 0, finding.Step{Do: turnOffAutomatedSync(live.Owner)})
	}

	return append(steps,
		finding.Step{Do: "remove the options from the live object before the merge:", Copy: removeLiveOptions(live)},
		finding.Step{Do: "merge, and only then sync"},
	)
}

func hasForce(n *compare.Node) bool {
	return argocd.ObjectOptions(n.Unstructured).Has("Force=true")
}

// turnOffAutomatedSync says how to turn off automated sync without starting one more sync.
func turnOffAutomatedSync(application *compare.Node) string {
	syncsThatCommit := application.AppliesItself() || usesRevision(application) || rendersRandomValues(application)
	if !syncsThatCommit {
		return "first deploy a commit that only turns off the automated sync of " + application.String() +
			" while it is Synced"
	}

	// An owner would revert the edit of the live Application, so the outermost owner comes first.
	var names []string
	for owner := range application.SelfAndOwners() {
		if owner.Kind == argocd.KindApplicationSet || argocd.SyncsAutomatically(owner.Unstructured) {
			names = slices.Insert(names, 0, owner.String())
		}
	}

	return "first turn off the automated sync of " + strings.Join(names, " and then of ") +
		" in the cluster and only then in Git"
}

func rendersRandomValues(application *compare.Node) bool {
	return slices.ContainsFunc(application.Children(), func(n *compare.Node) bool {
		return n.Release != nil && n.Release.Rendered != nil && n.Release.Rendered.Volatile
	})
}

// removeLiveOptions returns the command that removes Force and Replace, and keeps other options such as Prune=false.
func removeLiveOptions(live *compare.Node) string {
	target := live.DeepCopy()
	target.SetNamespace(live.ID.Namespace) // The manifest may leave the namespace to its Application.
	command := "kubectl annotate " + hazard.KubectlTarget(target) + " " + argocd.AnnotationSyncOptions

	kept := slices.DeleteFunc(argocd.ObjectOptions(live.Unstructured), func(option string) bool {
		return option == "Force=true" || option == "Replace=true"
	})
	if len(kept) == 0 {
		return command + "-"
	}

	return command + "=" + deploy.ShellQuote(strings.Join(kept, ",")) + " --overwrite"
}

// fixWithIgnore adds the ignore that the commits of the remedy need. A comment would go with the annotation's line.
func (r syncRecreation) fixWithIgnore(code finding.Code, subject *compare.Node) finding.Fix {
	if !r.needsIgnore {
		return fixWithSteps("", r.steps...)
	}

	ignore := addIgnoreStep(code, "resource", subject.String())
	ignore.Do = "for these steps only, " + ignore.Do

	return finding.Fix{Steps: append([]finding.Step{ignore}, r.steps...)}
}
