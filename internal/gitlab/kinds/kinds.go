// Package kinds is the table of the GitLab kinds. Every door and the operator read it, so that a new kind is one row here.
//
// The reconcilers are listed in internal/operator and nowhere else.
package kinds

import (
	"reflect"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
)

// Kind is one row of the table.
type Kind struct {
	// Name is the kind, such as GitLabCore, and Plural its name in URLs, such as gitlabcores.
	Name, Plural string
	// New returns an empty resource of the kind, with how the pipeline sees it. It is nil for a kind without a chart, whose
	// rules are all in its definition: no webhook checks it.
	New func() (plan.Object, plan.Resource)

	// observed returns what the resources that build on one look at; false for another kind.
	observed func(runtime.Object) (any, bool)
}

// All returns the table.
func All() []Kind {
	return []Kind{
		chartBacked(v2alpha1.KindGitLabCore, "gitlabcores", plan.OfGitLabCore, func(o *v2alpha1.GitLabCore) any { return release(o.Spec, nil, o) }),
		{Name: v2alpha1.KindGitLabSecrets, Plural: "gitlabsecrets"},
		chartBacked(v2alpha1.KindSiphon, "siphons", plan.OfSiphon, func(o *v2alpha1.Siphon) any { return release(o.Spec, o.Status.StreamName, o) }),
		chartBacked(v2alpha1.KindOrbit, "orbits", plan.OfOrbit, func(o *v2alpha1.Orbit) any {
			return [2]any{o.Spec.JWTSecretRef, o.Status.GRPCEndpoint}
		}),
	}
}

// chartBacked is the row of a chart-backed kind.
func chartBacked[T any, P interface {
	*T
	plan.Object
}](name, plural string, resource func(P) plan.Resource, observed func(P) any) Kind {
	return Kind{
		Name: name, Plural: plural,
		New: func() (plan.Object, plan.Resource) {
			o := P(new(T))
			return o, resource(o)
		},
		observed: func(o runtime.Object) (any, bool) {
			typed, ok := o.(P)
			if !ok {
				return nil, false
			}
			return observed(typed), true
		},
	}
}

// release is what others look at of a release: its spec, what it reports beside its release, its version and its conditions.
func release(spec, reported any, o plan.Object) any {
	status := o.GetReleaseStatus()
	return struct {
		Spec, Reported any
		Version        string
		Conditions     []metav1.Condition
	}{spec, reported, status.GitLabVersion, status.Conditions}
}

// Of returns the kind of a resource; objects from a typed client do not carry it.
func Of(o plan.Object) string { return reflect.TypeOf(o).Elem().Name() }

// Observed returns what the resources that build on one look at, so that a change of the rest wakes none of them.
func Observed(o runtime.Object) any {
	for _, kind := range All() {
		if kind.observed != nil {
			if fields, ok := kind.observed(o); ok {
				return fields
			}
		}
	}
	return nil
}

// Checked returns the resources that webhooks check.
func Checked() []schema.GroupVersionResource {
	var out []schema.GroupVersionResource
	for _, kind := range All() {
		if kind.New != nil {
			out = append(out, v2alpha1.GroupVersion.WithResource(kind.Plural))
		}
	}
	return out
}
