package tools

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
)

// RetryCommand returns the flux or argocd command that makes a failed owner apply its objects again.
// It returns "" if the owner's kind has no such command.
func RetryCommand(owner *unstructured.Unstructured, namespace string) string {
	if deploy.KindOf(owner) == argocd.KindApplication {
		return argocd.Application{Resource: owner}.RetryCommand(namespace)
	}
	return flux.RetryCommand(deploy.KindOf(owner), namespace, owner.GetName())
}
