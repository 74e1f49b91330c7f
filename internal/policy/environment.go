package policy

import (
	"fmt"
	"sync"

	"github.com/google/cel-go/cel"
	"k8s.io/apimachinery/pkg/util/version"
	apiservercel "k8s.io/apiserver/pkg/cel"
	"k8s.io/apiserver/pkg/cel/environment"
)

// The variables of every expression. Those of a policy are called variables.NAME.
const (
	varValues    = "values"
	varObjects   = "objects"
	varObject    = "object"
	varOldObject = "oldObject"
	varChart     = "chart"
	varNamespace = "namespaceObject"
	variables    = "variables."
)

// declaredNames tells the author of an expression which variables exist.
const declaredNames = "an expression can read " + varValues + ", " + varObjects + ", " + varObject + ", " +
	varOldObject + ", " + varChart + ", " + varNamespace + ", and " + variables + "NAME of spec.variables"

// Compiler compiles policies. It is safe for concurrent use, and makes its environments when it is first used.
type Compiler struct {
	environments func() (*environment.EnvSet, error)
}

// NewCompiler returns a compiler.
func NewCompiler() *Compiler { return &Compiler{environments: sync.OnceValues(environments)} }

// environments extend those of the API server by the variables.
func environments() (*environment.EnvSet, error) {
	chart := record("portcullis.Chart", map[string]*apiservercel.DeclType{"name": apiservercel.StringType, "version": apiservercel.StringType})
	texts := apiservercel.NewMapType(apiservercel.StringType, apiservercel.StringType, -1)
	namespace := record("portcullis.Namespace", map[string]*apiservercel.DeclType{
		"metadata": record("portcullis.NamespaceMetadata", map[string]*apiservercel.DeclType{
			"name": apiservercel.StringType, "labels": texts, "annotations": texts,
		}),
	})
	set, err := environment.MustBaseEnvSet(environment.DefaultCompatibilityVersion()).Extend(environment.VersionedOptions{
		IntroducedVersion: version.MajorMinor(1, 0),
		EnvOptions: []cel.EnvOption{
			cel.Variable(varValues, cel.MapType(cel.StringType, cel.DynType)),
			cel.Variable(varObjects, cel.ListType(cel.DynType)),
			cel.Variable(varObject, cel.DynType),
			cel.Variable(varOldObject, cel.DynType),
			cel.Variable(varChart, chart.CelType()),
			cel.Variable(varNamespace, namespace.CelType()),
		},
		DeclTypes: []*apiservercel.DeclType{chart, namespace},
	})
	if err != nil {
		return nil, fmt.Errorf("extend the API server's environment: %w", err)
	}
	return set, nil
}

// record is a type with fields, so that a wrong name of one is found when the policy is written.
func record(name string, fields map[string]*apiservercel.DeclType) *apiservercel.DeclType {
	declared := make(map[string]*apiservercel.DeclField, len(fields))
	for field, of := range fields {
		declared[field] = apiservercel.NewDeclField(field, of, false, nil, nil)
	}
	return apiservercel.NewObjectType(name, declared)
}
