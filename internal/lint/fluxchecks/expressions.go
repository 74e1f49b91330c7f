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

// expressionField is a field with CEL: below spec, or in each item of a list there.
type expressionField struct {
	kinds       []string
	list, field string
	// typed says that the controller also checks its types, with self and dep as variables and a boolean as the result.
	typed bool
}

func expressionFields() []expressionField {
	appliers := []string{flux.KindKustomization.Name(), flux.KindHelmRelease.Name()}
	return []expressionField{
		{kinds: appliers, list: "dependsOn", field: "readyExpr", typed: true},
		{kinds: appliers, list: "healthCheckExprs", field: "current"},
		{kinds: appliers, list: "healthCheckExprs", field: "failed"},
		{kinds: appliers, list: "healthCheckExprs", field: "inProgress"},
		{kinds: []string{flux.KindResourceSet.Name()}, list: "dependsOn", field: "readyExpr"},
		{kinds: []string{"Receiver"}, field: "resourceFilter"},
		{kinds: []string{"Provider"}, field: "commitStatusExpr"},
	}
}

// invalidExpressions returns the CEL expressions of a resource that its controller cannot compile.
func invalidExpressions(cache *memo.Cache, o lint.Object) []objectcheck.Problem {
	var out []objectcheck.Problem
	for _, f := range expressionFields() {
		if !slices.Contains(f.kinds, o.GetKind()) {
			continue
		}

		check := func(holder any, path ...string) {
			text := values.StringAt(holder, f.field)
			if text == "" || values.Unknown(text) {
				return
			}

			// A patch often gives one expression to every Kustomization.
			reason := memo.Value(cache, memo.Sum("CEL of Flux", text, f.typed), func() (string, bool) {
				return compileError(text, f.typed), true
			})
			if reason != "" {
				out = append(out, objectcheck.Problem{
					Code:  finding.FieldInvalid,
					Path:  append(path, f.field),
					Local: true,
					Rule:  "is not valid CEL, so Flux stops reconciling the resource: " + reason,
				})
			}
		}
		if f.list == "" {
			check(o.Object["spec"], "spec")
			continue
		}

		items, _ := values.At(o.Object, "spec", f.list).([]any)
		for i, item := range items {
			check(item, "spec", f.list, strconv.Itoa(i))
		}
	}

	return out
}

// compileError says why an expression is refused in the environment that Flux sets up, and is empty for a valid one.
func compileError(text string, typed bool) string {
	object := cel.ObjectType("google.protobuf.Struct")
	env, err := cel.NewEnv(
		cel.HomogeneousAggregateLiterals(),
		cel.CrossTypeNumericComparisons(true),
		cel.OptionalTypes(),
		ext.Strings(),
		ext.Sets(),
		ext.Encoders(),
		cel.Variable("self", object),
		cel.Variable("dep", object),
	)
	if err != nil {
		return "" // This says nothing about the expression.
	}

	read := env.Parse
	if typed {
		read = env.Compile
	}

	tree, issues := read(text)
	if issues.Err() != nil {
		return issues.Errors()[0].Message
	}
	if typed && !tree.OutputType().IsExactType(cel.BoolType) {
		return fmt.Sprintf("its result is of type %s, not bool", tree.OutputType())
	}

	return ""
}
