package harbor_test

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/plan"
)

// This file syncs a commit, and reads the operator's actions from its events. commits_test.go compares them, such as
// "Label/stable": "update description", with the plan.

// maxRounds is how often a resource is reconciled before it counts as blocked. It may have to wait for others.
const maxRounds = 8

// sync creates, updates and prunes in any order, while the operator looks at any resource in between. It returns what
// the operator did.
func (r *repository) sync(ctx context.Context) map[string]string {
	GinkgoHelper()

	steps, resources := r.syncSteps(ctx)
	r.random.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
	r.actions = map[string]string{}

	// While the commit is being applied, a deleted resource waits for its successor.
	r.setRenameGrace(time.Hour)
	for _, step := range steps {
		step()
		if r.oneIn(2) {
			r.reconcileIfNewOrDeleted(ctx, oneOf(r.random, resources...))
		}
	}

	// Reconcile in rounds, dropping each resource that is Ready or gone.
	r.setRenameGrace(0)
	r.random.Shuffle(len(resources), func(i, j int) { resources[i], resources[j] = resources[j], resources[i] })
	for range maxRounds {
		resources = slices.DeleteFunc(resources, func(resource lifecycle.Managed) bool {
			return r.reconcileAndRecord(ctx, resource)
		})
	}

	// The remaining resources are blocked or held.
	for _, resource := range resources {
		name := kindNameOf(resource) + "/" + resource.GetName()
		reason := conditionOf(resource, "Ready").Reason
		r.actions[name] = actionText("", plan.Blocked, reason)
		if reason == v1alpha1.ReasonRetentionHeld {
			r.actions[name] = actionText("", plan.Hold, reason)
		}
		if policy, ok := resource.(*v1alpha1.RetentionPolicy); ok && policy.Status.Held != nil {
			r.expectPlannedDeletions(policy.Status.Held.WouldDelete)
		}
	}
	return r.actions
}

// expectPlannedDeletions compares the operator's count with the plan's. A plan counts with the immutable tag rules that
// Harbor has before the commit, and the operator with those that it finds, so a change of the rule is left out.
func (r *repository) expectPlannedDeletions(deletions int64) {
	GinkgoHelper()

	if !r.plansTagRuleChange {
		Expect(deletions).To(Equal(r.plannedDeletions), "the operator's count of deletions against the plan")
	}
}

// syncSteps returns the API calls that apply the current commit, and the resources that they touch.
func (r *repository) syncSteps(ctx context.Context) (steps []func(), resources []lifecycle.Managed) {
	for _, file := range r.manifests {
		previous, next := file.applied, file.content
		file.applied = next
		same := previous != nil && next != nil && previous.GetName() == next.GetName()
		if previous != nil && !same {
			resources = append(resources, asTyped(previous))
			steps = append(steps, func() { requestDeletion(ctx, previous) })
		}
		if next != nil {
			resources = append(resources, asTyped(next))
			steps = append(steps, func() { r.apply(ctx, next) })
		}
	}
	return steps, resources
}

// apply creates a resource, or replaces its spec.
func (r *repository) apply(ctx context.Context, content *unstructured.Unstructured) {
	GinkgoHelper()

	stored := content.DeepCopy()
	if w.Live.Get(ctx, client.ObjectKeyFromObject(content), stored) != nil {
		create(ctx, content.DeepCopy())
		return
	}
	stored.Object["spec"] = content.Object["spec"]
	Expect(w.Live.Update(ctx, stored)).To(Succeed())
}

// reconcileIfNewOrDeleted skips a resource that may still have its old spec, with which it would correct drift.
func (r *repository) reconcileIfNewOrDeleted(ctx context.Context, resource lifecycle.Managed) {
	GinkgoHelper()

	if !reload(ctx, resource) {
		return
	}
	neverReconciled := resource.GetHarborStatus().ObservedGeneration < 0
	if resource.GetDeletionTimestamp() != nil || neverReconciled {
		r.reconcileAndRecord(ctx, resource)
	}
}

// reconcileAndRecord reconciles a resource, notes what its events say, and reports whether it is Ready or gone.
func (r *repository) reconcileAndRecord(ctx context.Context, resource lifecycle.Managed) bool {
	GinkgoHelper()

	if !reload(ctx, resource) {
		return true
	}

	r.drainEvents() // Forget the events of other resources.
	reason := r.reconcile(ctx, resource)
	name := kindNameOf(resource) + "/" + resource.GetName()
	events := r.drainEvents()
	gone := !reload(ctx, resource)
	GinkgoWriter.Println(name, reason, events)

	ready := !gone && reason == v1alpha1.ReasonReconciled && resource.GetDeletionTimestamp() == nil
	if policy, ok := resource.(*v1alpha1.RetentionPolicy); ok && ready && policy.Status.Forecast != nil {
		r.expectPlannedDeletions(policy.Status.Forecast.WouldDelete)
	}

	// A later reconcile that does nothing must not hide an earlier action.
	action, fields := actionFromEvents(events, gone)
	if r.actions[name] == "" || action != lifecycle.Unchanged {
		r.actions[name] = actionText(kindNameOf(resource), action, strings.Join(fields, ", "))
	}
	return gone || ready
}

// changedFields finds the list in an event that ends like "changed: color, description".
var changedFields = regexp.MustCompile(`changed: (.*)`)

// actionFromEvents returns what one reconcile did, and which fields it changed.
func actionFromEvents(events string, gone bool) (lifecycle.Action, []string) {
	var fields []string
	if found := changedFields.FindStringSubmatch(events); found != nil {
		fields = strings.Split(found[1], ", ")
	}
	if strings.Contains(events, v1alpha1.EventTokenRotated) {
		fields = append(fields, "tokenNonce")
		slices.Sort(fields)
	}

	has := func(reason string) bool { return strings.Contains(events, "Normal "+reason+" ") }
	switch {
	case has(v1alpha1.EventCreated):
		return lifecycle.Create, nil
	case has(v1alpha1.EventAdopted):
		return lifecycle.Adopt, fields
	case has(v1alpha1.EventDeleted):
		return lifecycle.Delete, fields
	case has(v1alpha1.EventHandedOver):
		return lifecycle.HandOver, fields
	case has(v1alpha1.EventLeftInHarbor) && strings.Contains(events, "stays in Harbor, but"):
		return lifecycle.Disable, nil
	case gone:
		return lifecycle.Orphan, fields
	case len(fields) > 0:
		return lifecycle.Update, fields
	default:
		return lifecycle.Unchanged, nil
	}
}
