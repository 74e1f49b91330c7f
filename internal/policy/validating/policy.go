// Package validating evaluates ValidatingAdmissionPolicies without a cluster.
//
// Every denial comes from the validator of k8s.io/apiserver. Its dispatcher needs informers and stops at the first denial, so
// bindings and parameters are resolved here, with an answer for what the files do not tell.
package validating

import (
	"maps"
	"strings"
	"sync"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission/plugin/cel"
	"k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/matchconditions"
	"k8s.io/apiserver/pkg/cel/environment"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The kinds that this package reads, with their group.
const (
	KindPolicy  = "ValidatingAdmissionPolicy.admissionregistration.k8s.io"
	KindBinding = "ValidatingAdmissionPolicyBinding.admissionregistration.k8s.io"
)

// Compiler compiles each distinct policy once, when an object first matches it. It is safe for concurrent use.
type Compiler struct {
	environments func() *environment.EnvSet
	tracers      *policy.TracerCompiler
	policies     memo.Map[memo.Digest, *Policy]
}

// NewCompiler returns a Compiler that has done no work yet.
func NewCompiler() *Compiler {
	return &Compiler{
		environments: sync.OnceValue(func() *environment.EnvSet {
			return environment.MustBaseEnvSet(environment.DefaultCompatibilityVersion())
		}),
		tracers: policy.NewTracerCompiler(),
	}
}

// Policy is a ValidatingAdmissionPolicy.
type Policy struct {
	spec      admissionregistrationv1.ValidatingAdmissionPolicySpec
	validator func() validating.Validator
	tracer    func() (*policy.Tracer, error)
	// readsUser says that an expression may depend on who sends the request.
	readsUser bool
	digest    memo.Digest
	// selectors are those of the policy and of its bindings.
	selectors selectors
}

// Policy reads a policy. It is nil for one that the API server refuses to decode or that matches nothing.
func (c *Compiler) Policy(u *unstructured.Unstructured) *Policy {
	digest := memo.Sum(u.Object["spec"])
	return c.policies.Get(digest, func() *Policy {
		p := &Policy{digest: digest}
		if !decodeSpec(u, &p.spec) || p.spec.MatchConstraints == nil ||
			len(p.spec.MatchConstraints.ResourceRules) == 0 {
			return nil
		}
		p.validator = sync.OnceValue(func() validating.Validator {
			return compile(u.GetName(), p.spec, c.environments())
		})
		p.tracer = sync.OnceValues(func() (*policy.Tracer, error) { return c.tracers.Compile(p.spec) })
		p.readsUser = values.AnyString(u.Object["spec"], func(text string) bool {
			return strings.Contains(text, "userInfo") || strings.Contains(text, "authorizer")
		})
		return p
	})
}

// Digest is equal for policies that judge alike.
func (p *Policy) Digest() memo.Digest { return p.digest }

// ParamKind returns the kind of the policy's parameters, or nil.
func (p *Policy) ParamKind() *admissionregistrationv1.ParamKind { return p.spec.ParamKind }

func (p *Policy) ignoresFailures() bool {
	return p.spec.FailurePolicy != nil && *p.spec.FailurePolicy == admissionregistrationv1.Ignore
}

// Binding is a ValidatingAdmissionPolicyBinding with its policy.
type Binding struct {
	Policy *Policy
	admissionregistrationv1.ValidatingAdmissionPolicyBindingSpec
}

// ReadBinding returns a binding without its policy, and false for one that the API server refuses to decode.
func ReadBinding(u *unstructured.Unstructured) (Binding, bool) {
	var b Binding
	ok := decodeSpec(u, &b.ValidatingAdmissionPolicyBindingSpec)
	return b, ok
}

// decodeSpec reads the spec of any version: they have the same fields.
func decodeSpec(u *unstructured.Unstructured, into any) bool {
	spec, ok := u.Object["spec"].(map[string]any)
	return ok && runtime.DefaultUnstructuredConverter.FromUnstructured(maps.Clone(spec), into) == nil
}

// compile makes the validator that the API server makes of a stored policy. Audit annotations are left out.
func compile(
	name string,
	spec admissionregistrationv1.ValidatingAdmissionPolicySpec,
	environments *environment.EnvSet,
) validating.Validator {
	compiler, err := cel.NewCompositedCompiler(environments)
	if err != nil {
		return validating.NewValidator(nil, nil, nil, nil, spec.FailurePolicy, err)
	}

	declared := cel.OptionalVariableDeclarations{HasParams: spec.ParamKind != nil, HasAuthorizer: true}
	for _, v := range spec.Variables {
		compiler.CompileAndStoreVariable(&validating.Variable{
			Name:       v.Name,
			Expression: v.Expression,
		}, declared, environment.StoredExpressions)
	}

	evaluator := func(expressions []cel.ExpressionAccessor) cel.ConditionEvaluator {
		return compiler.CompileCondition(expressions, declared, environment.StoredExpressions)
	}
	conditions := make([]cel.ExpressionAccessor, len(spec.MatchConditions))
	for i, m := range spec.MatchConditions {
		conditions[i] = &matchconditions.MatchCondition{Name: m.Name, Expression: m.Expression}
	}

	rules := make([]cel.ExpressionAccessor, len(spec.Validations))
	messages := make([]cel.ExpressionAccessor, len(spec.Validations))
	for i, v := range spec.Validations {
		rules[i] = &validating.ValidationCondition{Expression: v.Expression, Message: v.Message, Reason: v.Reason}
		if v.MessageExpression != "" {
			messages[i] = &validating.MessageExpressionCondition{MessageExpression: v.MessageExpression}
		}
	}

	var matcher matchconditions.Matcher
	if len(conditions) > 0 {
		matcher = matchconditions.NewMatcher(evaluator(conditions), spec.FailurePolicy, "policy", "validate", name)
	}

	return validating.NewValidator(
		evaluator(rules),
		matcher,
		evaluator(nil),
		evaluator(messages),
		spec.FailurePolicy,
		nil,
	)
}
