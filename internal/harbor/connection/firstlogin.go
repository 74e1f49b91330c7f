package connection

import (
	"context"
	"encoding/json"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/ownership"
)

// The CRDs let baseURL change only while status.neverLoggedIn is true. The field is set in a connection's first
// reconcile and never again, so a connection keeps its address if its status was lost or predates the field.

// isUnused reports whether a connection is new, or has not logged in since it was new.
func isUnused(stored client.Object) bool {
	status := statusOf(stored)
	isNew := !controllerutil.ContainsFinalizer(stored, v1alpha1.Finalizer) && len(status.Conditions) == 0
	return isNew || status.NeverLoggedIn
}

// mayHaveObjects reports whether ownership records exist for the connection's Harbor, or cannot be ruled out.
// They distinguish a connection that was restored from Git from a new connection.
func (r *Reconciler) mayHaveObjects(ctx context.Context, d described) bool {
	harbor := d.with(nil)
	if harbor.Home == "" {
		return false // A shared connection without credentials has no place for records.
	}

	found, err := ownership.HasRecords(ctx, r.Resolver.Secrets, harbor.Home, Normal(harbor.BaseURL))
	return found || err != nil
}

// patchOperation is one operation of a JSON patch.
type patchOperation struct {
	Op    string `json:"op"`
	Path  string `json:"path"`
	Value any    `json:"value"`
}

// LockAddress makes the connection's baseURL immutable. It fails if the address has changed since it was read.
func (c Connection) LockAddress(ctx context.Context, writer client.StatusClient) error {
	if !c.neverLoggedIn {
		return nil
	}

	name := metav1.ObjectMeta{Namespace: c.Identity.Namespace, Name: c.Identity.Name}
	var stored client.Object = &v1alpha1.HarborConnection{ObjectMeta: name}
	if c.Identity.Kind == v1alpha1.KindClusterHarborConnection {
		stored = &v1alpha1.ClusterHarborConnection{ObjectMeta: name}
	}

	patch, err := json.Marshal([]patchOperation{
		{Op: "test", Path: "/spec/baseURL", Value: c.BaseURL},
		{Op: "add", Path: "/status/neverLoggedIn", Value: false},
	})
	if err != nil {
		return fmt.Errorf("encode the patch: %w", err)
	}

	if err := writer.Status().Patch(ctx, stored, client.RawPatch(types.JSONPatchType, patch)); err != nil {
		return fmt.Errorf("record the first login of %s %s: %w", c.Identity.Kind, c.Identity.Name, err)
	}
	return nil
}
