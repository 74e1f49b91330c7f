package admit

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// LiveObjects is implemented by the Facts that can read a cluster.
type LiveObjects interface {
	// Live returns the objects of a release that have immutable fields, and all claims of its namespace.
	Live(ctx context.Context, release object.ReleaseKey) ([]*unstructured.Unstructured, error)
}

// checkHazards compares an update with the live objects, not with the stored spec, so that undoing a bad edit is never refused.
func (r *Reviewer) checkHazards(ctx context.Context, c *check, stored func() (check, error)) {
	cluster, ok := r.Facts.(LiveObjects)
	if !ok || c.stored == nil || c.plan.Rendered == nil {
		return
	}
	live, err := cluster.Live(ctx, c.plan.Release)
	if err != nil {
		c.shown = append(c.shown, finding.Fault{
			Severity: finding.Warning, Code: finding.NotCompared, Message: "the live objects could not be read, so immutable fields are not checked",
		})
		return
	}
	found := c.plan.Hazards(ctx, r.Tools, plan.Applied{Objects: live, Stored: func() *render.Result {
		old, _ := stored() // After an error it has no render.
		return old.plan.Rendered
	}})
	c.shown = append(c.shown, finding.Soften(found, "", func(finding.Fault) bool { return suspended(c.object) })...)
}

func suspended(u *unstructured.Unstructured) bool {
	set, _, _ := unstructured.NestedBool(u.Object, "spec", "suspend")
	return set
}
