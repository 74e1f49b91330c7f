package tools

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
)

// RetryCommand returns the command that makes an owner in a namespace apply its objects again after
// a failure, if one is known.
func RetryCommand(owner *unstructured.Unstructured, namespace string) string {
	if deploy.KindOf(owner) == argocd.KindApplication {
		return argocd.Application{Resource: owner}.RetryCommand(namespace)
	}
	return flux.RetryCommand(deploy.KindOf(owner), namespace, owner.GetName())
}
