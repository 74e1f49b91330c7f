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

// The variables that only a ValidatingAdmissionPolicy has.
const (
	varParams          = "params"
	varRequest         = "request"
	varAuthorizer      = "authorizer"
	varRequestResource = "authorizer.requestResource"
)

// Tracer follows the expressions of a ValidatingAdmissionPolicy through a request. It decides
// nothing. It tells what the API server's evaluator does not: which fields break a validation, and
// whether a result depends on something unknown.
type Tracer struct{ policy *Policy }

// TracerCompiler makes Tracers. It is safe for concurrent use.
type TracerCompiler struct {
	environments func() (*environment.EnvSet, error)
}

// NewTracerCompiler returns a compiler that makes its environment when it is first used.
func NewTracerCompiler() *TracerCompiler {
	return &TracerCompiler{sync.OnceValues(func() (*environment.EnvSet, error) {
		return environment.MustBaseEnvSet(environment.DefaultCompatibilityVersion()).
			Extend(environment.VersionedOptions{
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
	})}
}

// Compile returns the Tracer of a policy. The error names the first expression that it cannot follow.
func (c *TracerCompiler) Compile(spec admissionregistrationv1.ValidatingAdmissionPolicySpec) (*Tracer, error) {
	set, err := c.environments()
	if err != nil {
		return nil, fmt.Errorf("extend the API server's environment: %w", err)
	}

	var from v1alpha1.ReleasePolicy
	for _, v := range spec.Variables {
		from.Spec.Variables = append(from.Spec.Variables, v1alpha1.Variable{Name: v.Name, Expression: v.Expression})
	}

	for _, m := range spec.MatchConditions {
		from.Spec.MatchConditions = append(from.Spec.MatchConditions, v1alpha1.MatchCondition{
			Name:       m.Name,
			Expression: m.Expression,
		})
	}

	for _, v := range spec.Validations {
		from.Spec.Validations = append(from.Spec.Validations, v1alpha1.Validation{Expression: v.Expression})
	}

	p := compile(&from, set.StoredExpressionsEnv())
	if len(p.faults) > 0 {
		return nil, fmt.Errorf("%s: %s", p.faults[0].Field, p.faults[0].Message)
	}

	return &Tracer{p}, nil
}

// TracedValue is the value of one variable. Without Content it is null.
type TracedValue struct {
	Content map[string]any
	// Unknown, if not nil, reports whether the field at a path, which the content has or not, may
	// be different in the cluster.
	Unknown func(at values.Path, found bool) bool
}

// TracedRequest is what the expressions see. The answers of the authorizer are never known.
type TracedRequest struct {
	Object, OldObject, Params, Request, Namespace TracedValue
	// Placeholder reports whether a string stands for a value that is not known.
	Placeholder func(string) bool
}

// Trace is one request as one policy sees it. It is for one goroutine.
type Trace struct {
	scope  *scope
	review review
}

// Trace starts to follow a request.
func (t *Tracer) Trace(ctx context.Context, in TracedRequest) *Trace {
	out := &Trace{review: review{rules: budget{maxReviewCost}, texts: budget{maxReviewCost}}}
	s := &scope{
		policy:    t.policy,
		ctx:       ctx,
		budget:    &out.review.rules,
		counted:   new(bool),
		evaluated: map[string]ref.Val{},
	}
	root := func(name string, at values.Path, v TracedValue) ref.Val {
		if v.Content == nil {
			return types.NullValue
		}
		in := &tree{root: name, placeholder: in.Placeholder, counted: s.counted}
		if v.Unknown != nil {
			in.unknown = func(field values.Path, found bool) bool { return v.Unknown(field[len(at):], found) }
		}
		return in.val(at, v.Content)
	}
	s.roots = map[string]ref.Val{
		// The search prefers offenders in rendered objects, so the object stands as the first of those.
		varObject:          root(varObjects, values.Path{"0"}, in.Object),
		varOldObject:       root(varOldObject, nil, in.OldObject),
		varParams:          root(varParams, nil, in.Params),
		varRequest:         root(varRequest, nil, in.Request),
		varNamespace:       root(varNamespace, nil, in.Namespace),
		varAuthorizer:      unknownVal(varAuthorizer),
		varRequestResource: unknownVal(varAuthorizer),
	}
	out.scope = s
	return out
}

// Applies reports whether the match conditions may hold, and whether that is certain.
func (t *Trace) Applies() (may, certain bool) {
	certain = true
	for _, condition := range t.scope.policy.conditions {
		is, known, err := t.scope.truth(condition)
		if known && !is && err == nil {
			return false, true
		}
		certain = certain && known
	}
	return true, certain
}

// Result reports whether a validation holds, and whether that is known. One that cannot be evaluated does not hold.
func (t *Trace) Result(validation int) (holds, known bool) {
	holds, known, _ = t.scope.truth(
		t.scope.policy.rules[validation].expression,
	) // The API server's evaluator reports the error.
	return holds, known
}

// Offenders returns the fields of the object for which a validation is false or fails. A field may
// be missing from the object.
func (t *Trace) Offenders(validation int) []values.Path {
	s := *t.scope
	var out []values.Path
	for _, o := range t.review.offences(&s, s.policy.rules[validation]) {
		if o.at.inObject() {
			out = append(out, o.at.path[1:])
		}
	}
	return out
}
