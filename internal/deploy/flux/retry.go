package flux

import "github.com/portcullis-operator/portcullis/internal/deploy"

// RetryCommand returns the command that makes a failed Kustomization or HelmRelease apply its objects again.
// It returns "" for any other kind.
func RetryCommand(kind deploy.Kind, namespace, name string) string {
	arguments := deploy.ShellQuote(name)
	if namespace != "" {
		arguments += " -n " + deploy.ShellQuote(namespace)
	}

	if kind == KindKustomization {
		return "flux reconcile kustomization " + arguments
	}
	if kind == KindHelmRelease {
		// A HelmRelease stalls after a failed upgrade. Without --force, it would not recreate a deleted object.
		return "flux reconcile helmrelease " + arguments + " --force"
	}
	return ""
}
