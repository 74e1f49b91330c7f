package wake

import (
	"context"
	"fmt"
	"reflect"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// WatchSecrets makes the tracker requeue a resource when a Secret that it has read is created, changed or deleted.
// It watches the given namespaces, or all namespaces if the map is nil.
//
// The watch has its own cache, which holds only the names, resource versions and owners of Secrets and never their data.
func (t *Tracker) WatchSecrets(ctx context.Context, mgr manager.Manager, namespaces map[string]cache.Config) error {
	noResync := time.Duration(0)
	secretCache, err := cache.New(mgr.GetConfig(), cache.Options{
		Scheme:            mgr.GetScheme(),
		Mapper:            mgr.GetRESTMapper(),
		DefaultNamespaces: namespaces,
		DefaultTransform:  stripMetadata,
		SyncPeriod:        &noResync,
	})
	if err != nil {
		return fmt.Errorf("build the cache of Secret names: %w", err)
	}

	secretMetadata := &metav1.PartialObjectMetadata{APIVersion: "v1", Kind: Secret}
	informer, err := secretCache.GetInformer(ctx, secretMetadata)
	if err != nil {
		return fmt.Errorf("watch Secrets: %w", err)
	}

	if err := secretCache.IndexField(ctx, secretMetadata, ownerIndex, indexByOwner); err != nil {
		return fmt.Errorf("index Secrets by their owner: %w", err)
	}
	t.secrets = secretCache
	t.secretsSynced = informer.HasSynced

	handler := toolscache.ResourceEventHandlerFuncs{
		AddFunc:    t.handleSecretWrite,
		DeleteFunc: t.handleSecretEvent,
		UpdateFunc: func(oldSecret, newSecret any) {
			// When the informer lists again, it also reports Secrets whose resource version is unchanged.
			if !reflect.DeepEqual(oldSecret, newSecret) {
				t.handleSecretWrite(newSecret)
			}
		},
	}
	if _, err := informer.AddEventHandler(handler); err != nil {
		return fmt.Errorf("watch Secrets: %w", err)
	}

	if err := mgr.Add(secretCache); err != nil {
		return fmt.Errorf("add the cache of Secret names: %w", err)
	}

	return nil
}

// handleSecretWrite handles a Secret that was created or changed.
func (t *Tracker) handleSecretWrite(secret any) {
	if written, ok := secret.(metav1.Object); ok {
		t.markSeen(written)
	}
	t.handleSecretEvent(secret)
}

// handleSecretEvent requeues the resources that depend on a Secret. It also accepts the tombstone of a deleted Secret.
func (t *Tracker) handleSecretEvent(secret any) {
	name, err := toolscache.DeletionHandlingObjectToName(secret)
	if err != nil {
		return // Nothing can depend on an object without a name.
	}

	t.Changed(Key{Kind: Secret, Namespace: name.Namespace, Name: name.Name})
}

// stripMetadata reduces an object to its namespace, name, resource version and owner before it is cached.
// The other annotations have to go, because kubectl apply keeps a copy of a Secret's data there.
func stripMetadata(object any) (any, error) {
	if partial, ok := object.(*metav1.PartialObjectMetadata); ok {
		owner := ownerOf(partial)
		partial.ObjectMeta = metav1.ObjectMeta{
			Namespace:       partial.Namespace,
			Name:            partial.Name,
			ResourceVersion: partial.ResourceVersion,
		}
		if owner.Name != "" {
			partial.Annotations = map[string]string{
				v1alpha1.AnnotationOwnerKind: owner.Kind,
				v1alpha1.AnnotationOwnerName: owner.Name,
			}
		}
	}
	return object, nil
}
