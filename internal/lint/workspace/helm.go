package workspace

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/changechecks"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/lint/fleet"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// HelmUpgrade holds the arguments of "helm upgrade", and names the running release.
type HelmUpgrade struct {
	helm.Flags
	Name, Namespace string
	Chart, Version  string
	// HasRepo says that --repo is given, so that Chart is no path.
	HasRepo     bool
	ValuesFiles []string
	Set         gitops.SetFlags

	ReuseValues, ResetThenReuseValues, ResetValues bool
	SkipSchemaValidation, DependencyUpdate         bool

	// BaseValues, BaseChart and BaseVersion describe the running release, together with Options.Base.
	BaseValues, BaseChart, BaseVersion string
	// Accepted are entries of binding.AnnotationAccept.
	Accepted []string
	// Helm downloads charts and values files.
	Helm HelmClient
	// Renderer renders both revisions. The default is Set.Renderer.
	Renderer chartcheck.Renderer
}

// HelmClient downloads with Helm's code and the user's settings for Helm.
type HelmClient interface {
	// Chart returns a chart of a repository or a registry. An empty version selects the newest.
	Chart(reference, version string) (*chart.Chart, error)
	// Namespace returns that of the release: from the flag, $HELM_NAMESPACE or the kubeconfig.
	Namespace() string
	// File returns the content of a URL.
	File(address string) ([]byte, error)
}

// HelmRun checks one HelmUpgrade, as a Workspace checks paths.
type HelmRun struct {
	HelmUpgrade
	w        *Workspace
	location repo.Location
	// texts has each file by its argument. A pipe can be read only once.
	texts map[string][]byte
	next  helmInputs
	// checker keeps the parsed chart for both revisions.
	checker *fleet.GitOps
	// notes say what is assumed about the running release.
	notes []string
	// guessedChart and guessedValues say which inputs of the running release are not known.
	guessedChart, guessedValues bool
}

// helmInputs are what one revision of a release is made from.
type helmInputs struct {
	gitops.HelmCommand
	chart helmChart
	// revision is 1 for the running release and 2 for the next. It makes the two differ, since Helm
	// upgrades in any case.
	revision int64
}

// OpenHelm reads the chart and the values of an upgrade.
func (w *Workspace) OpenHelm(upgrade HelmUpgrade) (*HelmRun, error) {
	r := &HelmRun{HelmUpgrade: upgrade, w: w, texts: map[string][]byte{}}
	start := r.locate()
	w.rootDir = r.location.Root
	if err := w.configure([]string{start}); err != nil {
		return nil, err
	}

	r.next = helmInputs{
		revision:    2,
		HelmCommand: gitops.HelmCommand{Set: r.Set, ReadFile: r.read, SkipsSchema: r.SkipSchemaValidation},
	}
	r.next.IsSecret = isOfPlugin
	for _, argument := range r.ValuesFiles {
		text, err := r.read(argument)
		if err != nil {
			return nil, fmt.Errorf("--values: %w", err)
		}
		r.next.Files = append(r.next.Files, chart.File{Name: r.nameOf(argument), Data: text})
		if isOfPlugin(argument) {
			r.next.SecretFiles = append(r.next.SecretFiles, r.nameOf(argument))
		}
	}

	var err error
	r.next.chart, err = r.openChart(r.Chart, r.Version)
	if err != nil {
		return nil, err
	}

	return r, r.checkDependencies()
}

// locate finds the first Git repository that has a values file or the chart, and returns that path.
// Without one, the working directory counts as the repository.
func (r *HelmRun) locate() string {
	r.location = repo.Location{Root: r.w.absolute("."), WorkingDir: r.w.WorkingDir, IncludesOutside: true}
	for _, name := range slices.Concat(r.ValuesFiles, []string{r.Chart, "."}) {
		name = withoutDecryption(name)
		root := repo.Find([]string{name}, r.w.WorkingDir, r.w.DirFS).Root
		if _, err := fs.Stat(r.w.DirFS(root), ".git"); err == nil && r.exists(name) {
			r.location.Root = root
			return name
		}
	}
	return "."
}

func (r *HelmRun) exists(name string) bool {
	full := r.w.absolute(name)
	_, err := fs.Stat(r.w.DirFS(filepath.Dir(full)), filepath.Base(full))
	return err == nil
}

// HasBase reports whether a running release is named.
func (r *HelmRun) HasBase() bool { return r.w.Base+r.BaseValues+r.BaseChart+r.BaseVersion != "" }

// Validate checks the release. With a base it leaves out the warnings that the running release is known to have.
func (r *HelmRun) Validate(ctx context.Context) (*lint.Result, error) {
	if !r.HasBase() {
		return r.WithoutBase(ctx)
	}
	var result *lint.Result
	err := r.withComparison(ctx, func(comparison *compare.Comparison) error {
		result = comparison.Result
		return nil
	})
	return result, err
}

