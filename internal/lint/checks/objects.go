package checks

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// renderedObjects checks what releases render against the CRDs and Namespaces of their cluster.
func renderedObjects(ctx context.Context, c *lint.Cluster) error {
	check := &objectCheck{cache: c.Cache}
	err := c.ForEachRendered(ctx, func(e *lint.Entry) {
		r := e.Release
		at := c.APIServerOfRelease(e)
		faults := r.Check.CheckObjects(
			ctx,
			r.Tools,
			*r.Rendered,
			func(u *unstructured.Unstructured) []objectcheck.Problem {
				if repo.IsOperatorResource(u) && repo.IsOperatorResource(&e.Document.Unstructured) {
					return nil // The check of the resource has covered it.
				}
				if objectcheck.IsBuiltIn(u.GroupVersionKind()) { // This takes less time than a digest.
					return objectcheck.CheckPodSecurity(
						u,
						at.NamespaceLabels(lint.NamespaceOf(u, r.Key.Namespace)),
						r.Check.ObjectTarget(),
					)
				}
				return check.once(
					ctx,
					at,
					u,
					r.Key.Namespace,
					r.Check.ObjectTarget(),
					"rendered",
					func() []objectcheck.Problem {
						return nil
					},
				)
			},
		)
		e.AddRendered(
			finding.Soften(
				faults,
				finding.Because("the chart may choose another one given --api-versions"),
				func(f finding.Fault) bool {
					return f.Code == finding.APINotServed && c.Assumed
				},
			)...)
	})
	return errors.Join(err, check.failure())
}

// objectCheck checks objects at their API servers, and does not repeat a check that has passed.
type objectCheck struct {
	cache  *memo.Cache
	failed atomic.Pointer[error]
}

func (o *objectCheck) failure() error {
	if err := o.failed.Load(); err != nil {
		return *err
	}
	return nil
}

// once returns the problems that a named check finds in the object alone, followed by what the CRDs
// and Namespaces of an API server say about it.
func (o *objectCheck) once(
	ctx context.Context,
	at *lint.APIServer,
	u *unstructured.Unstructured,
	namespace string,
	t objectcheck.Target,
	name string,
	alone func() []objectcheck.Problem,
) (found []objectcheck.Problem) {
	labels := at.NamespaceLabels(lint.NamespaceOf(u, namespace))
	var inputs any = labels
	atServer := func() []objectcheck.Problem { return objectcheck.CheckPodSecurity(u, labels, t) }
	if !objectcheck.IsBuiltIn(u.GroupVersionKind()) {
		schema, err := at.Schema(u)
		if err != nil {
			o.failed.Store(&err)
		}
		inputs, atServer = schema.Digest(), func() []objectcheck.Problem {
			return objectcheck.CheckCustom(ctx, u, schema.Schema, t)
		}
	}

	o.cache.Holds(memo.Sum(name, u.Object, t, inputs), func() bool {
		found = slices.Concat(alone(), atServer())
		return len(found) == 0 && ctx.Err() == nil
	})
	return found
}
