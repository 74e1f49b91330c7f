package wake

import (
	"context"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// ownerIndex finds the cached Secrets by the KIND/NAME of the resource that the operator wrote them for.
const ownerIndex = "owner"

// trackerKey is the context key of the Tracker of the current reconcile.
type trackerKey struct{}

// ownerOf returns the resource that a Secret was written for. The name is empty for any other Secret.
func ownerOf(secret metav1.Object) Key {
	annotations := secret.GetAnnotations()
	return Key{
		Kind:      annotations[v1alpha1.AnnotationOwnerKind],
		Namespace: secret.GetNamespace(),
		Name:      annotations[v1alpha1.AnnotationOwnerName],
	}
}

func indexByOwner(secret client.Object) []string {
	owner := ownerOf(secret)
	if owner.Name == "" {
		return nil
	}
	return []string{owner.Kind + "/" + owner.Name}
}

// BeforeWrite must be called with a Secret before a request creates it or gives it another owner.
// SecretsOf then names the Secret even while the watch lags behind.
func BeforeWrite(ctx context.Context, secret metav1.Object) {
	t, ok := ctx.Value(trackerKey{}).(*Tracker)
	if !ok {
		return
	}

	t.mu.Lock()
	defer t.mu.Unlock()

	owner := ownerOf(secret)
	if t.unseenSecrets[owner] == nil {
		t.unseenSecrets[owner] = map[string]bool{}
	}
	t.unseenSecrets[owner][secret.GetName()] = true
}

// markSeen ends the effect of BeforeWrite, once the cache has the Secret with that owner.
func (t *Tracker) markSeen(secret metav1.Object) {
	t.mu.Lock()
	defer t.mu.Unlock()

	owner := ownerOf(secret)
	delete(t.unseenSecrets[owner], secret.GetName())
	if len(t.unseenSecrets[owner]) == 0 {
		delete(t.unseenSecrets, owner)
	}
}

// Forget ends the effect of BeforeWrite for a resource that is gone, because a failed write never reaches the cache.
func (t *Tracker) Forget(owner Key) {
	if t == nil {
		return
	}

	t.mu.Lock()
	defer t.mu.Unlock()

	delete(t.unseenSecrets, owner)
}

// SecretsOf returns the names of the Secrets that may have been written for a resource, without a request.
// The caller must read each Secret to confirm its owner. known is false if Secrets are not being watched.
func SecretsOf(ctx context.Context, owner Key) (names []string, known bool) {
	t, ok := ctx.Value(trackerKey{}).(*Tracker)
	if !ok || t.secrets == nil || !t.secretsSynced() {
		return nil, false
	}

	// A Secret enters the cache before it is marked as seen, so this order misses none.
	t.mu.Lock()
	names = slices.Collect(maps.Keys(t.unseenSecrets[owner]))
	t.mu.Unlock()

	cached := &metav1.PartialObjectMetadataList{APIVersion: "v1", Kind: "SecretList"}
	ofOwner := client.MatchingFields{ownerIndex: owner.Kind + "/" + owner.Name}
	if err := t.secrets.List(ctx, cached, client.InNamespace(owner.Namespace), ofOwner); err != nil {
		return nil, false
	}

	for _, secret := range cached.Items {
		names = append(names, secret.Name)
	}
	return names, true
}
