package policy

import (
	"context"
	"fmt"
	"sync"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/apiserver/pkg/cel/environment"
	"k8s.io/apiserver/pkg/cel/library"

	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// These CEL variables exist in a ValidatingAdmissionPolicy, but not in a ReleasePolicy.
const (
	varParams          = "params"
	varRequest         = "request"
	varAuthorizer      = "authorizer"
	varRequestResource = "authorizer.requestResource"
)

// Tracer answers two questions about a ValidatingAdmissionPolicy that the API server's evaluator does not: which
// fields of an object break a validation, and whether a result depends on data that only the cluster has.
// The decision to deny a request stays with the API server's evaluator.
type Tracer struct {
	policy *Policy
}

// TracerCompiler compiles policies into Tracers. It is safe for concurrent use.
type TracerCompiler struct {
	environments func() (*environment.EnvSet, error)
}

// NewTracerCompiler returns a compiler that builds its CEL environment on first use.
func NewTracerCompiler() *TracerCompiler {
	return &TracerCompiler{environments: sync.OnceValues(newTracerEnvironments)}
}

// newTracerEnvironments declares the variables of a ValidatingAdmissionPolicy in the API server's CEL environment.
func newTracerEnvironments() (*environment.EnvSet, error) {
	base := environment.MustBaseEnvSet(environment.DefaultCompatibilityVersion())
	extended, err := base.Extend(environment.VersionedOptions{
		IntroducedVersion: version.MajorMinor(1, 0),
		EnvOptions: []cel.EnvOption{
			cel.Variable(varObject, cel.DynType),
			cel.Variable(varOldObject, cel.DynType),
			cel.Variable(varParams, cel.DynType),
			cel.Variable(varRequest, cel.DynType),
			cel.Variable(varNamespace, cel.DynType),
			cel.Variable(varAuthorizer, library.AuthorizerType),
			cel.Variable(varRequestResource, library.ResourceCheckType),
		},
	})
	if err != nil {
		return nil, fmt.Errorf("extend the API server's environment: %w", err)
	}
	return extended, nil
}

// Compile returns the Tracer for a policy, or an error that names the first expression that does not compile.
func (c *TracerCompiler) Compile(spec admissionregistrationv1.ValidatingAdmissionPolicySpec) (*Tracer, error) {
	envSet, err := c.environments()
	if err != nil {
		return nil, err
	}

	compiled := compile(toReleasePolicy(spec), envSet.StoredExpressionsEnv())
	if len(compiled.faults) > 0 {
		first := compiled.faults[0]
		return nil, fmt.Errorf("%s: %s", first.Field, first.Message)
	}
	return &Tracer{policy: compiled}, nil
}

// toReleasePolicy copies the expressions into a ReleasePolicy, so that both kinds share one compiler and one search.
func toReleasePolicy(source admissionregistrationv1.ValidatingAdmissionPolicySpec) *v1alpha1.ReleasePolicy {
	var spec v1alpha1.ReleasePolicySpec
	for _, variable := range source.Variables {
		spec.Variables = append(spec.Variables, v1alpha1.Variable{Name: variable.Name, Expression: variable.Expression})
	}
	for _, condition := range source.MatchConditions {
		converted := v1alpha1.MatchCondition{Name: condition.Name, Expression: condition.Expression}
		spec.MatchConditions = append(spec.MatchConditions, converted)
	}
	for _, validation := range source.Validations {
		spec.Validations = append(spec.Validations, v1alpha1.Validation{Expression: validation.Expression})
	}

	return &v1alpha1.ReleasePolicy{Spec: spec}
}

// TracedRequest holds the CEL variables of one admission request. The variable authorizer is always unknown.
type TracedRequest struct {
	Object    TracedValue
	OldObject TracedValue
	Params    TracedValue
	Request   TracedValue
	Namespace TracedValue
	// Placeholder reports whether a string, such as "${IMAGE}", stands for an unknown value.
	Placeholder func(string) bool
}

// TracedValue is the value of one CEL variable.
type TracedValue struct {
	// Content is the value as far as it is known. Nil makes the variable null.
	Content map[string]any
	// Unknown, if set, reports whether a field may be different in the cluster. found says whether Content has it.
	Unknown func(path values.Path, found bool) bool
}

// Trace is the evaluation of one policy for one request. It is not safe for concurrent use.
type Trace struct {
	scope  *scope
	review review
}

// Trace prepares the evaluation of a request. Expressions only run when the methods of the result are called.
func (t *Tracer) Trace(ctx context.Context, request TracedRequest) *Trace {
	trace := &Trace{review: review{rules: budget{left: maxReviewCost}, texts: budget{left: maxReviewCost}}}
	trace.scope = &scope{
		policy:    t.policy,
		ctx:       ctx,
		budget:    &trace.review.rules,
		counted:   new(bool),
		evaluated: map[string]ref.Val{},
	}

	// toCEL wraps a value so that its fields know their paths, which start with the variable and the prefix.
	toCEL := func(value TracedValue, variable string, prefix ...string) ref.Val {
		if value.Content == nil {
			return types.NullValue
		}

		root := &tree{root: variable, placeholder: request.Placeholder, counted: trace.scope.counted}
		if value.Unknown != nil {
			root.unknown = func(path values.Path, found bool) bool { return value.Unknown(path[len(prefix):], found) }
		}
		return root.val(prefix, value.Content)
	}

	trace.scope.roots = map[string]ref.Val{
		// The search prefers to blame the fields of rendered objects, so the object gets the path objects[0].
		varObject:          toCEL(request.Object, varObjects, "0"),
		varOldObject:       toCEL(request.OldObject, varOldObject),
		varParams:          toCEL(request.Params, varParams),
		varRequest:         toCEL(request.Request, varRequest),
		varNamespace:       toCEL(request.Namespace, varNamespace),
		varAuthorizer:      unknownVal(varAuthorizer),
		varRequestResource: unknownVal(varAuthorizer),
	}
	return trace
}

// Applies reports whether the policy's match conditions may all hold, and whether that answer is certain.
// A condition that fails with an error does not rule the policy out.
func (t *Trace) Applies() (mayApply, certain bool) {
	certain = true
	for _, condition := range t.scope.policy.conditions {
		holds, known, err := t.scope.truth(condition)
		if err == nil && known && !holds {
			return false, true
		}
		certain = certain && known
	}
	return true, certain
}

// Result reports whether the validation at an index holds, and whether that answer is known without the cluster.
func (t *Trace) Result(index int) (holds, known bool) {
	// A validation with an error does not hold. The API server's evaluator reports the error itself.
	holds, known, _ = t.scope.truth(t.scope.policy.rules[index].expression)
	return holds, known
}

// Offenders returns the paths of the object's fields that make the validation at an index false or cause its error.
// A path can name a field that is missing from the object.
func (t *Trace) Offenders(index int) []values.Path {
	searchScope := *t.scope // findOffences changes the budget of its scope, so it gets a copy.

	var fields []values.Path
	for _, o := range t.review.findOffences(&searchScope, searchScope.policy.rules[index]) {
		if o.at.inObject() {
			fields = append(fields, o.at.path[1:]) // Drop the index in objects[0].
		}
	}
	return fields
}
