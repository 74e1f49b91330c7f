package admissionpolicy

import (
	"cmp"
	"slices"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/policy/validating"
)

// LostParameter is a binding that had a parameter in the earlier revision, and has none now.
type LostParameter struct {
	// Binding is of the checked revision, and Parameter of the earlier one.
	Binding, Parameter lint.Object
	// Denies says that the binding refuses the requests that it covers. Otherwise the policy no longer checks them.
	Denies bool
	// Covered names an object that the binding certainly covers. It is empty if the files have none.
	Covered string
}

// losses collects the lost parameters. It is safe for concurrent use.
type losses struct {
	lock sync.Mutex
	all  []LostParameter
}

// add keeps one loss for each binding and parameter. The choice does not depend on the order of the calls.
func (l *losses) add(lost LostParameter) {
	l.lock.Lock()
	defer l.lock.Unlock()
	i := slices.IndexFunc(l.all, func(other LostParameter) bool {
		return other.Binding == lost.Binding && other.Parameter == lost.Parameter
	})
	switch {
	case i < 0:
		l.all = append(l.all, lost)
	case lost.Covered != "" && (l.all[i].Covered == "" || lost.Covered < l.all[i].Covered):
		l.all[i] = lost
	}
}

func (l *losses) sorted() []LostParameter {
	slices.SortFunc(l.all, func(a, b LostParameter) int {
		return cmp.Or(
			cmp.Compare(a.Binding.GetName(), b.Binding.GetName()),
			cmp.Compare(a.Parameter.GetNamespace(), b.Parameter.GetNamespace()),
		)
	})
	return l.all
}

// noteLostParameter records a binding that has no parameter for the requests in a namespace, if it
// had one in the earlier revision.
func (s *server) noteLostParameter(b binding, namespace, covered string) {
	if s.earlier == nil {
		return
	}

	earlier := s.earlier()
	i := slices.IndexFunc(earlier.bindings, func(old binding) bool {
		return identityOf(old.written) == identityOf(b.written)
	})
	if i < 0 {
		return
	}
	if had := earlier.params(earlier.bindings[i], namespace); len(had) > 0 && had[0].object != nil {
		s.losses.add(LostParameter{
			Binding:   b.written.Source,
			Parameter: had[0].source,
			Denies:    b.DeniesWithoutParams(),
			Covered:   covered,
		})
	}
}

// withoutParams records that a binding has no parameter for a request.
func (r review) withoutParams(b binding, match validating.Match, namespace string) {
	reason := "its parameter " + b.Policy.ParamKind().Kind
	if b.ParamRef.Name != "" {
		reason += " " + b.ParamRef.Name
	}

	reason += " is not among the objects of the cluster"
	if b.DeniesWithoutParams() && match >= validating.Probably {
		reason += ", and binding " + b.written.Submitted.GetName() + " denies every request without it"
	}

	r.gap(b, reason)
	switch {
	case r.trial:
	case match == validating.Always && r.together(r.applied, b.written):
		r.noteLostParameter(b, namespace, r.name())
	default:
		r.noteLostParameter(b, namespace, "")
	}
}
