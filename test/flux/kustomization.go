package flux

import (
	"cmp"
	"context"
	"fmt"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Sync says how Flux applies a repository. It always prunes.
type Sync struct {
	// Path is the folder to apply; empty is the root.
	Path string
	// TargetNamespace is given to every namespaced object; empty leaves them as they are.
	TargetNamespace string
	// Force and Wait are the fields of a Kustomization.
	Force, Wait bool
	// Timeout bounds the wait for healthy objects; zero is five minutes.
	Timeout time.Duration
	// Retry is the pause after a failure; zero is two seconds.
	Retry time.Duration
}

// Sync creates the Kustomization that applies the repository. It has the name of the repository.
func (r *Repository) Sync(ctx context.Context, s Sync) error {
	spec := map[string]any{
		"sourceRef":     map[string]any{"kind": "GitRepository", "name": r.key.Name},
		"path":          cmp.Or(s.Path, "."),
		"prune":         true,
		"force":         s.Force,
		"wait":          s.Wait,
		"interval":      "1h",
		"timeout":       cmp.Or(s.Timeout, 5*time.Minute).String(),
		"retryInterval": cmp.Or(s.Retry, 2*time.Second).String(),
	}
	if s.TargetNamespace != "" {
		spec["targetNamespace"] = s.TargetNamespace
	}

	kustomization := r.kustomization()
	kustomization.Object["spec"] = spec
	if err := r.cluster.Create(ctx, kustomization); err != nil {
		return fmt.Errorf("create Kustomization %s: %w", r.key, err)
	}
	return nil
}

func (r *Repository) kustomization() *unstructured.Unstructured {
	return r.object("kustomize.toolkit.fluxcd.io/v1", "Kustomization")
}

// Result is what the condition Ready of a Kustomization says at the end of an attempt.
type Result struct {
	Ready           bool
	Reason, Message string
}

// Await returns the first verdict that it sees of the repository's Kustomization on a revision. Flux tries a failed
// revision again, so a later call may return another one.
func (r *Repository) Await(ctx context.Context, revision string) (Result, error) {
	return Await(ctx, r.cluster, r.key, revision)
}

// kustomizationStatus is the part of a Kustomization that tells how far it is.
type kustomizationStatus struct {
	LastAttemptedRevision string             `json:"lastAttemptedRevision"`
	LastAppliedRevision   string             `json:"lastAppliedRevision"`
	Conditions            []metav1.Condition `json:"conditions"`
}

// Await is Repository.Await for any Kustomization, such as one that a commit brings. It ends with its context.
func Await(ctx context.Context, cluster client.Reader, key client.ObjectKey, revision string) (Result, error) {
	var result Result
	var last kustomizationStatus
	err := wait.PollUntilContextCancel(ctx, 100*time.Millisecond, true, func(ctx context.Context) (bool, error) {
		live := (&Repository{key: key}).kustomization()
		if err := cluster.Get(ctx, key, live); err != nil {
			return false, client.IgnoreNotFound(err)
		}
		status, _ := live.Object["status"].(map[string]any)
		last = kustomizationStatus{}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(status, &last); err != nil {
			return false, fmt.Errorf("read its status: %w", err)
		}
		ready := apimeta.FindStatusCondition(last.Conditions, "Ready")
		if ready == nil || ready.ObservedGeneration != live.GetGeneration() || last.LastAttemptedRevision != revision {
			return false, nil
		}
		result = Result{Ready: ready.Status == metav1.ConditionTrue, Reason: ready.Reason, Message: ready.Message}
		// Flux writes the conditions and the rest of a status in separate requests.
		applied := result.Ready && last.LastAppliedRevision == revision
		return ready.Status == metav1.ConditionFalse || applied, nil
	})
	if err != nil {
		return Result{}, fmt.Errorf("wait for Kustomization %s to try %s: %w; its status is %+v",
			key, revision, err, last)
	}
	return result, nil
}
