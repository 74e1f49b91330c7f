package validating

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/go-logr/logr"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"k8s.io/apiserver/pkg/authorization/authorizerfactory"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Verdict is what a policy says about one request with one parameter.
type Verdict struct {
	Denials []Denial
	// Undecided says why some validation has no answer, as a clause such as "it depends on the requesting user".
	Undecided string
}

// Denial is a validation that an object does not pass.
type Denial struct {
	// Fields searches for those of the object that cause it, as far as the expression tells. They
	// may be missing from the object. The denials of one Verdict are for one goroutine.
	Fields  func() []values.Path
	Message string
}

// Evaluate runs the match conditions and validations. The objects must have their defaults, and params may be nil.
func (p *Policy) Evaluate(ctx context.Context, r Request, params *unstructured.Unstructured) Verdict {
	tracer, err := p.tracer()
	if err != nil {
		return Verdict{Undecided: "it cannot be compiled here: " + err.Error()}
	}

	trace := tracer.Trace(ctx, r.traced(params))
	may, certain := trace.Applies()
	if !may {
		return Verdict{}
	}

	decisions := p.decide(ctx, r, params)
	confidential := r.Confidential || r.subject().GetKind() == "Secret" ||
		(params != nil && params.GetKind() == "Secret")
	var out Verdict
	for i, validation := range p.spec.Validations {
		holds, known := trace.Result(i)
		switch {
		case known && holds:
		case !known || !certain:
			out.Undecided = p.dependsOn()
		case len(decisions) == len(p.spec.Validations) && decisions[i].Action == validating.ActionDeny:
			fields := sync.OnceValue(func() []values.Path { return trace.Offenders(i) })
			out.Denials = append(out.Denials, Denial{
				Fields:  fields,
				Message: message(decisions[i], validation, confidential),
			})
		}
	}

	if certain && len(out.Denials) == 0 && out.Undecided == "" {
		out.Denials = failures(decisions, confidential)
	}

	return out
}

// failures returns the denial of a policy that fails as a whole, as it does when a match condition cannot be evaluated.
func failures(decisions []validating.PolicyDecision, confidential bool) []Denial {
	i := slices.IndexFunc(decisions, func(d validating.PolicyDecision) bool {
		return d.Action == validating.ActionDeny
	})
	if i < 0 || decisions[i].Evaluation != validating.EvalError {
		return nil
	}
	return []Denial{{
		Fields:  func() []values.Path { return nil },
		Message: message(decisions[i], admissionregistrationv1.Validation{}, confidential),
	}}
}

// decide asks the API server's validator, as a user without a name or permissions. Evaluate uses no
// answer that depends on that.
func (p *Policy) decide(ctx context.Context, r Request, params *unstructured.Unstructured) []validating.PolicyDecision {
	versioned, err := admission.NewVersionedAttributes(r.attributes(), r.subject().GroupVersionKind(), nil)
	if err != nil { // Nothing is converted.
		return nil
	}

	var parameter runtime.Object
	if params != nil {
		parameter = params
	}

	ctx = logr.NewContext(ctx, logr.Discard())
	decisions := p.validator().
		Validate(ctx, r.Resource, versioned, parameter, r.Namespace, celconfig.RuntimeCELCostBudget, authorizerfactory.NewAlwaysDenyAuthorizer()).
		Decisions
	if ctx.Err() != nil || slices.ContainsFunc(decisions, func(d validating.PolicyDecision) bool {
		return strings.Contains(d.Message, "compilation ")
	}) {
		return nil // The API server does not store a policy that does not compile, and the check of the policy says so.
	}

	return decisions
}

func (p *Policy) dependsOn() string {
	if p.readsUser {
		return "it depends on the requesting user"
	}
	return "it depends on values that only the cluster knows"
}

func message(d validating.PolicyDecision, v admissionregistrationv1.Validation, confidential bool) string {
	text := d.Message
	switch {
	case d.Evaluation == validating.EvalError:
		_, cause, found := strings.Cut(text, "' resulted in error: ")
		text = "its expression fails"
		if found && !confidential {
			text += " with " + cause
		}
		if v.Message != "" {
			text = v.Message + " (" + text + ")"
		}
	case confidential:
		text = cmp.Or(v.Message, "failed expression: "+v.Expression)
	}

	return strings.Join(strings.Fields(text), " ")
}

// Denies reports whether the binding refuses a request that fails.
func (b Binding) Denies() bool {
	return slices.Contains(b.ValidationActions, admissionregistrationv1.Deny)
}

// Warns reports whether the binding answers a request that fails with a warning.
func (b Binding) Warns() bool {
	return slices.Contains(b.ValidationActions, admissionregistrationv1.Warn)
}

// DeniesWithoutParams reports whether the binding refuses every request for which it finds no
// parameter, whatever its actions are.
func (b Binding) DeniesWithoutParams() bool {
	action := b.ParamRef.ParameterNotFoundAction
	return action != nil && *action == admissionregistrationv1.DenyAction && !b.Policy.ignoresFailures()
}
