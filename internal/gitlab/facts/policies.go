package facts

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/runtime/turns"
)

// Policies are the policies of the cluster's administrators, compiled once for all who ask.
type Policies struct {
	compiled *policy.Cache
	turns    *turns.Queue
}

// NewPolicies returns an empty store of policies. At most so many resources are judged by them at once.
func NewPolicies(atOnce int) *Policies {
	return &Policies{compiled: policy.NewCache(), turns: turns.NewQueue(turns.Limits{Slots: atOnce}, nil)}
}

// Policies returns the policies. A cluster without their definition has none; it is asked again once it serves it.
func (c *Cluster) Policies(ctx context.Context, namespace string) (policy.Set, error) {
	served, err := c.Capabilities(ctx)
	kind := v1alpha1.GroupVersion.String() + "/" + v1alpha1.KindReleasePolicy
	if err != nil || c.Rules == nil || !slices.Contains(served.APIVersions, kind) {
		return policy.Set{}, err
	}
	stored, err := c.Objects.policies(ctx)
	if err != nil || len(stored) == 0 {
		return policy.Set{}, err
	}
	set := policy.Set{Turns: c.Rules.turns}
	if set.Policies, err = c.Rules.compiled.Compile(stored); err != nil {
		return policy.Set{}, fmt.Errorf("read the policies of the cluster: %w", err)
	}
	if policy.NeedNamespace(set.Policies) {
		set.Namespace, err = c.Objects.namespace(ctx, namespace)
	}
	return set, err
}

func (o Objects) policies(ctx context.Context) ([]v1alpha1.ReleasePolicy, error) {
	var list v1alpha1.ReleasePolicyList
	if err := o.cached.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil { // Nothing of them is changed.
		return nil, fmt.Errorf("list ReleasePolicies: %w", err)
	}
	return list.Items, nil
}

// namespace returns what policies may ask about a namespace, nil for one that does not exist. It is read live: an old copy would let a
// resource pass into a namespace that was labelled a moment ago.
func (o Objects) namespace(ctx context.Context, name string) (map[string]any, error) {
	var n corev1.Namespace
	err := o.live.Get(ctx, client.ObjectKey{Name: name}, &n)
	if apierrors.IsNotFound(err) {
		return nil, nil
	} else if err != nil {
		return nil, fmt.Errorf("read namespace %s: %w", name, err)
	}
	n.ManagedFields = nil
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&n)
	if err != nil {
		return nil, fmt.Errorf("read namespace %s: %w", name, err)
	}
	return content, nil
}
