package hookexec

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// TakeOver keeps Helm hooks from running a second time when the token of their run changes.
//
// Each hook object is annotated with the token of the run that created it, and a different token makes the hook
// run again. TakeOver replaces previousToken with run.Token on the hook objects that belong to the release.
func TakeOver(ctx context.Context, c client.Client, run Run, hooks []render.Hook, previousToken string) error {
	steps, err := run.prepare(c, hooks)
	if err != nil {
		return err
	}

	exec := executor{client: c, run: run}
	for _, hook := range steps {
		live, err := exec.read(ctx, hook)
		if err != nil {
			return err
		}
		if live == nil || !run.ours(live) {
			continue
		}

		annotations := live.GetAnnotations()
		if annotations[object.AnnotationHookRun] != previousToken {
			continue
		}

		patch := client.MergeFrom(live.DeepCopy())
		annotations[object.AnnotationHookRun] = run.Token
		live.SetAnnotations(annotations)

		// The hook may have been deleted since it was read.
		err = c.Patch(ctx, live, patch, client.FieldOwner(run.Manager))
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("patch hook %s: %w", hook.ref, err)
		}
	}

	return nil
}
