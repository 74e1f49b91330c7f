package plan

import (
	"errors"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/render"
)

// placeholder is what takes the place of facts of one dependency that are not known yet.
type placeholder struct {
	// field is the one that names the dependency.
	field string
	// marks are the words of it that a message of the chart may quote.
	marks []string
	// more says that the dependency may bring values the placeholder lacks.
	more bool
}

// asWarnings turns the errors into warnings that something which is not there yet may have caused, as mayResolve tells. A fault of
// what is written stays what it is: nothing that comes later can make it right. Where the two cannot be told apart it is a
// warning, since a wrong error keeps apart what is applied together, and the reconciler says it again.
func (p *Plan) asWarnings(faults []finding.Fault, mayResolve func(finding.Fault) bool) []finding.Fault {
	if !p.Incomplete() {
		return faults
	}
	return finding.Soften(faults, p.provisional(), mayResolve)
}

// provisional is the doubt about a fault that missing values may resolve.
func (p *Plan) provisional() finding.Doubt {
	return finding.Because("this may change once " + p.Resource.missing() + " are known")
}

// mayResolveValue reports whether what is missing may mend a fault of the effective values: it may bring a value or a key that is
// not there, and it takes the place of its placeholder. A value that is written, in whatever layer, is wrong by itself.
func (p *Plan) mayResolveValue(f finding.Fault) bool {
	lacking := slices.ContainsFunc(p.References, Referenced.Incomplete)
	for _, s := range p.Resource.placeholders(p.Inputs) {
		lacking = lacking || s.more
		if f.Field == s.field || strings.HasPrefix(f.Field, s.field+".") {
			return true
		}
	}
	return lacking && f.NeedsMoreValues()
}

// mayResolveRender reports whether what is missing may mend a failed render. A chart refuses in its own words what it does not
// find, and its templates may trip over values that are not set yet; a placeholder gives every value there is to give, so with
// it they trip over what is written, unless they quote it. That values cannot be combined, pass a bound, or have no chart
// that can be installed, lies at what is there.
func (p *Plan) mayResolveRender(err error) func(finding.Fault) bool {
	kind := render.Internal
	if e, ok := errors.AsType[*render.Error](err); ok {
		kind = e.Kind
	}
	return func(f finding.Fault) bool {
		switch {
		case kind == render.Failed, f.Code == finding.ObjectInvalid && p.mayResolveValue(f):
			return true
		case kind == render.Template && slices.ContainsFunc(p.References, Referenced.Incomplete):
			return true
		}
		return slices.ContainsFunc(p.Resource.placeholders(p.Inputs), func(s placeholder) bool {
			return slices.ContainsFunc(s.marks, func(mark string) bool { return strings.Contains(f.Text(), mark) })
		})
	}
}
