// Package polling turns off the periodic reconcile of the controllers in a test. Only a watch can then have an effect,
// so a spec that proves a watch may wait as long as a busy machine needs.
package polling

import (
	"context"
	"fmt"
	"reflect"

	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// Disable returns a manager whose controllers ignore a RequeueAfter of reconciler.Interval or more. Retries and shorter
// waits stay.
func Disable(mgr manager.Manager) manager.Manager { return withoutPolling{mgr} }

type withoutPolling struct{ manager.Manager }

// Add wraps the reconciler of a controller. That takes reflection, because the controller's type is internal to
// controller-runtime.
func (m withoutPolling) Add(runnable manager.Runnable) error {
	if _, isController := runnable.(controller.Controller); !isController {
		return m.Manager.Add(runnable)
	}

	field := reflect.ValueOf(runnable).Elem().FieldByName("Do")
	if !field.CanSet() {
		return fmt.Errorf("%T has no field Do for its reconciler", runnable)
	}

	inner, ok := reflect.TypeAssert[reconcile.Reconciler](field)
	if !ok {
		return fmt.Errorf("the field Do of %T is not a reconciler", runnable)
	}

	wrapped := reconcile.Func(func(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
		result, err := inner.Reconcile(ctx, request)
		if result.RequeueAfter >= reconciler.Interval {
			result.RequeueAfter = 0
		}
		return result, err
	})

	field.Set(reflect.ValueOf(wrapped))

	return m.Manager.Add(runnable)
}
