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
)

// WatchSecrets reports changes of the Secrets in some namespaces, or in all for nil. It caches only
// their names and versions.
func (t *Tracker) WatchSecrets(ctx context.Context, mgr manager.Manager, namespaces map[string]cache.Config) error {
	names, err := cache.New(mgr.GetConfig(), cache.Options{
		Scheme:            mgr.GetScheme(),
		Mapper:            mgr.GetRESTMapper(),
		DefaultNamespaces: namespaces,
		DefaultTransform:  nameOnly,
		SyncPeriod:        new(time.Duration),
	})
	if err != nil {
		return fmt.Errorf("build the cache of Secret names: %w", err)
	}

	informer, err := names.GetInformer(ctx, &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{
		APIVersion: "v1",
		Kind:       Secret,
	}})
	if err != nil {
		return fmt.Errorf("watch Secrets: %w", err)
	}

	changed := func(o any) {
		if name, err := toolscache.DeletionHandlingObjectToName(o); err == nil {
			t.Changed(Key{Kind: Secret, Namespace: name.Namespace, Name: name.Name})
		}
	}
	_, err = informer.AddEventHandler(toolscache.ResourceEventHandlerFuncs{
		AddFunc:    changed,
		DeleteFunc: changed,
		UpdateFunc: func(before, after any) {
			if !reflect.DeepEqual(before, after) {
				changed(after)
			}
		},
	})
	if err != nil {
		return fmt.Errorf("watch Secrets: %w", err)
	}
	if err := mgr.Add(names); err != nil {
		return fmt.Errorf("add the cache of Secret names: %w", err)
	}

	return nil
}

// nameOnly drops annotations, where kubectl keeps a copy of the data.
func nameOnly(o any) (any, error) {
	if m, ok := o.(*metav1.PartialObjectMetadata); ok {
		m.ObjectMeta = metav1.ObjectMeta{Namespace: m.Namespace, Name: m.Name, ResourceVersion: m.ResourceVersion}
	}
	return o, nil
}
