// Package tools chooses the deploy.Tool for an owner, which is a resource that applies other objects, such as a
// Kustomization, a HelmRelease or an Application.
package tools

import (
	"bytes"
	"regexp"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
)

// Installed describes the Flux and Argo CD of a cluster. The zero value means that nothing is known about them.
type Installed struct {
	Flux   flux.Version
	ArgoCD argocd.Settings
}

// ForOwner returns the tool of an owner. Pass nil for a manifest whose owner the repository does not show.
// An owner of any other kind is assumed to install a chart as Helm does.
func (i Installed) ForOwner(owner *unstructured.Unstructured) deploy.Tool {
	if owner == nil {
		return unknownTool{}
	}

	switch deploy.KindOf(owner) { //nolint:exhaustive // any kind may occur
	case flux.KindKustomization:
		return flux.Kustomization{Resource: owner}
	case flux.KindResourceSet:
		return flux.ResourceSet{Resource: owner}
	case flux.KindHelmRelease:
		return flux.HelmRelease{Resource: owner, Version: i.Flux}
	case argocd.KindApplication:
		return argocd.Application{Resource: owner, Settings: i.ArgoCD}
	case argocd.KindApplicationSet:
		return argocd.ApplicationSet{Resource: owner}
	case helm.KindRelease:
		return helm.CommandOf(owner)
	default:
		return helm.Release{}
	}
}

// ForOwner is a shortcut for callers whose question depends on neither the version of Flux nor Argo CD's settings.
func ForOwner(owner *unstructured.Unstructured) deploy.Tool { return Installed{}.ForOwner(owner) }

// APIServerOf returns the APIServer of an owner's Destination. It is called for every object, so it avoids building
// an Application's whole Destination.
func APIServerOf(owner *unstructured.Unstructured) string {
	if deploy.KindOf(owner) == argocd.KindApplication {
		return argocd.DestinationOf(owner).APIServer()
	}
	return ForOwner(owner).Destination().APIServer
}

// IsOwner reports whether a kind of Flux, Argo CD or Helm applies other objects.
func IsOwner(kind deploy.Kind) bool {
	return flux.IsOwner(kind) || argocd.IsOwner(kind) || kind == helm.KindRelease
}

// IsGitOpsResource reports whether an object is a resource of Flux or Argo CD. Flux Operator's resources do not count.
func IsGitOpsResource(obj *unstructured.Unstructured) bool {
	kind := deploy.KindOf(obj)
	return flux.IsGroup(obj.GroupVersionKind().Group) || argocd.IsOwner(kind) || kind == argocd.KindAppProject
}

// releaseKind matches a text that starts with a line such as "kind: HelmRelease", with or without quotes.
var releaseKind = regexp.MustCompile(`^["']?kind["']?\s*:\s*["']?(Application|ApplicationSet|HelmRelease)\b`)

// IsTemplateOfRelease reports whether an unrendered template declares an Application, ApplicationSet or HelmRelease.
func IsTemplateOfRelease(text []byte) bool {
	// Searching with the regular expression is slow, so it is tried only at lines that start with "kind".
	rest := text
	for line := range bytes.Lines(text) {
		startsWithKind := bytes.HasPrefix(bytes.TrimLeft(line, `"'`), []byte("kind"))
		if startsWithKind && releaseKind.Match(rest) {
			return true
		}
		rest = rest[len(line):]
	}
	return false
}

// APIs returns the APIs of Flux and Argo CD that decide which objects a cluster gets.
func APIs() []deploy.API { return append(flux.APIs(), argocd.API()) }

// unknownTool is the tool of a manifest without a known owner. The manifest's annotations are the only hint at the
// real tool, so the annotations of every tool count.
type unknownTool struct{}

func (unknownTool) Role(obj deploy.Object) deploy.Role {
	if deploy.Annotation(obj.Unstructured, argocd.AnnotationHook) != "" {
		return argocd.RoleOf(obj.Unstructured)
	}
	return flux.Kustomization{}.Role(obj)
}

func (unknownTool) Destination() deploy.Destination { return deploy.Destination{} }

func (unknownTool) Marks(deploy.Object) deploy.Marks { return deploy.Marks{} }

func (unknownTool) Stages([]deploy.Object) deploy.Order { return deploy.Order{} }
