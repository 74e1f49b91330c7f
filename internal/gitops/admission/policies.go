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

const (
	// policyListTimeout limits the wait for the client's cache, so that the rest of the check still answers.
	// The cache never fills if the webhook runs under an older role that may not list ReleasePolicies.
	policyListTimeout = time.Second

	// minPolicySlots is the lowest limit on concurrent policy evaluations.
	minPolicySlots = 2
)

// policyStore evaluates the cluster's ReleasePolicies for the webhook, and keeps them compiled between requests.
// The zero value is ready for concurrent use.
type policyStore struct {
	initOnce sync.Once
	compiled *policy.Cache
	// queue limits the number of concurrent evaluations.
	queue *turns.Queue
}

// check evaluates the policies for each release of a resource. oldResource is nil unless the request is an update.
// If the policies cannot be read or evaluated in time, the findings end with a warning.
func (s *policyStore) check(
	ctx context.Context,
	reader client.Reader,
	releases []gitops.Outcome,
	resource, oldResource *unstructured.Unstructured,
) []finding.Fault {
	policies, err := s.loadPolicies(ctx, reader, resource.GetNamespace())
	if err != nil {
		return []finding.Fault{uncheckedPoliciesWarning(err)}
	}

	var faults []finding.Fault
	for _, release := range releases {
		// An evaluation that fails may still return findings.
		releaseFaults, err := release.CheckPolicies(ctx, policies, resource, oldResource)
		faults = append(faults, releaseFaults...)
		if err != nil {
			return append(faults, uncheckedPoliciesWarning(err))
		}
	}

	return faults
}

// loadPolicies lists and compiles the ReleasePolicies. It reads the namespace only if a policy needs it.
func (s *policyStore) loadPolicies(ctx context.Context, reader client.Reader, namespace string) (policy.Set, error) {
	s.initOnce.Do(s.initialize)

	ctx, cancel := context.WithTimeout(ctx, policyListTimeout)
	defer cancel()

	// A cluster without the CRD has no policies, so a "no match" error is ignored.
	var list v1alpha1.ReleasePolicyList
	if err := reader.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil && !apimeta.IsNoMatchError(err) {
		return policy.Set{}, fmt.Errorf("list ReleasePolicies: %w", err)
	}

	compiled, err := s.compiled.Compile(list.Items)
	if err != nil {
		return policy.Set{}, err
	}

	policies := policy.Set{Policies: compiled, Turns: s.queue}
	if !policy.NeedNamespace(compiled) {
		return policies, nil
	}

	metadata := &metav1.PartialObjectMetadata{}
	metadata.SetGroupVersionKind(schema.GroupVersionKind{Version: "v1", Kind: "Namespace"})
	if err := reader.Get(ctx, client.ObjectKey{Name: namespace}, metadata); err != nil {
		return policy.Set{}, fmt.Errorf("read namespace %s: %w", namespace, err)
	}

	policies.Namespace = policy.NamespaceObject(metadata)
	return policies, nil
}

func (s *policyStore) initialize() {
	slots := max(minPolicySlots, runtime.GOMAXPROCS(0))
	s.compiled = policy.NewCache()
	s.queue = turns.NewQueue(turns.Limits{Slots: slots}, nil)
}

func uncheckedPoliciesWarning(err error) finding.Fault {
	return finding.Fault{
		Severity: finding.Warning,
		Code:     finding.PolicyUndecided,
		Field:    "spec",
		Message:  "the policies of the cluster are not checked: " + err.Error(),
	}
}
