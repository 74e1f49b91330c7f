package plan

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// reconcile simulates one reconcile of a resource, and records the result in its entry.
func (p *planner) reconcile(ctx context.Context, key resourceKey, entry *Entry) error {
	if !p.needsReconcile(key) {
		return nil
	}

	resource := p.cluster.objects[key]
	if baseURL, isForeign := p.findOtherHarbor(resource); isForeign {
		entry.Action = Skipped
		entry.Message = "it belongs to " + baseURL
		return nil
	}

	planned := p.runReconciler(ctx, key)
	p.addTokenChange(key, &planned)
	addCreationValues(resource, &planned)
	entry.setResult(planned)

	if entry.Action == lifecycle.Delete || entry.Action == lifecycle.Disable {
		p.deletedBy[harborObject{kind: key.kind, id: planned.ID}] = key
	} else {
		p.blockUnsafeMove(key, entry, planned)
	}

	if p.isWaitingForNewScanner(key, planned) {
		entry.Action = lifecycle.Update
		entry.Reason = ""
		entry.Message = ""
		entry.Fields = []string{"schedule"}
		entry.Changes = []lifecycle.Change{{Field: "schedule", New: formatSchedule(resource)}}
	}

	return p.storeStatus(key, planned)
}

// needsReconcile is false for a connection, and for a resource that was already blocked when it was applied.
func (p *planner) needsReconcile(key resourceKey) bool {
	return p.entries[key].Action == "" && p.hasHarborObject(key.kind)
}

// findOtherHarbor returns the address of a resource's Harbor, if that is not the Harbor which is being planned.
func (p *planner) findOtherHarbor(resource *unstructured.Unstructured) (baseURL string, found bool) {
	baseURL, found = p.findBaseURL(resource)
	return baseURL, found && connection.Normal(baseURL) != connection.Normal(p.baseURL)
}

// runReconciler runs the reconciler of a resource up to its first write. It changes nothing in the planner.
func (p *planner) runReconciler(ctx context.Context, key resourceKey) lifecycle.Planned {
	name := client.ObjectKey{Namespace: key.namespace, Name: key.name}
	statusUnknown := p.Existing == nil
	return p.reconcilers[key.kind].Plan(ctx, p.settings, name, statusUnknown)
}

// addTokenChange adds the replacement of a Robot's token to its plan, if the spec requests one.
// The operator detects the request from the token's Secret. The plan compares the spec with its previous version.
func (p *planner) addTokenChange(key resourceKey, planned *lifecycle.Planned) {
	// The operator reports an expired account only after it has replaced the token.
	refusal, _ := planned.Outcome.(outcome.Refuse)
	stopsEarlier := planned.Outcome.Stops() && refusal.Reason != v1alpha1.ReasonTokenRefused
	if key.kind != "Robot" || stopsEarlier {
		return
	}

	robot := p.cluster.objects[key]
	if planned.Action == lifecycle.Create || robot.GetDeletionTimestamp() != nil {
		return
	}

	previous := p.previous[key]
	if previous == nil {
		previous = &unstructured.Unstructured{}
	}

	field := rules.TokenReplacedBy(previous, robot)
	if field == "" {
		return
	}

	if p.Existing == nil {
		// Without the cluster's resources, there is no way to tell whether the value is new.
		planned.NotCompared = append(planned.NotCompared, field)
		return
	}

	planned.ChangeValue(field, lifecycle.Masked, lifecycle.Masked)
	if planned.Action == lifecycle.Unchanged {
		planned.Action = lifecycle.Update
	}
}

// isWaitingForNewScanner reports whether a ScanAllSchedule waits for a scanner that this plan creates or promotes.
// Harbor hides the schedule until it has a default scanner, so the operator would set the schedule afterwards.
func (p *planner) isWaitingForNewScanner(key resourceKey, planned lifecycle.Planned) bool {
	wait, isWaiting := planned.Outcome.(outcome.Wait)
	if key.kind != "ScanAllSchedule" || !isWaiting || wait.Reason != v1alpha1.ReasonConflict {
		return false
	}

	for _, entry := range p.entries {
		becomesDefault := entry.Action == lifecycle.Create || slices.Contains(entry.Fields, "default")
		if entry.Kind == "ScannerRegistration" && becomesDefault {
			return true
		}
	}

	return false
}

// storeStatus writes the planned status to the in-memory cluster, where later resources find the IDs that they need.
// A deleted resource is removed instead, and its status goes to the successor that takes over its object, if any.
func (p *planner) storeStatus(key resourceKey, planned lifecycle.Planned) error {
	if planned.Object == nil {
		return nil // The reconciler could not read the resource.
	}

	reconciled, err := runtime.DefaultUnstructuredConverter.ToUnstructured(planned.Object)
	if err != nil {
		return fmt.Errorf("encode the status: %w", err)
	}

	resource := p.cluster.objects[key]
	if resource.GetDeletionTimestamp() == nil {
		resource.Object["status"] = reconciled["status"]
		return p.cluster.put(resource)
	}

	p.cluster.remove(key)

	successorKey := resourceKey{kind: key.kind, namespace: key.namespace, name: planned.Successor}
	successor := p.cluster.objects[successorKey]
	if successor == nil {
		return nil
	}
	p.previous[successorKey] = &unstructured.Unstructured{Object: reconciled}

	// The successor resolves its own connection.
	unstructured.RemoveNestedField(reconciled, "status", "resolvedHarborConnection")
	successor.Object["status"] = reconciled["status"]
	return p.cluster.put(successor)
}
