package policy

import (
	"fmt"
	"math"
	"time"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/checker"
	celast "github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/types"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"k8s.io/apiserver/pkg/cel/library"
)

const (
	// maxCost is what an expression may cost when it is evaluated: about a tenth of a second.
	maxCost = celconfig.PerCallLimit
	// maxReviewCost is what all expressions for one resource may cost together: about a second.
	maxReviewCost = celconfig.RuntimeCELCostBudget
	// maxReviewTime is how long they may take. The cost says little of a loop over many thousands of objects: what keeps its account takes
	// longer with each one.
	maxReviewTime = 2 * time.Second
	// maxOfflineTime replaces it where no request waits, so that a busy CI runner gives the same result as an idle one.
	maxOfflineTime = time.Minute
)

// The sizes that the cost of an expression is estimated with when it is written. A GitLab renders some 200 objects.
const (
	assumedObjects = 300
	assumedEntries = 15
	assumedLength  = 100
)

// assumptions names the assumed sizes to a person.
func assumptions() string {
	return fmt.Sprintf("for a release of %d objects whose lists and maps have %d entries", assumedObjects, assumedEntries)
}

// sizes are the assumed sizes as the API server's estimator asks for them.
type sizes struct{}

// EstimateSize returns the assumed size of what a node stands for.
func (sizes) EstimateSize(node checker.AstNode) *checker.SizeEstimate {
	size := uint64(assumedEntries)
	if path := node.Path(); len(path) == 1 && path[0] == varObjects {
		size = assumedObjects
	} else if node.Type().Kind() == types.StringKind {
		size = assumedLength
	}
	return &checker.SizeEstimate{Max: size}
}

// EstimateCallCost leaves the functions to the API server's estimator.
func (sizes) EstimateCallCost(string, string, *checker.AstNode, []checker.AstNode) *checker.CallEstimate {
	return nil
}

// isCubic reports whether an expression nests three loops over all objects with no condition between them. Only that is rejected in
// advance: a worst-case estimate knows neither how few objects pass a filter nor how short their lists are.
func isCubic(of *cel.Ast) bool {
	const cubic = 3
	found := false
	celast.PostOrderVisit(of.NativeRep().Expr(), celast.NewExprVisitor(func(e celast.Expr) {
		depth := 0
		for e != nil && e.Kind() == celast.ComprehensionKind && e.AsComprehension().IterRange().AsIdent() == varObjects {
			e, _ = quantifier(e.AsComprehension())
			depth++
		}
		found = found || depth >= cubic
	}))
	return found
}

// estimate returns what an expression costs at most.
func estimate(env *cel.Env, ast *cel.Ast) uint64 {
	cost, err := env.EstimateCost(ast, &library.CostEstimator{SizeEstimator: sizes{}})
	if err != nil {
		return math.MaxUint64
	}
	return cost.Max
}

// tooExpensive says by how much an estimate is too high.
func tooExpensive(cost uint64, limit int) string {
	found := fmt.Sprintf("may cost up to %d", cost)
	if cost == math.MaxUint64 {
		found = "may cost any amount"
	}
	return fmt.Sprintf("%s %s, and at most %d is allowed; nest fewer loops, or filter first", found, assumptions(), limit)
}
