package argocd

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
)

// RetryCommand returns the command that repeats a failed sync. The user needs it because automated sync tries each
// commit only once, even with selfHeal.
func (a Application) RetryCommand(namespace string) string {
	qualifiedName := strings.TrimPrefix(namespace+"/"+a.Resource.GetName(), "/")

	command := "argocd app sync " + deploy.ShellQuote(qualifiedName)
	if a.prunesAutomatically() {
		command += " --prune"
	}
	return command
}
