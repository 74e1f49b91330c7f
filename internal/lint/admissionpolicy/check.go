// Package admissionpolicy checks the objects of a cluster against the ValidatingAdmissionPolicies that the repository
// deploys to the same cluster, so that a denial shows before the merge.
//
// The package plays the part of the API server: it pairs bindings with their policies and parameters, and builds an
// admission request for each object. Package policy/validating evaluates the expressions. If a result depends on facts
// that only the cluster has, it becomes a warning or a note about the missing check.
package admissionpolicy

import (
	"context"
	"maps"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/policy/validating"
)

// Checker evaluates admission policies, and shares the compiled policies between clusters.
// It is safe for concurrent use.
type Checker struct {
	compiler *validating.Compiler
}

// NewChecker returns a Checker that has compiled no policy yet.
func NewChecker() *Checker {
	return &Checker{compiler: validating.NewCompiler()}
}

// Check is a lint.Check that reviews each object of a cluster as a CREATE request.
func (c *Checker) Check(ctx context.Context, cluster *lint.Cluster) error {
	_, err := c.CheckOver(ctx, cluster, nil)
	return err
}

// CheckOver is like Check for a cluster that already runs a base revision, whose objects get UPDATE requests.
// It returns the parameters that bindings have lost since that revision. The base may be nil.
func (c *Checker) CheckOver(ctx context.Context, cluster, base *lint.Cluster) ([]LostParameter, error) {
	var lost []LostParameter
	for _, name := range slices.Sorted(maps.Keys(cluster.APIServers)) {
		apiServer := cluster.APIServers[name]
		if !hasBinding(apiServer) {
			continue
		}

		s := c.newServer(cluster, apiServer)
		if base != nil && base.APIServers[name] != nil {
			baseAPIServer := base.APIServers[name]
			s.base = sync.OnceValue(func() *server { return c.newServer(base, baseAPIServer) })
			s.liveObjects = indexObjects(base.AppliedToServer(baseAPIServer))
		}

		if err := s.reviewObjects(ctx); err != nil {
			return nil, err
		}

		s.recordBindingsWithoutParameters()
		lost = append(lost, s.lostParameters.sorted()...)

		s.recordUncheckedApplications()
		notes := s.gaps.notes()
		cluster.Notes = append(cluster.Notes, notes...)
		cluster.AdmissionNotes = append(cluster.AdmissionNotes, notes...)
	}

	return lost, nil
}

// IsBinding reports whether an object is a ValidatingAdmissionPolicyBinding, which puts a policy into effect.
func IsBinding(obj *unstructured.Unstructured) bool {
	return obj.GetKind() == "ValidatingAdmissionPolicyBinding" &&
		obj.GroupVersionKind().GroupKind().String() == validating.KindBinding
}

func hasBinding(apiServer *lint.APIServer) bool {
	return slices.ContainsFunc(apiServer.Objects, func(obj lint.Object) bool { return IsBinding(obj.Unstructured) })
}

// objectKey identifies an object across revisions and API versions.
type objectKey struct {
	kind      schema.GroupKind
	namespace string
	name      string
	// scope separates the environments among files that belong to no cluster. See lint.Entry.Scope.
	scope string
}

func keyOf(applied lint.Applied) objectKey {
	return objectKey{
		kind:      applied.Submitted.GroupVersionKind().GroupKind(),
		namespace: applied.Submitted.GetNamespace(),
		name:      applied.Submitted.GetName(),
		scope:     applied.Source.Entry.Scope(),
	}
}

func indexObjects(objects []lint.Applied) map[objectKey]*unstructured.Unstructured {
	index := make(map[objectKey]*unstructured.Unstructured, len(objects))
	for _, applied := range objects {
		index[keyOf(applied)] = applied.Submitted
	}
	return index
}

// reviewObjects sends every object of the server through admission, and reports the denials.
func (s *server) reviewObjects(ctx context.Context) error {
	// Entries are checked concurrently, and the objects of one manifest or release are reported together.
	var entries []*lint.Entry
	reviewsByEntry := map[*lint.Entry][]review{}
	for _, applied := range s.objects {
		entry := s.reportingEntry(applied)
		if reviewsByEntry[entry] == nil {
			entries = append(entries, entry)
		}
		reviewsByEntry[entry] = append(reviewsByEntry[entry], s.newReview(applied))
	}

	return lint.ForEachEntry(ctx, entries, func(entry *lint.Entry) {
		reportDenials(ctx, entry, reviewsByEntry[entry])
	})
}

// reportingEntry returns the entry that gets the denials of an object. Only one goroutine may add to an entry,
// so an implied Namespace is reviewed together with the resource that creates it.
func (s *server) reportingEntry(applied lint.Applied) *lint.Entry {
	if !applied.Implied {
		return applied.Source.Entry
	}

	owner := s.cluster.Owners.Of(applied.Source)
	if owner == nil || owner.Object.Entry == nil {
		return applied.Source.Entry
	}

	return owner.Object.Entry
}