// Review returns the new findings and what the upgrade changes in the rendered objects.
func (r *HelmRun) Review(ctx context.Context) (result *lint.Result, found *compare.Diff, err error) {
	err = r.withComparison(ctx, func(comparison *compare.Comparison) error {
		result = comparison.Result
		found, err = comparison.Diff(ctx)
		found.InputsMayDiffer = r.guessedValues || !hasSameInputs(comparison)
		for i, hazard := range found.Hazards {
			if hazard.Code == string(finding.ValuesReferenceInvalid) { // The objects were rendered without that file.
				found.Hazards[i].Incomplete = true
				found.Releases = []compare.Release{}
			}
		}
		return err
	})
	return result, found, err
}

// WithoutBase checks the release as an install.
func (r *HelmRun) WithoutBase(ctx context.Context) (*lint.Result, error) {
	next, err := r.load(ctx, r.next, nil)
	if err != nil {
		return nil, err
	}
	result, err := fleet.Run(ctx, next.Snapshot, next.Options)
	if err != nil {
		return nil, err
	}
	r.w.applyConfig(result, next.Snapshot, false)
	noteMissingRoutes(result, nil)
	return result, nil
}

// Assumptions returns what the last comparison assumed about the running release.
func (r *HelmRun) Assumptions() []string { return r.notes }

func (r *HelmRun) withComparison(ctx context.Context, use func(*compare.Comparison) error) (err error) {
	files, err := r.openRevision(ctx)
	if err != nil {
		return fmt.Errorf("--base: %w", err)
	}
	if revision, inGit := files.(Revision); inGit {
		defer func() { err = errors.Join(err, revision.Close()) }()
	}

	running, err := r.runningRelease(files)
	if err != nil {
		return err
	}
	if err := r.reuseValues(running); err != nil {
		return err
	}

	head, err := r.load(ctx, r.next, running.Files)
	if err != nil {
		return err
	}

	base, err := r.load(ctx, running, nil)
	if err != nil {
		return err
	}

	base.CountsAsExisting = r.excuses
	var none history // Helm deploys no commit by itself, so an earlier one says nothing about the cluster.
	comparison, err := changechecks.Run(ctx, base, head, none.revisions(ctx), none.charts(ctx))
	if err != nil {
		return err
	}

	isRefused := slices.ContainsFunc(comparison.Result.Entries, (*lint.Entry).HasError)
	if r.BaseValues != "" && !isRefused && hasSameInputs(comparison) {
		r.notef("no change was checked, because the base has the same chart and values; " +
			`after a failed upgrade, take both from the revision that "helm history" shows as deployed`)
	}

	comparison.Result.Notes = append(comparison.Result.Notes, r.notes...)
	r.w.applyConfig(comparison.Result, head.Snapshot, false)
	noteMissingRoutes(comparison.Result, comparison.Base.Entries)
	comparison.MaskResult()
	return use(comparison)
}

// load returns a revision whose only document is the release. A finding about a removed value
// points into one of the former files.
func (r *HelmRun) load(ctx context.Context, in helmInputs, former []chart.File) (compare.Revision, error) {
	files := inMemory(slices.Concat(former, in.Reused, in.chart.folder, in.Files))
	snapshot, err := repo.Load(ctx, files, nil, repo.Options{Location: r.location, Cache: r.w.builds})
	if err != nil {
		return compare.Revision{}, err
	}

	snapshot.AddCommandLine(r.resource().Object)

	in.Chart = in.chart.source
	in.Resource = r.resource()
	in.Resource.SetGeneration(in.revision)
	release, err := in.Release()
	if err != nil {
		return compare.Revision{}, err
	}

	options, err := r.w.lintOptions(ctx, snapshot)
	if err != nil {
		return compare.Revision{}, err
	}
	if r.checker == nil {
		r.checker = new(r.w.gitopsChecker(ctx))
		// "helm get values" does not tell integers, so the running release gets the same.
		r.checker.Tools.Renderer = cmp.Or(r.Renderer, r.Set.Renderer())
	}

	checker := fleet.HelmCommand{GitOps: *r.checker, Release: release}
	checker.Charts = func() (gitops.Charts, error) { return r.charts(in.chart), nil }
	options.Checkers = append(lint.Checkers{checker}, options.Checkers...)
	options.Roots = nil
	return compare.Revision{Snapshot: snapshot, Options: options, Assembler: assembler{}, CRDs: r.w.crds}, nil
}

func (r *HelmRun) resource() *unstructured.Unstructured {
	resource := r.Resource(r.Namespace, r.Name)
	annotations := resource.GetAnnotations()
	annotations[binding.AnnotationAccept] = strings.Join(r.Accepted, ",")
	resource.SetAnnotations(annotations)
	return resource
}
