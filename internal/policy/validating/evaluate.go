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

// Verdict is the result of a ValidatingAdmissionPolicy for one request and one parameter object.
type Verdict struct {
	// Denials lists the validations that certainly fail.
	Denials []Denial
	// Undecided is set if a validation cannot be decided without the cluster.
	// It is a clause for a message, such as "it depends on the requesting user".
	Undecided string
}

// Denial is a validation that an object does not pass.
type Denial struct {
	// Fields searches for the object's fields that cause the denial, including fields that are missing.
	// The denials of one Verdict share state, so their Fields must not be called concurrently.
	Fields func() []values.Path
	// Message explains the denial on a single line.
	Message string
}

// Evaluate runs the policy's match conditions and validations without a cluster. The request's objects must already
// have their defaults, and params may be nil.
//
// Two evaluators take part. The API server's validator denies the request and words the message. A policy.Tracer
// checks that the denial does not depend on unknown data, such as the requesting user, and finds the fields to blame.
func (p *Policy) Evaluate(ctx context.Context, request Request, params *unstructured.Unstructured) Verdict {
	tracer, err := p.tracer()
	if err != nil {
		return Verdict{Undecided: "it cannot be compiled here: " + err.Error()}
	}

	trace := tracer.Trace(ctx, request.toTracedRequest(params))
	mayApply, certainlyApplies := trace.Applies()
	if !mayApply {
		return Verdict{}
	}

	decisions := p.runValidator(ctx, request, params)
	hasDecisionPerValidation := len(decisions) == len(p.spec.Validations)
	confidential := request.Confidential || isSecret(request.subject()) || isSecret(params)

	var verdict Verdict
	for i, validation := range p.spec.Validations {
		holds, known := trace.Result(i)
		if known && holds {
			continue
		}

		if !known || !certainlyApplies {
			verdict.Undecided = p.undecidedReason()
		} else if hasDecisionPerValidation && isDenial(decisions[i]) {
			verdict.Denials = append(verdict.Denials, Denial{
				Fields:  sync.OnceValue(func() []values.Path { return trace.Offenders(i) }),
				Message: denialMessage(decisions[i], validation, confidential),
			})
		}
	}

	if certainlyApplies && len(verdict.Denials) == 0 && verdict.Undecided == "" {
		verdict.Denials = findPolicyFailure(decisions, confidential)
	}
	return verdict
}

// runValidator calls the API server's validator as a user without a name or permissions. Evaluate discards every
// decision that depends on the user. The result is nil if the context ends or the policy does not compile.
func (p *Policy) runValidator(
	ctx context.Context,
	request Request,
	params *unstructured.Unstructured,
) []validating.PolicyDecision {
	attributes, err := admission.NewVersionedAttributes(request.attributes(), request.subject().GroupVersionKind(), nil)
	if err != nil {
		return nil // Only a conversion can fail, and the object already has the requested version.
	}

	// A nil pointer must become a nil interface.
	var paramObject runtime.Object
	if params != nil {
		paramObject = params
	}

	ctx = logr.NewContext(ctx, logr.Discard())
	denyAll := authorizerfactory.NewAlwaysDenyAuthorizer()
	result := p.validator().Validate(
		ctx, request.Resource, attributes, paramObject, request.Namespace, celconfig.RuntimeCELCostBudget, denyAll,
	)

	// The API server would not store a policy that does not compile. The check of the policy itself reports that.
	if ctx.Err() != nil || slices.ContainsFunc(result.Decisions, isCompilationError) {
		return nil
	}
	return result.Decisions
}

// findPolicyFailure returns a denial if the policy fails as a whole, for example on an error in a match condition.
func findPolicyFailure(decisions []validating.PolicyDecision, confidential bool) []Denial {
	i := slices.IndexFunc(decisions, isDenial)
	if i < 0 || decisions[i].Evaluation != validating.EvalError {
		return nil
	}

	return []Denial{{
		Fields:  func() []values.Path { return nil },
		Message: denialMessage(decisions[i], admissionregistrationv1.Validation{}, confidential),
	}}
}

func (p *Policy) undecidedReason() string {
	if p.readsUser {
		return "it depends on the requesting user"
	}
	return "it depends on values that only the cluster knows"
}

// denialMessage returns the message of a decision on a single line. For a confidential request it uses only the
// policy's fixed texts, because an error or a messageExpression can quote the object.
func denialMessage(
	decision validating.PolicyDecision,
	validation admissionregistrationv1.Validation,
	confidential bool,
) string {
	var message string
	switch {
	case decision.Evaluation == validating.EvalError:
		// The API server writes "expression 'EXPRESSION' resulted in error: CAUSE".
		_, cause, hasCause := strings.Cut(decision.Message, "' resulted in error: ")
		message = "its expression fails"
		if hasCause && !confidential {
			message += " with " + cause
		}
		if validation.Message != "" {
			message = validation.Message + " (" + message + ")"
		}
	case confidential:
		message = cmp.Or(validation.Message, "failed expression: "+validation.Expression)
	default:
		message = decision.Message
	}

	return strings.Join(strings.Fields(message), " ")
}

func isDenial(decision validating.PolicyDecision) bool {
	return decision.Action == validating.ActionDeny
}

// isCompilationError goes by the message, because a decision has no field for the type of its error.
func isCompilationError(decision validating.PolicyDecision) bool {
	return strings.Contains(decision.Message, "compilation ")
}

func isSecret(object *unstructured.Unstructured) bool {
	return object != nil && object.GetKind() == "Secret"
}
