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
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Checker checks single resources of certain kinds, such as Flux HelmReleases or Harbor Projects.
// Implementations must be safe for concurrent use.
type Checker interface {
	// Kinds returns the supported kinds. It must be cheap, because a run may contain none of them.
	Kinds() []schema.GroupVersionKind
	// Namespaced reports whether a resource of a supported kind gets the default namespace.
	Namespaced(kind string) bool
	// Check returns one outcome for each Helm release of a resource, or a single outcome if it installs no chart.
	// It may leave rendering to Outcome.Render.
	Check(ctx context.Context, req Request) ([]Outcome, error)
	// Schema returns the JSON schema of a resource, including the values of its chart.
	Schema(ctx context.Context, req Request) (map[string]any, error)
}

// Request is the input of a Checker: a resource and the cluster that it is checked against.
type Request struct {
	Target
	// Object is the resource to check.
	Object *unstructured.Unstructured
	// Resources are the other resources of the cluster, which Object may refer to.
	Resources *repo.Cluster
	// NoRender skips the rendering of chart templates.
	NoRender bool
	// Policies are the policies of the resource's namespace.
	Policies policy.Set
	// Survey is true if the caller only looks for releases, and will not render most of them.
	Survey bool
	// Entry is the entry that collects the findings of the resource. It is nil outside a run.
	Entry *Entry
	// ChartFiles, if not nil, are read in place of the repository's files to load the chart.
	ChartFiles fs.FS
	// RunningChart is the chart version that one of the operator's resources has in the base revision, or empty.
	RunningChart string
}

// Outcome is the result of a Checker for one release, or for a resource that installs no chart.
type Outcome struct {
	// Release is nil if the resource installs no chart.
	Release *Release
	Faults  []finding.Fault
	// Render is set if the release has only its chart and values so far. It returns the final outcome.
	// The releases of a resource must be rendered from the last to the first, because a later source of
	// an Argo CD Application overrides the objects of an earlier source.
	Render func(context.Context) (Outcome, error)
}

// FatalError ends a run. Any other error of a Checker becomes a finding of the checked resource.
type FatalError struct{ Err error }

func (e *FatalError) Error() string { return e.Err.Error() }

// Checkers is the list of all checkers of a run.
type Checkers []Checker

// Kinds returns all supported kinds.
func (c Checkers) Kinds() []schema.GroupVersionKind {
	kinds := make([][]schema.GroupVersionKind, len(c))
	for i, checker := range c {
		kinds[i] = checker.Kinds()
	}

	return slices.Concat(kinds...)
}

// For returns the checker of a kind, or nil if the kind is not supported.
func (c Checkers) For(gvk schema.GroupVersionKind) Checker {
	for _, checker := range c {
		if slices.Contains(checker.Kinds(), gvk) {
			return checker
		}
	}

	return nil
}

// NewAdmissionChecker returns a Checker that validates resources with the reviewer of an admission webhook.
// The reviewer is created on first use.
func NewAdmissionChecker(
	kinds []schema.GroupVersionKind,
	newReviewer func() (*definition.Reviewer, error),
	readCRDs func() ([][]byte, error),
	clusterScopedKinds ...string,
) Checker {
	return admissionChecker{
		kinds:              kinds,
		reviewer:           sync.OnceValues(newReviewer),
		readCRDs:           readCRDs,
		clusterScopedKinds: clusterScopedKinds,
		faults:             &memo.Results[memo.Digest, []finding.Fault]{},
	}
}

// admissionChecker adapts the reviewer of a webhook to the Checker interface.
type admissionChecker struct {
	kinds              []schema.GroupVersionKind
	reviewer           func() (*definition.Reviewer, error)
	readCRDs           func() ([][]byte, error)
	clusterScopedKinds []string
	// faults holds the results by the content of the resource, which revisions and clusters often share.
	faults *memo.Results[memo.Digest, []finding.Fault]
}

func (a admissionChecker) Kinds() []schema.GroupVersionKind { return a.kinds }

func (a admissionChecker) Namespaced(kind string) bool {
	return !slices.Contains(a.clusterScopedKinds, kind)
}

// Check reviews the resource as if it were being created, and also reports its unknown fields.
func (a admissionChecker) Check(ctx context.Context, req Request) ([]Outcome, error) {
	reviewer, err := a.reviewer()
	if err != nil {
		return nil, err
	}

	faults, err := a.faults.Get(memo.Sum(req.Object.Object), func() ([]finding.Fault, error) {
		verdict, err := reviewer.Verdict(ctx, req.Object, nil)
		return append(verdict.Faults, reviewer.Unknown(req.Object)...), err
	})
	if err != nil {
		return nil, fmt.Errorf("internal error: %w", err)
	}

	return []Outcome{{Faults: slices.Clone(faults)}}, nil
}

func (a admissionChecker) Schema(_ context.Context, req Request) (map[string]any, error) {
	return DefinitionSchema(a.readCRDs, req.Object)
}
