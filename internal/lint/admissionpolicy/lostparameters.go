package admissionpolicy

import (
	"cmp"
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/lint"
)

// LostParameter describes a ValidatingAdmissionPolicyBinding whose parameter object a change removes or deselects.
// Depending on its parameterNotFoundAction, the binding then denies every request or silently allows it.
type LostParameter struct {
	// Binding is the binding in the checked revision.
	Binding lint.Object
	// Parameter is the object that the binding selected in the base revision.
	Parameter lint.Object
	// Denies is true if the binding now refuses the requests that it covers. Otherwise it no longer checks them.
	Denies bool
	// Covered names one object that the binding certainly covers. It is empty if the repository has no such object.
	Covered string
}

// recordBindingsWithoutParameters looks for lost parameters regardless of any reviewed object,
// because a binding may cover only requests that the repository does not make.
func (s *server) recordBindingsWithoutParameters() {
	const (
		noNamespace     = ""
		noCoveredObject = ""
	)

	for _, b := range s.bindings {
		if len(s.parametersFor(b, noNamespace)) == 0 {
			s.recordIfParameterLost(b, noNamespace, noCoveredObject)
		}
	}
}

// recordIfParameterLost takes a binding that has no parameter for the requests in a namespace,
// and records a LostParameter if the binding had one in the base revision.
func (s *server) recordIfParameterLost(b binding, namespace, coveredObject string) {
	if s.base == nil {
		return
	}

	base := s.base()
	i := slices.IndexFunc(base.bindings, func(old binding) bool { return keyOf(old.manifest) == keyOf(b.manifest) })
	if i < 0 {
		return // The binding is new.
	}

	oldParameters := base.parametersFor(base.bindings[i], namespace)
	if len(oldParameters) == 0 || oldParameters[0].object == nil {
		return // The parameter was already missing, or the binding did not use one.
	}

	s.lostParameters.add(LostParameter{
		Binding:   b.manifest.Source,
		Parameter: oldParameters[0].source,
		Denies:    b.DeniesWithoutParams(),
		Covered:   coveredObject,
	})
}

// lostParameterSet keeps one LostParameter for each pair of a binding and a parameter.
type lostParameterSet struct {
	mu    sync.Mutex
	items []LostParameter
}

// add records a lost parameter. It is safe for concurrent use.
func (s *lostParameterSet) add(lost LostParameter) {
	s.mu.Lock()
	defer s.mu.Unlock()

	i := slices.IndexFunc(s.items, func(existing LostParameter) bool {
		return existing.Binding == lost.Binding && existing.Parameter == lost.Parameter
	})
	if i < 0 {
		s.items = append(s.items, lost)
		return
	}
	if lost.Covered == "" {
		return
	}

	// Keep the covered object whose name sorts first, so that the result does not depend on the order of the calls.
	if s.items[i].Covered == "" || lost.Covered < s.items[i].Covered {
		s.items[i] = lost
	}
}

// sorted returns the items by binding name and parameter namespace. Call it after all reviews have ended.
func (s *lostParameterSet) sorted() []LostParameter {
	slices.SortFunc(s.items, func(a, b LostParameter) int {
		return cmp.Or(
			cmp.Compare(a.Binding.GetName(), b.Binding.GetName()),
			cmp.Compare(a.Parameter.GetNamespace(), b.Parameter.GetNamespace()),
		)
	})
	return s.items
}
