package policy

import (
	"fmt"
	"maps"
	"strconv"
	"strings"

	"github.com/google/cel-go/cel"
	celast "github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/types"
	celconfig "k8s.io/apiserver/pkg/apis/cel"

	"github.com/portcullis-operator/portcullis/api/policy/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// Policy is a compiled ReleasePolicy. It is immutable and safe for concurrent use.
type Policy struct {
	// Name is that of the resource.
	Name string
	// Identity tells two states of it apart.
	Identity string

	spec       v1alpha1.ReleasePolicySpec
	match      constraints
	conditions []*expression
	// variables are those of the policy by their full names.
	variables map[string]*expression
	rules     []rule
	// faults say what keeps it from being evaluated.
	faults []finding.Fault
	// warnings are for its author.
	warnings []finding.Fault
}

// Faults say what is wrong with its expressions. Such a policy is not evaluated.
func (p *Policy) Faults() []finding.Fault { return p.faults }

// rule is one validation.
type rule struct {
	*expression
	v1alpha1.Validation
	// field is its own, and text its messageExpression, nil for none.
	field string
	text  *expression
}

// expression is a compiled expression.
type expression struct {
	env     *cel.Env
	ast     *cel.Ast
	program cel.Program
	// reads has the variables it reads, by itself or through those of the policy.
	reads map[string]bool
}

// Compile returns a policy as it is stored. What is wrong with it is part of the answers it gives: see v1alpha1.FailurePolicy. The error
// says that no policy can be compiled.
func (c *Compiler) Compile(stored *v1alpha1.ReleasePolicy) (*Policy, error) {
	set, err := c.environments()
	if err != nil {
		return nil, err
	}
	p := compile(stored, set.StoredExpressionsEnv())
	return p, nil
}

// Check returns every fault of the expressions of a policy that is being written.
func (c *Compiler) Check(written *v1alpha1.ReleasePolicy) ([]finding.Fault, error) {
	set, err := c.environments()
	if err != nil {
		return nil, err
	}
	p := compile(written, set.NewExpressionsEnv())
	return append(p.faults, p.warnings...), nil
}

// compilation compiles the expressions of one policy and collects what is wrong with them.
type compilation struct {
	env       *cel.Env
	variables map[string]*expression
	faults    []finding.Fault
	warnings  []finding.Fault
}

// semantics is part of a policy's identity and changes when expressions see their input differently. A rule that a running release
// breaks only since the operator was upgraded then counts as a later policy, which stops nothing.
const semantics = "/v2"

func compile(from *v1alpha1.ReleasePolicy, env *cel.Env) *Policy {
	identity := string(from.UID) + "/" + strconv.FormatInt(from.Generation, 10) + semantics
	p := &Policy{Name: from.Name, Identity: identity, spec: from.Spec, variables: map[string]*expression{}}
	c := compilation{env: env, variables: p.variables}
	p.match = c.constraints(from.Spec.MatchConstraints)
	for i, condition := range from.Spec.MatchConditions {
		p.conditions = append(p.conditions, c.compile(fmt.Sprintf("spec.matchConditions[%d].expression", i), condition.Expression, types.BoolType))
	}
	for i, v := range from.Spec.Variables {
		field := fmt.Sprintf("spec.variables[%d]", i)
		e := c.compile(field+".expression", v.Expression, types.DynType)
		if e == nil {
			c.declare(field, v.Name, types.DynType) // Whatever uses it is not wrong for that.
			continue
		}
		c.declare(field, v.Name, e.ast.OutputType())
		p.variables[variables+v.Name] = e
	}
	for i, v := range from.Spec.Validations {
		r := rule{Validation: v, field: fmt.Sprintf("spec.validations[%d]", i)}
		r.expression = c.compile(r.field+".expression", v.Expression, types.BoolType)
		if v.MessageExpression != "" {
			r.text = c.compile(r.field+".messageExpression", v.MessageExpression, types.StringType)
		}
		p.rules = append(p.rules, r)
	}
	p.faults, p.warnings = c.faults, c.warnings
	return p
}

// declare lets later expressions use a variable.
func (c *compilation) declare(field, name string, of *cel.Type) {
	extended, err := c.env.Extend(cel.Variable(variables+name, of))
	if err != nil {
		c.fault(field+".name", name, "cannot be declared: "+err.Error())
		return
	}
	c.env = extended
}

// compile returns an expression that gives a type; types.DynType takes any. It is nil for one with a fault.
func (c *compilation) compile(field, text string, want *cel.Type) *expression {
	ast, issues := c.env.Compile(text)
	if issues.Err() != nil {
		for _, e := range issues.Errors() {
			message, _, _ := strings.Cut(e.Message, " expecting ")
			message = strings.ReplaceAll(message, " (in container '')", "")
			c.fault(field, text, fmt.Sprintf("%s (line %d, column %d)", message, e.Location.Line(), e.Location.Column()+1))
			if strings.HasPrefix(message, "undeclared reference") {
				c.faults[len(c.faults)-1].Notes = []string{declaredNames}
			}
		}
		return nil
	}
	if got := ast.OutputType(); !got.IsExactType(want) && !got.IsExactType(types.DynType) && !want.IsExactType(types.DynType) {
		c.fault(field, text, fmt.Sprintf("must give %s, not %s", want, got))
		return nil
	}
	if isCubic(ast) {
		c.fault(field, text, tooExpensive(estimate(c.env, ast), maxCost))
		return nil
	}
	program, err := c.env.Program(ast, cel.InterruptCheckFrequency(celconfig.CheckFrequency))
	if err != nil {
		c.fault(field, text, err.Error())
		return nil
	}
	return &expression{env: c.env, ast: ast, program: program, reads: c.reads(ast)}
}

// reads returns the variables that an expression reads.
func (c *compilation) reads(of *cel.Ast) map[string]bool {
	out := map[string]bool{}
	celast.PostOrderVisit(of.NativeRep().Expr(), celast.NewExprVisitor(func(e celast.Expr) {
		if e.Kind() != celast.IdentKind {
			return
		}
		out[e.AsIdent()] = true
		if v := c.variables[e.AsIdent()]; v != nil {
			maps.Copy(out, v.reads)
		}
	}))
	return out
}

func (c *compilation) warn(field, message string) {
	c.warnings = append(c.warnings, finding.Fault{Severity: finding.Warning, Code: finding.ExpressionInvalid, Field: field, Message: message})
}

func (c *compilation) fault(field, value, message string) {
	c.faults = append(c.faults, finding.Fault{Code: finding.ExpressionInvalid, Field: field, Message: message, Value: finding.Digest(value)})
}
