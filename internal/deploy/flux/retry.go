package flux

import "github.com/portcullis-operator/portcullis/internal/deploy"

// RetryCommand returns the command that makes a failed resource apply its objects again at once, or
// nothing for another kind. A HelmRelease stalls after a failed upgrade, so only a forced one
// creates an object that was deleted.
func RetryCommand(kind deploy.Kind, namespace, name string) string {
	name = deploy.ShellQuote(name)
	if namespace != "" {
		name += " -n " + deploy.ShellQuote(namespace)
	}
	if kind == KindKustomization {
		return "flux reconcile kustomization " + name
	}
	if kind == KindHelmRelease {
		return "flux reconcile helmrelease " + name + " --force"
	}
	return ""
}
