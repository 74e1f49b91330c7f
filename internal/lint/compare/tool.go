package compare

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
)

// toolOf returns the rules by which an owner applies and deletes the object. Flux, Argo CD and Helm differ in these
// rules, so the comparison asks a deploy.Tool. The owner may be nil, or a node of the other revision.
func (n *Node) toolOf(owner *Node) deploy.Tool {
	if n.Release != nil && n.Release.Applier == chartcheck.Operator {
		return tools.Operator{}
	}
	if owner == nil {
		return unknownTool()
	}
	if application := owner.selfManagingApplication(); application != nil {
		return tools.ForOwner(application.Unstructured)
	}

	switch {
	case !tools.IsOwner(owner.Kind):
		return unknownTool()
	case owner.Kind == flux.KindHelmRelease:
		return owner.HelmRelease()
	default:
		return tools.ForOwner(owner.Unstructured)
	}
}

// unknownTool returns the rules that are assumed if the repository does not say who applies an object.
func unknownTool() deploy.Tool { return tools.ForOwner(nil) }

// HasKnownTool reports whether the repository says which tool applies the object.
func (n *Node) HasKnownTool() bool { return n.toolOf(n.ownerOrSelf()) != unknownTool() }

// ownerOrSelf returns the object's owner, or the object itself if it applies itself, as flux-system does.
func (n *Node) ownerOrSelf() *Node {
	if n.AppliesItself() {
		return n
	}

	return n.Owner
}

// HelmRelease returns the rules of a HelmRelease node, for the Flux version of its cluster.
func (n *Node) HelmRelease() flux.HelmRelease {
	return flux.HelmRelease{Resource: n.Unstructured, Version: n.Side.Options.Cluster(n.Entry.Cluster).Flux}
}

// DeployObject converts the node into the input of a deploy.Tool.
func (n *Node) DeployObject() deploy.Object {
	return deploy.Object{Unstructured: n.Unstructured, InCRDFolder: n.Role == deploy.CRDFolder}
}

// ApplyRule returns how the object's owner applies it. The object in the other revision serves as the live object.
func (n *Node) ApplyRule() deploy.Apply {
	var live *unstructured.Unstructured
	if n.InOtherRevision != nil {
		live = n.InOtherRevision.Unstructured
	}

	return n.toolOf(n.ownerOrSelf()).Apply(n.DeployObject(), live)
}

// DeleteRule returns when the object's owner deletes it.
func (n *Node) DeleteRule() deploy.Delete { return n.DeleteRuleOf(n.ownerOrSelf()) }

// DeleteRuleOf returns when the given owner deletes the object. The owner may be nil, or of either revision.
func (n *Node) DeleteRuleOf(owner *Node) deploy.Delete {
	return n.toolOf(owner).Delete(n.DeployObject(), ownerStateOf(owner))
}

// ownerStateOf returns the facts about an owner that affect deletions, and that its own manifest does not show.
func ownerStateOf(owner *Node) deploy.OwnerState {
	if owner == nil {
		return deploy.OwnerState{}
	}

	isRegular := func(child *Node) bool { return child.Role == deploy.Regular }
	hasObjects := owner.AppliesItself() || slices.ContainsFunc(owner.Children(), isRegular)

	state := deploy.OwnerState{Empty: !hasObjects}
	if owner.Owner != nil {
		state.Parent = owner.Owner.Unstructured
	}

	return state
}

// KeepSetting is a setting that keeps an object from being deleted. The zero value means that no setting keeps it.
type KeepSetting struct {
	// Object names the object that takes the setting.
	Object string
	// Annotation is a text such as "helm.sh/resource-policy: keep". It is empty if the object's tool is not known.
	Annotation string
	// CreateOnly is the object if its owner never updates it, so that no commit delivers the annotation.
	CreateOnly *Node
}

// Exists reports whether there is such a setting.
func (s KeepSetting) Exists() bool { return s.Object != "" }

// String names the setting for use within a sentence.
func (s KeepSetting) String() string {
	switch {
	case !s.Exists():
		return ""
	case s.Annotation == "":
		return "a setting that turns pruning off for " + s.Object
	default:
		return "the annotation " + s.Annotation + " on " + s.Object
	}
}

// KeepSetting returns the setting that would keep the object from being deleted, if its tool has one.
func (n *Node) KeepSetting() KeepSetting {
	if !n.HasKnownTool() {
		return KeepSetting{Object: n.String()}
	}

	annotation := n.DeleteRule().KeepAnnotation
	if annotation == "" {
		return KeepSetting{}
	}

	setting := KeepSetting{Object: n.String(), Annotation: annotation}
	if n.ApplyRule().CreateOnly {
		setting.CreateOnly = n
	}

	return setting
}

// ReconcilesAutomatically reports whether a resource applies a new commit by itself. A suspended Kustomization and an
// Application with manual sync do not.
func (n *Node) ReconcilesAutomatically() bool { return tools.ReconcilesAutomatically(n.Unstructured) }

// ReinstallField returns the changed field of a HelmRelease, such as its target namespace, that makes Flux uninstall
// the base release. It returns "" if there is none, or if r is nil.
func (r *ReleaseNode) ReinstallField() string {
	if r == nil || r.InOtherRevision == nil || r.Resource.Kind != flux.KindHelmRelease {
		return ""
	}

	return flux.ReinstallField(r.fluxInstallation(), r.InOtherRevision.fluxInstallation())
}

func (r *ReleaseNode) fluxInstallation() flux.Installation {
	return flux.Installation{Resource: r.Resource.Unstructured, Key: r.Key, Chart: r.ChartName()}
}

// SyncedByArgo reports whether Argo CD applies the object. That is assumed for the helmCharts of a kustomization file
// even without a known owner, because Flux does not build them.
func (n *Node) SyncedByArgo() bool {
	isFromKustomizeChart := n.Release != nil && n.Release.Applier == chartcheck.Kustomize

	return isFromKustomizeChart || n.OwnedBy(argocd.KindApplication)
}

// IsAppliedByHelm reports whether Helm applies the object, on behalf of Flux or from the command line.
func (n *Node) IsAppliedByHelm() bool {
	return n.OwnedBy(flux.KindHelmRelease) || n.OwnedBy(helm.KindRelease)
}

// Hook interprets the object's hook annotations as its tool does. Tools without hooks give the zero value.
func (n *Node) Hook() deploy.HookRun {
	switch {
	case n.SyncedByArgo():
		return argocd.HookOf(n.Unstructured)
	case n.Release != nil && n.Release.Applier.RunsHelm():
		return helm.HookOf(n.Unstructured, n.Release.Check.SkippedHooks)
	default:
		return deploy.HookRun{}
	}
}
