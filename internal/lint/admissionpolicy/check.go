// Package admissionpolicy checks the objects of a cluster against the ValidatingAdmissionPolicies
// that the same cluster gets.
package admissionpolicy

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/policy/validating"
)

// Checker shares compiled policies between clusters. It is safe for concurrent use.
type Checker struct{ compiler *validating.Compiler }

// NewChecker returns a Checker that has compiled nothing yet.
func NewChecker() *Checker { return &Checker{validating.NewCompiler()} }

// IsBinding reports whether an object puts a policy into effect.
func IsBinding(u *unstructured.Unstructured) bool {
	return u.GetKind() == "ValidatingAdmissionPolicyBinding" &&
		u.GroupVersionKind().GroupKind().String() == validating.KindBinding
}

// Check is a lint.Check. It takes each object for a new one.
func (k *Checker) Check(ctx context.Context, c *lint.Cluster) error {
	_, err := k.CheckOver(ctx, c, nil)
	return err
}

// CheckOver checks a cluster that runs the objects of an earlier revision, so that those are updated. That may be nil.
// It returns the parameters that the bindings have lost since then.
func (k *Checker) CheckOver(ctx context.Context, c, earlier *lint.Cluster) ([]LostParameter, error) {
	var lost []LostParameter
	for _, name := range slices.Sorted(maps.Keys(c.APIServers)) {
		at := c.APIServers[name]
		if !slices.ContainsFunc(at.Objects, func(o lint.Object) bool { return IsBinding(o.Unstructured) }) {
			continue
		}

		s := k.newServer(c, at)
		running := map[identity]*unstructured.Unstructured{}
		if earlier != nil && earlier.APIServers[name] != nil {
			s.earlier = sync.OnceValue(func() *server { return k.newServer(earlier, earlier.APIServers[name]) })
			for _, a := range earlier.AppliedToServer(earlier.APIServers[name]) {
				running[identityOf(a)] = a.Submitted
			}
		}
		if err := s.check(ctx, running); err != nil {
			return nil, err
		}

		for _, b := range s.bindings { // A binding may cover only requests that the files do not make.
			if len(s.params(b, "")) == 0 {
				s.noteLostParameter(b, "", "")
			}
		}

		lost = append(lost, s.losses.sorted()...)
		s.noteLimitedReach()
		notes := s.gaps.notes()
		c.Notes, c.AdmissionNotes = append(c.Notes, notes...), append(c.AdmissionNotes, notes...)
	}

	return lost, nil
}

// identity names an object in any API version. Files outside a cluster may have it once in each scope.
type identity struct {
	kind                   schema.GroupKind
	namespace, name, scope string
}

func identityOf(a lint.Applied) identity {
	return identity{
		a.Submitted.GroupVersionKind().GroupKind(),
		a.Submitted.GetNamespace(),
		a.Submitted.GetName(),
		a.Source.Entry.Scope(),
	}
}

func (s *server) check(ctx context.Context, running map[identity]*unstructured.Unstructured) error {
	var entries []*lint.Entry
	reviews := map[*lint.Entry][]review{}
	for _, a := range s.objects {
		r := review{server: s, applied: a}
		e := a.Source.Entry
		if old := running[identityOf(a)]; old != nil && old.GetAPIVersion() == a.Submitted.GetAPIVersion() && !recreated(a) {
			// The first test is quick where the revisions share an object. Only the second takes an empty list for a nil one.
			r.old, r.unchanged = old, reflect.DeepEqual(old.Object, a.Submitted.Object) ||
				memo.Sum(old.Object) == memo.Sum(a.Submitted.Object)
		}
		if reviews[e] == nil {
			entries = append(entries, e)
		}
		reviews[e] = append(reviews[e], r)
	}

	return lint.ForEachEntry(ctx, entries, func(e *lint.Entry) {
		var rendered []review
		for _, r := range reviews[e] {
			if r.applied.Source.Rendered && !r.applied.Implied &&
				!slices.Contains(e.InstalledCRDs(), r.applied.Source.Unstructured) {
				rendered = append(rendered, r)
				continue
			}
			for _, p := range r.problems(ctx) {
				r.report(p)
			}
		}
		if len(rendered) > 0 {
			reportRendered(ctx, e, rendered)
		}
	})
}

// recreated reports whether an object is created each time it is applied.
func recreated(a lint.Applied) bool {
	return a.Hook != "" || a.Submitted.GetName() == ""
}

// report adds a finding about a manifest, or about an object that no value of a chart changes.
func (r review) report(p objectcheck.Problem) {
	a := r.applied
	switch {
	case a.Implied:
		if r.old != nil {
			return
		}
		p.Path, p.Rule = nil, "creates Namespace "+a.Submitted.GetName()+", which "+p.Rule
		if owner := r.cluster.Owners.Of(a.Source); owner != nil && owner.Object.Entry != nil {
			owner.Object.Entry.Add(p.Warn("this matters unless the Namespace exists").Fault(a.Submitted))
		}
	case a.Applier == nil && a.Source.Entry.Document.Built == nil && r.cluster.Layout.IsOutsideReleaseFolders(a.Source.Entry.Document):
		a.Source.Report(p.Warn("this matters if the file is applied unchanged"))
	default:
		a.Source.Report(p)
	}
}

// reportRendered places the problems of a release's objects at the values that cause them, which takes further renders.
func reportRendered(ctx context.Context, e *lint.Entry, reviews []review) {
	own := make(map[*unstructured.Unstructured]review, len(reviews))
	for _, r := range reviews {
		own[r.applied.Source.Unstructured] = r
	}

	release := e.Release
	faults := release.Check.CheckObjects(
		ctx,
		release.Tools,
		*release.Rendered,
		func(u *unstructured.Unstructured) []objectcheck.Problem {
			if r, ok := own[u]; ok {
				return r.problems(ctx)
			}

			like := func(r review) bool { return r.applied.Source.GetKind() == u.GetKind() }
			i := slices.IndexFunc(reviews, func(r review) bool {
				return like(r) && r.applied.Source.GetName() == u.GetName()
			})
			if i < 0 {
				i = slices.IndexFunc(reviews, like)
			}
			if i < 0 {
				return nil
			}

			r := reviews[i]
			r.applied = r.cluster.AppliedWithContent(r.applied, u, r.at)
			r.trial = true
			return r.problems(ctx)
		},
	)
	e.AddRendered(faults...)
}

// noteLimitedReach names the policies of an Application that is checked by itself, because its cluster is not declared.
func (s *server) noteLimitedReach() {
	for _, b := range s.bindings {
		by := b.written.Applier
		if deploy.KindOf(by) != argocd.KindApplication || s.cluster.Name == "" {
			continue
		}
		if !slices.ContainsFunc(s.objects, func(a lint.Applied) bool {
			return a.Applier == nil || a.Applier.GetName() != by.GetName()
		}) {
			s.gaps.add(b.PolicyName, "declare their cluster in .portcullis.yaml", "the objects of other Applications")
		}
	}
}
