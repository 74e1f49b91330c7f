package hookexec

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// TakeOver gives the token of a run to the hooks that carry an earlier token of the same run, so
// that none of them runs again.
func TakeOver(ctx context.Context, c client.Client, run Run, hooks []render.Hook, earlier string) error {
	steps, err := run.prepare(c, hooks)
	if err != nil {
		return err
	}

	x := executor{client: c, run: run}
	for _, s := range steps {
		live, err := x.read(ctx, s)
		if err != nil {
			return err
		}
		if live == nil || !run.ours(live) || live.GetAnnotations()[object.AnnotationHookRun] != earlier {
			continue
		}

		patch := client.MergeFrom(live.DeepCopy())
		annotations := live.GetAnnotations()
		annotations[object.AnnotationHookRun] = run.Token
		live.SetAnnotations(annotations)
		if err := c.Patch(ctx, live, patch, client.FieldOwner(run.Manager)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("patch hook %s: %w", s.ref, err)
		}
	}

	return nil
}
