package admission

import (
	"context"
	"fmt"
	"runtime"
	"sync"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/runtime/turns"
)

// policyListTime bounds the wait for a cache that never fills, as under an older role, so that the
// rest of the check still answers.
const policyListTime = time.Second

// policyStore holds the compiled policies of the cluster. The zero value is ready for concurrent use.
type policyStore struct {
	once     sync.Once
	compiled *policy.Cache
	turns    *turns.Queue
}

// check evaluates the policies for each release of a resource. Policies that cannot be read or
// evaluated in time are a warning.
func (s *policyStore) check(
	ctx context.Context,
	from client.Reader,
	releases []gitops.Outcome,
	u, stored *unstructured.Unstructured,
) []finding.Fault {
	var out, found []finding.Fault
	set, err := s.read(ctx, from, u.GetNamespace())
	for i := 0; i < len(releases) && err == nil; i++ {
		found, err = releases[i].CheckPolicies(ctx, set, u, stored)
		out = append(out, found...)
	}

	if err != nil {
		out = append(out, finding.Fault{
			Severity: finding.Warning,
			Code:     finding.PolicyUndecided,
			Field:    "spec",
			Message:  "the policies of the cluster are not checked: " + err.Error(),
		})
	}

	return out
}

func (s *policyStore) read(ctx context.Context, from client.Reader, namespace string) (policy.Set, error) {
	s.once.Do(func() {
		s.compiled, s.turns = policy.NewCache(), turns.NewQueue(turns.Limits{Slots: max(2, runtime.GOMAXPROCS(0))}, nil)
	})
	ctx, cancel := context.WithTimeout(ctx, policyListTime)
	defer cancel()
	var list v1alpha1.ReleasePolicyList
	if err := from.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil && !apimeta.IsNoMatchError(err) {
		return policy.Set{}, fmt.Errorf("list ReleasePolicies: %w", err)
	}

	compiled, err := s.compiled.Compile(list.Items)
	set := policy.Set{Policies: compiled, Turns: s.turns}
	if err != nil || !policy.NeedNamespace(compiled) {
		return set, err
	}

	found := &metav1.PartialObjectMetadata{}
	found.SetGroupVersionKind(schema.GroupVersionKind{Version: "v1", Kind: "Namespace"})
	if err := from.Get(ctx, client.ObjectKey{Name: namespace}, found); err != nil {
		return set, fmt.Errorf("read namespace %s: %w", namespace, err)
	}

	set.Namespace = policy.NamespaceObject(found)
	return set, nil
}
