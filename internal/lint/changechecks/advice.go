package changechecks

import (
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

const (
	revert = "revert the change"
	// fixedName is for a name that differs in every render. Any other fixed name would be a new, empty object.
	fixedName = "first give it the name that it has in the cluster, in a commit of its own"
)

// refusalRemedy says how to get past a refused update. Its commands come after the merge, because a tool undoes what is done
// before it. test/judge runs this text against the controllers.
func refusalRemedy(ch *compare.Change, r hazard.Refusal) (remedy string, hasCommands bool) {
	n, replacement := ch.After, hazard.ReplacementOf(ch.Before.Unstructured, ch.After.Unstructured)
	switch {
	case r.Command != "":
		replacement = hazard.Replacement{Commands: []string{r.Command}}
	case r.Remedy != "":
		return r.Remedy, false
	}
	remedy = revert
	if len(replacement.Commands) > 0 {
		remedy += ", or " + byHand(n, replacement.Commands)
	}
	if replacement.Effect != "" {
		remedy += "; " + replacement.Effect
	}
	return remedy, len(replacement.Commands) > 0
}

// byHand says when to run commands on an object, and how to make its tool apply it again.
func byHand(n *compare.Node, commands []string) string {
	if n.Release != nil && n.Release.Applier == chartcheck.Operator {
		return "set spec.suspend: true, " + run(commands) + ", then apply the change and resume"
	}
	retry := ""
	if n.Owner != nil {
		retry = tools.RetryCommand(n.Owner.Unstructured, n.Owner.ID.Namespace)
	}
	if retry == "" {
		return run(commands) + " just before the change is applied"
	}
	steps := "merge it and, once the update has failed, " + run(slices.Concat(commands, []string{retry}))
	if n.Release != nil && n.Release.Applier == chartcheck.Flux && uninstallsAfterFailure(n.Release) {
		return "set spec.upgrade.remediation.strategy: rollback, " + steps
	}
	return steps
}

func run(commands []string) string { return `run "` + strings.Join(commands, `" and "`) + `"` }
