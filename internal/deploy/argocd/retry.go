package argocd

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// RetryCommand returns the command that repeats a failed sync. Automated sync tries each commit
// once, also with selfHeal.
func (a Application) RetryCommand(namespace string) string {
	command := "argocd app sync " + deploy.ShellQuote(strings.TrimPrefix(namespace+"/"+a.Resource.GetName(), "/"))
	if SyncsAutomatically(a.Resource) &&
		values.At(a.Resource.Object, "spec", "syncPolicy", "automated", "prune") == true {
		command += " --prune"
	}
	return command
}
