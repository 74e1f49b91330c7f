package plan

import (
	"context"
	"fmt"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// dependencyInterval is when a dependency is reconciled again at the latest; a watch on it comes first.
const dependencyInterval = 30 * time.Second

const fieldGitLabRef = "spec.gitlabRef.name"

// checkInstance waits for the instance an add-on belongs to: that it is there, is available and says its version, and that
// its spec tells its values, which nothing may stand in for in a release. An instance on its way out is no longer
// available to anybody.
func checkInstance(name string, n Dependencies) DependencyCheck {
	core := n.GitLabCore
	wait := func(reason outcome.Reason, text string) DependencyCheck {
		return DependencyCheck{Field: fieldGitLabRef, Outcome: outcome.Wait{Reason: reason, Message: text, After: dependencyInterval}}
	}
	switch {
	case core.Object == nil:
		return wait(v2alpha1.ReasonGitLabNotFound, fmt.Sprintf("GitLabCore %s does not exist in this namespace", name))
	case !core.Object.DeletionTimestamp.IsZero():
		return wait(v2alpha1.ReasonGitLabNotReady, fmt.Sprintf("GitLabCore %s is being deleted", name))
	case !available(core.Object.Status.ReleaseStatus):
		return wait(v2alpha1.ReasonGitLabNotReady, fmt.Sprintf("GitLabCore %s is not available yet%s", name, readyMessage(core.Object.Status.ReleaseStatus)))
	case core.Object.Status.GitLabVersion == "":
		return wait(v2alpha1.ReasonGitLabVersionPending, fmt.Sprintf("GitLabCore %s does not report its GitLab version yet", name))
	}
	if !n.Instance.Known {
		return wait(v2alpha1.ReasonGitLabNotReady, fmt.Sprintf("the spec of GitLabCore %s cannot be evaluated: see its conditions", name))
	}
	return satisfied()
}

// available reports whether a dependency's workloads are rolled out. The condition may be of an earlier generation: what
// runs then still runs, and an add-on must not stop for every edit of its instance.
func available(status v2alpha1.ReleaseStatus) bool {
	return apimeta.IsStatusConditionTrue(status.Conditions, v2alpha1.ConditionAvailable)
}

// readyMessage passes on what a dependency says of itself.
func readyMessage(status v2alpha1.ReleaseStatus) string {
	c := apimeta.FindStatusCondition(status.Conditions, v2alpha1.ConditionReady)
	if c == nil || c.Status == metav1.ConditionTrue {
		return ""
	}
	return fmt.Sprintf(": %s: %s", c.Reason, c.Message)
}

// Instance is what an add-on knows of the values of its instance.
type Instance struct {
	values.Effective
	// Known says that there is an instance and that its values can be read, those of its ConfigMaps too.
	Known bool
	// Partial says that a Secret, or a ConfigMap that does not exist yet, may set further values.
	Partial bool
}

// instanceOf reads the values of an instance as far as its spec and the ConfigMaps it names tell them. A Secret is not
// read for the sake of another resource.
func instanceOf(ctx context.Context, facts Facts, core *v2alpha1.GitLabCore) (Instance, error) {
	if core == nil {
		return Instance{}, nil
	}
	var references []derive.Reference
	known, partial := true, false
	var budget values.Budget
	for i, ref := range OfGitLabCore(core).valuesFrom() {
		if ref.Kind != v2alpha1.ValuesReferenceConfigMap || !readable(ref) {
			partial = true
			continue
		}
		found, err := reference(ctx, facts, core.Namespace, i, ref, &budget)
		if err != nil {
			return Instance{}, fmt.Errorf("read the values of GitLabCore %s: %w", core.Name, err)
		}
		known = known && !found.Unread && !found.Closed
		partial = partial || found.Incomplete()
		references = append(references, found.Reference)
	}
	// What is wrong with the values, the instance itself says.
	effective, err := derive.InstanceValues(core, references...)
	return Instance{Effective: effective, Known: known && err == nil, Partial: partial}, nil
}

// missingWarnings says that a dependency is not there: a warning, since a GitOps tool may create it a second later, and a dry run
// never does. Nothing is said of one that nobody could look for.
func missingWarnings(presence Presence, field, who string) []finding.Fault {
	if presence != Missing {
		return nil
	}
	f := chartcheck.Fault(finding.Warning, finding.ReferenceMissing, field, who+" does not exist in this namespace")
	return []finding.Fault{f.WithNote("nothing is applied until it does").Advise("create it").Advise("correct the name")}
}

// mismatchWarnings says that a dependency cannot be worked with, as a warning too: it may be replaced before this resource is.
func mismatchWarnings(m DependencyCheck) []finding.Fault {
	if m.mismatch == "" {
		return nil
	}
	return []finding.Fault{chartcheck.Fault(finding.Warning, finding.NeighbourUnfit, m.Field, m.mismatch).Advise(m.remedy)}
}

// refuseDependency returns the result for a dependency that the resource cannot work with.
func refuseDependency(field string, reason outcome.Reason, mismatch, remedy string) DependencyCheck {
	return DependencyCheck{
		Field:    field,
		Outcome:  outcome.Refuse{Reason: reason, Message: mismatch + ": " + remedy},
		mismatch: mismatch,
		remedy:   remedy,
	}
}
