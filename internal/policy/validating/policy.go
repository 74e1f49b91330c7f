// Package validating evaluates ValidatingAdmissionPolicies without a cluster.
//
// Every denial comes from the validator in k8s.io/apiserver. The API server's dispatcher is not used, because it needs
// informers and stops at the first denial. This package matches requests to bindings itself, and reports when the
// result depends on data that the files do not show.
package validating

import (
	"maps"
	"slices"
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

// The kinds that this package reads, in the form KIND.GROUP.
const (
	KindPolicy  = "ValidatingAdmissionPolicy.admissionregistration.k8s.io"
	KindBinding = "ValidatingAdmissionPolicyBinding.admissionregistration.k8s.io"
)

// Compiler caches policies by their spec, so that a policy that many clusters share is compiled only once.
// It is safe for concurrent use.
type Compiler struct {
	environments func() *environment.EnvSet
	tracers      *policy.TracerCompiler
	policies     memo.Map[memo.Digest, *Policy]
}

// NewCompiler returns a Compiler that builds its CEL environments on first use.
func NewCompiler() *Compiler {
	return &Compiler{
		environments: sync.OnceValue(func() *environment.EnvSet {
			return environment.MustBaseEnvSet(environment.DefaultCompatibilityVersion())
		}),
		tracers: policy.NewTracerCompiler(),
	}
}

// Policy decodes a ValidatingAdmissionPolicy. It returns nil if the spec is malformed or has no resource rules.
func (c *Compiler) Policy(object *unstructured.Unstructured) *Policy {
	digest := memo.Sum(object.Object["spec"])
	return c.policies.Get(digest, func() *Policy { return c.newPolicy(object, digest) })
}

func (c *Compiler) newPolicy(object *unstructured.Unstructured, digest memo.Digest) *Policy {
	var spec admissionregistrationv1.ValidatingAdmissionPolicySpec
	if !decodeSpec(object, &spec) {
		return nil
	}
	if spec.MatchConstraints == nil || len(spec.MatchConstraints.ResourceRules) == 0 {
		return nil
	}

	return &Policy{
		spec:      spec,
		digest:    digest,
		readsUser: values.AnyString(object.Object["spec"], mentionsUser),
		validator: sync.OnceValue(func() validating.Validator {
			return compileValidator(object.GetName(), spec, c.environments())
		}),
		tracer: sync.OnceValues(func() (*policy.Tracer, error) {
			return c.tracers.Compile(spec)
		}),
	}
}

// Policy is a ValidatingAdmissionPolicy. Its expressions are compiled when the first request is evaluated.
type Policy struct {
	spec   admissionregistrationv1.ValidatingAdmissionPolicySpec
	digest memo.Digest
	// readsUser means that an expression may depend on the user who sends the request.
	readsUser bool
	// validator returns the API server's evaluator, which decides whether a request is denied.
	validator func() validating.Validator
	// tracer returns the evaluator that finds offending fields and results that depend on unknown data.
	tracer func() (*policy.Tracer, error)
	// selectors caches the label selectors of the policy and of its bindings.
	selectors selectorCache
}

// Digest returns a hash of the policy's spec. Policies with the same digest give the same verdicts.
func (p *Policy) Digest() memo.Digest {
	return p.digest
}

// ParamKind returns the kind of the policy's parameters, or nil if the policy takes none.
func (p *Policy) ParamKind() *admissionregistrationv1.ParamKind {
	return p.spec.ParamKind
}

func (p *Policy) ignoresFailures() bool {
	return p.spec.FailurePolicy != nil && *p.spec.FailurePolicy == admissionregistrationv1.Ignore
}

// Binding is a ValidatingAdmissionPolicyBinding together with the policy that it refers to.
type Binding struct {
	Policy *Policy
	admissionregistrationv1.ValidatingAdmissionPolicyBindingSpec
}

// ReadBinding decodes a binding, whose Policy the caller must set. It returns false if the spec is malformed.
func ReadBinding(object *unstructured.Unstructured) (Binding, bool) {
	var binding Binding
	ok := decodeSpec(object, &binding.ValidatingAdmissionPolicyBindingSpec)
	return binding, ok
}

// Denies reports whether the binding rejects a request that fails validation.
func (b Binding) Denies() bool {
	return slices.Contains(b.ValidationActions, admissionregistrationv1.Deny)
}

// Warns reports whether the binding returns a warning for a request that fails validation.
func (b Binding) Warns() bool {
	return slices.Contains(b.ValidationActions, admissionregistrationv1.Warn)
}

// DeniesWithoutParams reports whether a missing parameter object makes the binding reject a request, regardless of
// its validationActions. The binding must have a paramRef.
func (b Binding) DeniesWithoutParams() bool {
	action := b.ParamRef.ParameterNotFoundAction
	return action != nil && *action == admissionregistrationv1.DenyAction && !b.Policy.ignoresFailures()
}

// decodeSpec decodes the spec of a policy or binding into its v1 type, and reports whether that succeeded.
// It ignores the object's API version, because all versions have the same fields.
func decodeSpec(object *unstructured.Unstructured, into any) bool {
	spec, isMap := object.Object["spec"].(map[string]any)
	if !isMap {
		return false
	}

	err := runtime.DefaultUnstructuredConverter.FromUnstructured(maps.Clone(spec), into)
	return err == nil
}

// mentionsUser guesses whether an expression depends on the requesting user, as request.userInfo.username does.
func mentionsUser(expression string) bool {
	return strings.Contains(expression, "userInfo") || strings.Contains(expression, "authorizer")
}

// compileValidator builds a validator as the API server does for a stored policy, but without audit annotations.
func compileValidator(
	name string,
	spec admissionregistrationv1.ValidatingAdmissionPolicySpec,
	environments *environment.EnvSet,
) validating.Validator {
	compiler, err := cel.NewCompositedCompiler(environments)
	if err != nil {
		// This validator answers every request with the error.
		return validating.NewValidator(nil, nil, nil, nil, spec.FailurePolicy, err)
	}

	declarations := cel.OptionalVariableDeclarations{HasParams: spec.ParamKind != nil, HasAuthorizer: true}
	for _, v := range spec.Variables {
		variable := &validating.Variable{Name: v.Name, Expression: v.Expression}
		compiler.CompileAndStoreVariable(variable, declarations, environment.StoredExpressions)
	}

	compile := func(expressions []cel.ExpressionAccessor) cel.ConditionEvaluator {
		return compiler.CompileCondition(expressions, declarations, environment.StoredExpressions)
	}

	var matcher matchconditions.Matcher
	if len(spec.MatchConditions) > 0 {
		conditions := compile(matchExpressions(spec.MatchConditions))
		matcher = matchconditions.NewMatcher(conditions, spec.FailurePolicy, "policy", "validate", name)
	}

	rules, messages := validationExpressions(spec.Validations)
	validations := compile(rules)
	noAuditAnnotations := compile(nil)
	return validating.NewValidator(validations, matcher, noAuditAnnotations, compile(messages), spec.FailurePolicy, nil)
}

func matchExpressions(conditions []admissionregistrationv1.MatchCondition) []cel.ExpressionAccessor {
	expressions := make([]cel.ExpressionAccessor, len(conditions))
	for i, condition := range conditions {
		expressions[i] = &matchconditions.MatchCondition{Name: condition.Name, Expression: condition.Expression}
	}
	return expressions
}

// validationExpressions returns the expression and the messageExpression of each validation.
// The validator pairs them by index, so a validation without a messageExpression has nil in messages.
func validationExpressions(
	validations []admissionregistrationv1.Validation,
) (rules, messages []cel.ExpressionAccessor) {
	rules = make([]cel.ExpressionAccessor, len(validations))
	messages = make([]cel.ExpressionAccessor, len(validations))
	for i, v := range validations {
		rules[i] = &validating.ValidationCondition{Expression: v.Expression, Message: v.Message, Reason: v.Reason}
		if v.MessageExpression != "" {
			messages[i] = &validating.MessageExpressionCondition{MessageExpression: v.MessageExpression}
		}
	}
	return rules, messages
}
