// Package tools chooses the deploy.Tool of an owner.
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

// Installed is what is known about the tools of a cluster. The zero value knows nothing.
type Installed struct {
	Flux   flux.Version
	ArgoCD argocd.Settings
}

// ForOwner returns the tool of the resource that applies an object, which is nil if the repository does
// not say. A resource of neither Flux nor Argo CD installs a chart as Helm does.
func (i Installed) ForOwner(owner *unstructured.Unstructured) deploy.Tool {
	if owner == nil {
		return unknown{}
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

// ForOwner returns the tool of an owner, for a question that depends on no version or setting.
func ForOwner(owner *unstructured.Unstructured) deploy.Tool { return Installed{}.ForOwner(owner) }

// APIServerOf returns the APIServer of an owner's Destination. It is asked for every object, so it
// does not make the rest of that.
func APIServerOf(owner *unstructured.Unstructured) string {
	if deploy.KindOf(owner) == argocd.KindApplication {
		return argocd.DestinationOf(owner).APIServer()
	}
	return ForOwner(owner).Destination().APIServer
}

// IsOwner reports whether a kind is one of Flux, Argo CD or Helm that applies objects.
func IsOwner(kind deploy.Kind) bool {
	return flux.IsOwner(kind) || argocd.IsOwner(kind) || kind == helm.KindRelease
}

// IsGitOpsResource reports whether an object is a resource of Flux or Argo CD, without those of the Flux operator.
func IsGitOpsResource(u *unstructured.Unstructured) bool {
	kind := deploy.KindOf(u)
	return flux.IsGroup(u.GroupVersionKind().Group) || argocd.IsOwner(kind) || kind == argocd.KindAppProject
}

var releaseKind = regexp.MustCompile(`^["']?kind["']?\s*:\s*["']?(Application|ApplicationSet|HelmRelease)\b`)

// IsTemplateOfRelease reports whether a template holds an Application, an ApplicationSet or a HelmRelease.
func IsTemplateOfRelease(text []byte) bool {
	rest := text
	for line := range bytes.Lines(text) { // The pattern is slow if it has to search.
		if bytes.HasPrefix(bytes.TrimLeft(line, `"'`), []byte("kind")) && releaseKind.Match(rest) {
			return true
		}
		rest = rest[len(line):]
	}
	return false
}

// APIs returns the kinds of both tools that decide what a cluster gets.
func APIs() []deploy.API { return append(flux.APIs(), argocd.API()) }

// unknown is the tool of a manifest that no known resource applies. Its annotations are the only
// hint at the tool, so all of them count.
type unknown struct{}

func (unknown) Role(o deploy.Object) deploy.Role {
	if deploy.Annotation(o.Unstructured, argocd.AnnotationHook) != "" {
		return argocd.RoleOf(o.Unstructured)
	}
	return flux.Kustomization{}.Role(o)
}

func (unknown) Destination() deploy.Destination { return deploy.Destination{} }

func (unknown) Marks(deploy.Object) deploy.Marks { return deploy.Marks{} }

func (unknown) Stages([]deploy.Object) deploy.Order { return deploy.Order{} }
