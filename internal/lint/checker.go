package lint

import (
	"context"
	"fmt"
	"io/fs"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Checker checks the resources of some kinds. It is called concurrently.
type Checker interface {
	// Kinds returns the kinds it checks. It is cheap: a run may contain none of them.
	Kinds() []schema.GroupVersionKind
	// Namespaced reports whether a resource of one of its kinds gets the default namespace.
	Namespaced(kind string) bool
	// Check returns one outcome per release of a resource, or one without a release. It may leave
	// rendering to Outcome.Render.
	Check(ctx context.Context, req Request) ([]Outcome, error)
	// Schema returns the JSON schema of a resource, with the values of its chart.
	Schema(ctx context.Context, req Request) (map[string]any, error)
}

// Request is a resource with what it is checked against.
type Request struct {
	Target
	Object *unstructured.Unstructured
	// Resources are those that it may refer to.
	Resources *repo.Cluster
	NoRender  bool
	// Policies are those of its namespace.
	Policies policy.Set
	// Survey says that most releases will not be rendered.
	Survey bool
	// Entry is that of the resource. It is nil outside a run.
	Entry *Entry
	// ChartFiles replace the files of the snapshot for its chart, unless they are nil.
	ChartFiles fs.FS
	// RunningChart is the chart version that a resource of the operator has in the base revision, or empty.
	RunningChart string
}

// Outcome is what a Checker found for one release, or for a resource that has none.
type Outcome struct {
	Release *Release
	Faults  []finding.Fault
	// Render, unless it is nil, returns the final outcome of a release that has only its chart and
	// values so far. The releases of a resource are rendered from the last to the first, because
	// the last source of an Application wins.
	Render func(context.Context) (Outcome, error)
}

// FatalError ends a run. Any other error of a Checker is reported for its resource.
type FatalError struct{ Err error }

func (e *FatalError) Error() string { return e.Err.Error() }

// Checkers are those of a run.
type Checkers []Checker

// Kinds returns all supported kinds.
func (c Checkers) Kinds() []schema.GroupVersionKind {
	kinds := make([][]schema.GroupVersionKind, len(c))
	for i, checker := range c {
		kinds[i] = checker.Kinds()
	}
	return slices.Concat(kinds...)
}

// For returns the checker of a kind, nil for one that is not supported.
func (c Checkers) For(gvk schema.GroupVersionKind) Checker {
	for _, checker := range c {
		if slices.Contains(checker.Kinds(), gvk) {
			return checker
		}
	}
	return nil
}

// NewAdmissionChecker returns a Checker that asks the reviewer of a webhook, which is created on first use.
func NewAdmissionChecker(
	kinds []schema.GroupVersionKind,
	reviewer func() (*definition.Reviewer, error),
	crds func() ([][]byte, error),
	clusterScoped ...string,
) Checker {
	return admitted{kinds, sync.OnceValues(reviewer), crds, clusterScoped}
}

type admitted struct {
	kinds         []schema.GroupVersionKind
	reviewer      func() (*definition.Reviewer, error)
	crds          func() ([][]byte, error)
	clusterScoped []string
}

func (a admitted) Kinds() []schema.GroupVersionKind { return a.kinds }
func (a admitted) Namespaced(kind string) bool      { return !slices.Contains(a.clusterScoped, kind) }

func (a admitted) Check(ctx context.Context, req Request) ([]Outcome, error) {
	r, err := a.reviewer()
	if err != nil {
		return nil, err
	}
	verdict, err := r.Verdict(ctx, req.Object, nil)
	if err != nil {
		return nil, fmt.Errorf("internal error: %w", err)
	}
	return []Outcome{{Faults: append(verdict.Faults, r.Unknown(req.Object)...)}}, nil
}

func (a admitted) Schema(_ context.Context, req Request) (map[string]any, error) {
	return DefinitionSchema(a.crds, req.Object)
}
