package plan

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// blockDeleted reports a resource that is applied while the cluster is deleting it. Kubernetes
// cannot cancel a deletion.
func (p *planner) blockDeleted(u *unstructured.Unstructured, entry *Entry) {
	const notCancelled = "the cluster is deleting this resource, and applying it again does not cancel that; "
	var advice string
	switch {
	case p.kinds[u.GetKind()] == nil:
		advice = "no new resource can use it, so apply it again once the last resource that uses it is gone, or give it another name"
	case values.StringAt(u.Object, "spec", "deletionPolicy") == string(v1alpha1.DeletionDelete):
		advice = fmt.Sprintf(
			"to keep its object in Harbor, run kubectl -n %s patch %s.%s %s --type merge -p '%s', "+
				"wait until the resource is gone, and apply it with creationPolicy: Adopt",
			u.GetNamespace(),
			strings.ToLower(u.GetKind()),
			v1alpha1.GroupName,
			u.GetName(),
			`{"spec":{"deletionPolicy":"Orphan"}}`,
		)
	case u.GetKind() == "UserGroupClaim":
		advice = "wait until the resource is gone, and apply it again"
	default:
		advice = "its object stays in Harbor, so wait until the resource is gone, and apply it with creationPolicy: Adopt"
	}

	entry.Action = Blocked
	entry.Reason = v1alpha1.ReasonDeletionBlocked
	entry.Message = notCancelled + advice
}

func isDeletionBlocked(u *unstructured.Unstructured) bool {
	conditions, _ := values.At(u.Object, "status", "conditions").([]any)
	return u.GetDeletionTimestamp() != nil && slices.ContainsFunc(conditions, func(c any) bool {
		return values.At(c, "reason") == v1alpha1.ReasonDeletionBlocked
	})
}

// remoteObject names an object in the Harbor of the plan.
type remoteObject struct{ kind, id string }

// checkMove handles a resource that finds an object which the plan has deleted with another
// resource. The operator hands an object over only within a namespace, so the result would depend
// on whether the change is applied or pruned first.
func (p *planner) checkMove(k key, entry *Entry, planned lifecycle.Planned) {
	object := remoteObject{k.kind, planned.ID}
	if entry.Action == lifecycle.Delete {
		p.deletedBy[object] = k
		return
	}

	from, deleted := p.deletedBy[object]
	adopts := planned.Action == lifecycle.Adopt
	if !deleted || (from.namespace == k.namespace && !adopts) {
		return
	}

	old := p.entries[from]
	if old.deletionBlocked {
		// That resource is pruned already and cannot delete its object, so only one order is left.
		if adopts {
			old.Action = lifecycle.HandOver
			old.Successor = k.namespace + "/" + k.name
			old.Warnings = nil
		}
		return
	}

	message := fmt.Sprintf(
		"%s moves to %s/%s in one step, so its object may be deleted in Harbor and created again; %s",
		old.title(),
		k.namespace,
		k.name,
		rules.MoveSteps(from.namespace),
	)
	for _, e := range []*Entry{old, entry} {
		*e = Entry{
			Kind:      e.Kind,
			Namespace: e.Namespace,
			Name:      e.Name,
			Action:    Blocked,
			Reason:    string(finding.DeletedByMove),
			Message:   message,
		}
	}
}
