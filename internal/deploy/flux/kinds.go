// Package flux has the rules by which Flux and Flux Operator apply, order and delete objects.
package flux

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
)

// The API groups of Flux and of its operator.
const (
	// Domain ends the name of each group of Flux.
	Domain         = "toolkit.fluxcd.io"
	GroupKustomize = "kustomize." + Domain
	GroupHelm      = "helm." + Domain
	GroupSource    = "source." + Domain
	GroupOperator  = "fluxcd.controlplane.io"
)

// The kinds that apply objects.
const (
	KindKustomization deploy.Kind = "Kustomization." + GroupKustomize
	KindHelmRelease   deploy.Kind = "HelmRelease." + GroupHelm
	KindResourceSet   deploy.Kind = "ResourceSet." + GroupOperator
)

// IsGroup reports whether an API group belongs to Flux itself. The group of Flux Operator does not.
func IsGroup(group string) bool { return strings.HasSuffix(group, "."+Domain) }

// IsOwner reports whether resources of a kind apply objects.
func IsOwner(kind deploy.Kind) bool {
	return kind == KindKustomization || kind == KindHelmRelease || kind == KindResourceSet
}

// IsOperatorKind reports whether a value names a kind of Flux Operator. The operator adds these kinds to the enums in
// Flux's CRDs.
func IsOperatorKind(name any) bool {
	return name == "FluxInstance" || name == "ResourceSet" || name == "ResourceSetInputProvider"
}

// APIs returns the kinds that decide what a cluster gets.
func APIs() []deploy.API {
	return []deploy.API{
		{Group: GroupHelm, Kinds: []string{"HelmRelease"}, Versions: []string{"v2", "v2beta2", "v2beta1"}},
		{Group: GroupKustomize, Kinds: []string{"Kustomization"}, Versions: []string{"v1", "v1beta2", "v1beta1"}},
		{
			Group: GroupSource,
			Kinds: []string{
				"GitRepository",
				"HelmRepository",
				"HelmChart",
				"OCIRepository",
				"Bucket",
				"ExternalArtifact",
			},
			Versions: []string{"v1", "v1beta2", "v1beta1"},
		},
		{
			Group:    GroupOperator,
			Kinds:    []string{"ResourceSet", "ResourceSetInputProvider", "FluxInstance", "FluxReport"},
			Versions: []string{"v1"},
		},
	}
}
