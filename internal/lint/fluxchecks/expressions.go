package fluxchecks

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/ext"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// expressionField describes a field of Flux's resources that holds a CEL expression.
type expressionField struct {
	kinds []string
	// list is the list in spec whose items have the field. It is empty if the field is directly in spec.
	list string
	name string
	// typeChecked is true if the controller checks types as well as syntax. The expression can then use the
	// variables "self" and "dep", and must return a boolean.
	typeChecked bool
}

func expressionFields() []expressionField {
	applierKinds := []string{flux.KindKustomization.Name(), flux.KindHelmRelease.Name()}

	return []expressionField{
		{kinds: applierKinds, list: "dependsOn", name: "readyExpr", typeChecked: true},
		{kinds: applierKinds, list: "healthCheckExprs", name: "current"},
		{kinds: applierKinds, list: "healthCheckExprs", name: "failed"},
		{kinds: applierKinds, list: "healthCheckExprs", name: "inProgress"},
		{kinds: []string{flux.KindResourceSet.Name()}, list: "dependsOn", name: "readyExpr"},
		{kinds: []string{"Receiver"}, name: "resourceFilter"},
		{kinds: []string{"Provider"}, name: "commitStatusExpr"},
	}
}

// checkExpressions returns a problem for each CEL expression of a Flux resource that its controller cannot compile.
// The CRDs accept any string, so a typo such as the single "=" here would only show in the cluster:
//
//	readyExpr: dep.status.conditions.exists(c, c.type = "Ready")
func checkExpressions(cache *memo.Cache, resource lint.Object) []objectcheck.Problem {
	var problems []objectcheck.Problem
	for _, field := range expressionFields() {
		if !slices.Contains(field.kinds, resource.GetKind()) {
			continue
		}

		for _, path := range field.pathsIn(resource) {
			expression := values.StringAt(resource.Object, path...)
			if expression == "" || values.Unknown(expression) {
				continue
			}

			if message := cachedCompileError(cache, expression, field.typeChecked); message != "" {
				problems = append(problems, objectcheck.Problem{
					Code:  finding.FieldInvalid,
					Path:  path,
					Local: true,
					Rule:  "is not valid CEL, so Flux stops reconciling the resource: " + message,
				})
			}
		}
	}

	return problems
}

// pathsIn returns every path at which a resource can have the field.
func (f expressionField) pathsIn(resource lint.Object) []values.Path {
	if f.list == "" {
		return []values.Path{{"spec", f.name}}
	}

	items, _ := values.At(resource.Object, "spec", f.list).([]any)
	paths := make([]values.Path, len(items))
	for i := range items {
		paths[i] = values.Path{"spec", f.list, strconv.Itoa(i), f.name}
	}
	return paths
}

// cachedCompileError caches compileError, because a patch often adds one expression to every Kustomization.
func cachedCompileError(cache *memo.Cache, expression string, typeChecked bool) string {
	return memo.Value(cache, memo.Sum("CEL of Flux", expression, typeChecked), func() (string, bool) {
		return compileError(expression, typeChecked), true
	})
}

// compileError compiles an expression with the CEL options that Flux uses. It returns the first error message, or "".
func compileError(expression string, typeChecked bool) string {
	objectType := cel.ObjectType("google.protobuf.Struct")
	env, err := cel.NewEnv(
		cel.HomogeneousAggregateLiterals(),
		cel.CrossTypeNumericComparisons(true),
		cel.OptionalTypes(),
		ext.Strings(),
		ext.Sets(),
		ext.Encoders(),
		cel.Variable("self", objectType),
		cel.Variable("dep", objectType),
	)
	if err != nil {
		return "" // A failure to set up the environment says nothing about the expression.
	}

	compile := env.Parse
	if typeChecked {
		compile = env.Compile
	}

	ast, issues := compile(expression)
	if issues.Err() != nil {
		return issues.Errors()[0].Message
	}
	if typeChecked && !ast.OutputType().IsExactType(cel.BoolType) {
		return fmt.Sprintf("its result is of type %s, not bool", ast.OutputType())
	}

	return ""
}
