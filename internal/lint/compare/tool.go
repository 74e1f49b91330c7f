package compare

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// toolOf returns the tool with which an owner, which may be nil or of the other revision, applies the object.
func (n *Node) toolOf(owner *Node) deploy.Tool {
	switch {
	case n.ofOperator():
		return tools.Operator{}
	case owner != nil && owner.renderedSelf() != nil:
		return tools.ForOwner(owner.renderedSelf().Unstructured)
	case owner == nil || !tools.IsOwner(owner.Kind):
		return tools.ForOwner(nil)
	case owner.Kind == flux.KindHelmRelease:
		return owner.HelmRelease()
	}
	return tools.ForOwner(owner.Unstructured)
}

func (n *Node) ofOperator() bool { return n.Release != nil && n.Release.Applier == chartcheck.Operator }

// HelmRelease returns the tool of a resource of that kind.
func (n *Node) HelmRelease() flux.HelmRelease {
	return flux.HelmRelease{Resource: n.Unstructured, Version: n.Side.Options.Cluster(n.Entry.Cluster).Flux}
}

// applier returns the owner of the object, or the object itself for a root.
func (n *Node) applier() *Node {
	if n.AppliesItself() {
		return n
	}
	return n.Owner
}

// AppliesItself reports whether a resource gets its spec from its own build, as the first
// Kustomization of a cluster does.
func (n *Node) AppliesItself() bool {
	by := n.Entry.Document.AppliedBy()
	if by == nil || n.Implied || n.Release != nil || !tools.IsOwner(n.Kind) {
		return false
	}
	id := lint.Identify(by.Object)
	id.Namespace = cmp.Or(id.Namespace, n.ID.Namespace)
	return id == n.ID
}

// HasKnownTool reports whether the repository says which tool applies the object.
func (n *Node) HasKnownTool() bool { return n.toolOf(n.applier()) != tools.ForOwner(nil) }

// DeployObject returns the object as a deploy.Tool takes it.
func (n *Node) DeployObject() deploy.Object {
	return deploy.Object{Unstructured: n.Unstructured, InCRDFolder: n.Role == deploy.CRDFolder}
}

// ApplyRule says how the object is updated from its state in the other revision.
func (n *Node) ApplyRule() deploy.Apply {
	var live *unstructured.Unstructured
	if n.InOtherRevision != nil {
		live = n.InOtherRevision.Unstructured
	}
	return n.toolOf(n.applier()).Apply(n.DeployObject(), live)
}

// DeleteRule says when the owner of the object deletes it.
func (n *Node) DeleteRule() deploy.Delete { return n.DeleteRuleOf(n.applier()) }

// DeleteRuleOf is Delete for the owner as either revision has it.
func (n *Node) DeleteRuleOf(owner *Node) deploy.Delete {
	var state deploy.OwnerState
	if owner != nil {
		state.Empty = !owner.AppliesItself() && !slices.ContainsFunc(owner.Children(), func(child *Node) bool {
			return child.Role == deploy.Regular
		})
		if owner.Owner != nil {
			state.Parent = owner.Owner.Unstructured
		}
	}
	return n.toolOf(owner).Delete(n.DeployObject(), state)
}

// KeepSetting is a setting that keeps an object from being deleted. The zero value means that no setting keeps it.
type KeepSetting struct {
	// Object names the object that takes the setting.
	Object string
	// Annotation is "key: value". It is empty if the tool that applies the object is not known.
	Annotation string
}

// Exists reports whether there is such a setting.
func (s KeepSetting) Exists() bool { return s.Object != "" }

// String names the setting within a sentence.
func (s KeepSetting) String() string {
	switch {
	case !s.Exists():
		return ""
	case s.Annotation == "":
		return "a setting that turns pruning off for " + s.Object
	}
	return "the annotation " + s.Annotation + " on " + s.Object
}

// KeepSetting returns the setting that keeps the object from being deleted, if its tool has one.
func (n *Node) KeepSetting() KeepSetting {
	if !n.HasKnownTool() {
		return KeepSetting{Object: n.String()}
	}
	if annotation := n.DeleteRule().KeepAnnotation; annotation != "" {
		return KeepSetting{Object: n.String(), Annotation: annotation}
	}
	return KeepSetting{}
}

// ReconcilesAutomatically reports whether a resource applies a commit without being told to.
func (n *Node) ReconcilesAutomatically() bool { return tools.ReconcilesAutomatically(n.Unstructured) }

// ReinstallField returns the field of a HelmRelease whose change makes Flux uninstall a release of
// the base, which may be nil.
func (r *ReleaseNode) ReinstallField() string {
	if r == nil || r.InOtherRevision == nil || r.Resource.Kind != flux.KindHelmRelease {
		return ""
	}
	installation := func(r *ReleaseNode) flux.Installation {
		return flux.Installation{Resource: r.Resource.Unstructured, Key: r.Key, Chart: r.ChartName()}
	}
	return flux.ReinstallField(installation(r), installation(r.InOtherRevision))
}

// SyncedByArgo includes the charts of a kustomization file, whose applier the files do not tell,
// and which Flux does not build.
func (n *Node) SyncedByArgo() bool {
	ofKustomize := n.Release != nil && n.Release.Applier == chartcheck.Kustomize
	return ofKustomize || n.OwnedBy(argocd.KindApplication)
}

// Hook reads the hook annotations as the applier of the object does.
func (n *Node) Hook() deploy.HookRun {
	switch {
	case n.SyncedByArgo():
		return argocd.HookOf(n.Unstructured)
	case n.Release != nil && n.Release.Applier.RunsHelm():
		return helm.HookOf(n.Unstructured, n.Release.Check.SkippedHooks)
	}
	return deploy.HookRun{}
}

// IsAppliedByHelm reports whether Helm applies the object, for Flux or for a person.
func (n *Node) IsAppliedByHelm() bool {
	return n.OwnedBy(flux.KindHelmRelease) || n.OwnedBy(helm.KindRelease)
}
