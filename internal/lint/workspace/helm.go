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
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// The two revisions of a release get different generations. Helm upgrades even if nothing has changed, so the
// comparison must never skip the release as unchanged.
const (
	runningGeneration = 1
	nextGeneration    = 2
)

// HelmUpgrade holds the arguments of a "helm upgrade" command, and describes the release that it would upgrade.
type HelmUpgrade struct {
	helm.Flags
	Name      string
	Namespace string

	Chart   string
	Version string
	// HasRepo is true with --repo. Chart is then a name in that repository, and never a path.
	HasRepo          bool
	DependencyUpdate bool

	ValuesFiles          []string
	Set                  gitops.SetFlags
	ReuseValues          bool
	ResetThenReuseValues bool
	ResetValues          bool
	SkipSchemaValidation bool

	// BaseValues names the files with the running release's values, such as the output of "helm get values".
	// Later files override earlier files.
	BaseValues []string
	// BaseChart is the running release's chart, if that differs from Chart.
	BaseChart string
	// BaseVersion is the running release's chart version.
	BaseVersion string
	// Accepted lists the risks to GitLab's data that the user accepts, as entries of binding.AnnotationAccept.
	Accepted []string

	// Helm downloads charts and values files.
	Helm HelmClient
	// Renderer renders both revisions. The default is Set.Renderer.
	Renderer chartcheck.Renderer
}

// HelmClient downloads charts and files as Helm does, with the user's own Helm settings.
type HelmClient interface {
	// Chart returns a chart of a repository or a registry. An empty version selects the newest.
	Chart(reference, version string) (*chart.Chart, error)
	// Namespace returns the release's namespace: from the flag, from $HELM_NAMESPACE, or from the kubeconfig.
	Namespace() string
	// File returns the content of a URL.
	File(address string) ([]byte, error)
}

// HelmRun checks one "helm upgrade" command. It presents the command as a repository with a single release, so that
// the same checks apply as for a HelmRelease.
type HelmRun struct {
	HelmUpgrade
	workspace *Workspace
	location  repo.Location
	// attributes tells which files of the repository Git encrypts.
	attributes *remote.Attributes
	// fileContents caches each file by its argument, because a pipe can be read only once.
	fileContents map[string][]byte
	// next is the release after the upgrade.
	next helmInputs
	// checker is shared by both revisions, so that a chart is parsed only once.
	checker *fleet.GitOps
	// notes tell the user about the assumptions that were made.
	notes []string
	// missingChartFlag is the flag that would name the running release's chart, if that chart is only assumed.
	missingChartFlag string
	// guessedValues is true if any of the running release's values are only assumed.
	guessedValues bool
}

// helmInputs are the chart and the values of one revision of a release.
type helmInputs struct {
	gitops.HelmCommand
	chart      helmChart
	generation int64
}

// OpenHelm reads the chart and the values of an upgrade.
func (w *Workspace) OpenHelm(upgrade HelmUpgrade) (*HelmRun, error) {
	run := &HelmRun{HelmUpgrade: upgrade, workspace: w, fileContents: map[string][]byte{}}

	root, firstPath := run.findRepository()
	run.location = repo.Location{Root: root, WorkingDir: w.WorkingDir, IncludesOutside: true}
	run.attributes = remote.NewAttributes(w.openRoot(root))
	w.rootDir = root
	if err := w.configure([]string{firstPath}); err != nil {
		return nil, err
	}

	command, err := run.readValues()
	if err != nil {
		return nil, err
	}
	nextChart, err := run.openChart(run.Chart, run.Version)
	if err != nil {
		return nil, err
	}

	run.next = helmInputs{HelmCommand: command, chart: nextChart, generation: nextGeneration}
	return run, run.checkDependencies()
}

// readValues reads the files of --values. A file that a plugin or Git decrypts is marked as secret.
func (r *HelmRun) readValues() (gitops.HelmCommand, error) {
	command := gitops.HelmCommand{
		Set:         r.Set,
		ReadFile:    r.read,
		IsSecret:    r.isSecretFile,
		SkipsSchema: r.SkipSchemaValidation,
	}

	for _, argument := range r.ValuesFiles {
		text, err := r.read(argument)
		if err != nil {
			return command, fmt.Errorf("--values: %w", err)
		}

		name := r.snapshotName(argument)
		command.Files = append(command.Files, chart.File{Name: name, Data: text})
		if r.isSecretFile(argument) {
			command.SecretFiles = append(command.SecretFiles, name)
		}
	}
	return command, nil
}

// findRepository returns the root of the first Git repository that contains a values file, the chart or the working
// directory, and that path. Without Git, the working directory counts as the repository.
func (r *HelmRun) findRepository() (root, path string) {
	for _, argument := range slices.Concat(r.ValuesFiles, []string{r.Chart, "."}) {
		path = withoutSecretsScheme(argument)
		root = repo.Find([]string{path}, r.workspace.WorkingDir, r.workspace.DirFS).Root
		if r.workspace.isGitCheckout(root) && r.exists(path) {
			return root, path
		}
	}
	return r.workspace.absolute("."), "."
}

func (r *HelmRun) exists(name string) bool {
	_, err := r.stat(name)
	return err == nil
}

func (r *HelmRun) stat(name string) (fs.FileInfo, error) {
	full := r.workspace.absolute(name)
	return fs.Stat(r.workspace.DirFS(filepath.Dir(full)), filepath.Base(full)) //nolint:wrapcheck // it is never shown
}

// HasBase reports whether any flag describes a running release.
func (r *HelmRun) HasBase() bool {
	return r.workspace.Base != "" || len(r.BaseValues) > 0 || r.BaseChart != "" || r.BaseVersion != ""
}

// Validate checks the release. With a base it leaves out the warnings that the running release is known to have.
func (r *HelmRun) Validate(ctx context.Context) (*lint.Result, error) {
	if !r.HasBase() {
		return r.WithoutBase(ctx)
	}
	var result *lint.Result
	err := r.withComparison(ctx, func(comparison *compare.Comparison) error {
		result = comparison.Result
		r.reportIfComparedWithItself(comparison)
		return nil
	})
	return result, err
}

// Review returns the new findings, and the differences that the upgrade makes in the rendered objects.
func (r *HelmRun) Review(ctx context.Context) (result *lint.Result, diff *compare.Diff, err error) {
	err = r.withComparison(ctx, func(comparison *compare.Comparison) error {
		result = comparison.Result
		diff, err = comparison.Diff(ctx)
		if err != nil {
			return err
		}

		diff.InputsMayDiffer = r.guessedValues || !hasSameInputs(comparison)
		discardDiffOfInvalidValues(diff)

		// This comes after the diff, which rightly shows no change for the assumed chart.
		r.reportIfComparedWithItself(comparison)
		return nil
	})
	return result, diff, err
}

// discardDiffOfInvalidValues marks a diff as incomplete if a values file is invalid. The objects were rendered without
// that file, so their differences would mislead.
func discardDiffOfInvalidValues(diff *compare.Diff) {
	for i, hazard := range diff.Hazards {
		// A file that only has an unread part is rendered as Helm renders it.
		isPlainWarning := hazard.Severity == finding.Warning.String() && hazard.WarningReason == ""
		if hazard.Code == string(finding.ValuesReferenceInvalid) && !isPlainWarning {
			diff.Hazards[i].Incomplete = true
			diff.Releases = []compare.Release{}
		}
	}
}

// WithoutBase checks the release as an install.
func (r *HelmRun) WithoutBase(ctx context.Context) (*lint.Result, error) {
	defer r.savePassedChecks()

	next, err := r.load(ctx, r.next, nil)
	if err != nil {
		return nil, err
	}
	result, err := fleet.Run(ctx, next.Snapshot, next.Options)
	if err != nil {
		return nil, err
	}
	r.workspace.applyConfig(result, next.Snapshot)
	noteMissingRoutes(result, nil)
	return result, nil
}

// Assumptions returns a note for each assumption that the last comparison made about the running release.
func (r *HelmRun) Assumptions() []string { return r.notes }

// withComparison compares the next revision of the release with the running revision, and passes the comparison to use.
func (r *HelmRun) withComparison(ctx context.Context, use func(*compare.Comparison) error) (err error) {
	defer r.savePassedChecks()

	baseFiles, err := r.openRevision(ctx)
	if err != nil {
		return fmt.Errorf("--base: %w", err)
	}
	if commit, isCommit := baseFiles.(Revision); isCommit {
		defer func() { err = errors.Join(err, commit.Close()) }()
	}

	running, err := r.runningRelease(baseFiles)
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
	base.CountsAsExisting = r.countsAsExisting

	// Helm deploys no commit by itself, so earlier commits say nothing about the cluster.
	var noHistory history
	comparison, err := changechecks.Run(ctx, base, head, noHistory.revisions(ctx), noHistory.charts(ctx))
	if err != nil {
		return err
	}

	r.finishComparison(comparison, head.Snapshot)
	return use(comparison)
}

// finishComparison prepares the findings and notes for the output.
func (r *HelmRun) finishComparison(comparison *compare.Comparison, head *repo.Snapshot) {
	result := comparison.Result

	hasErrors := slices.ContainsFunc(result.Entries, (*lint.Entry).HasError)
	if len(r.BaseValues) > 0 && !hasErrors && hasSameInputs(comparison) {
		r.notef("no change was checked, because the base has the same chart and values; " +
			`after a failed upgrade, take both from the revision that "helm history" shows as deployed`)
	}
	result.Notes = append(result.Notes, r.notes...)

	r.workspace.applyConfig(result, head)
	noteMissingRoutes(result, comparison.Base.Entries)
	comparison.MaskResult()
}

// load builds a repository in memory whose only resource is the release. It includes the former values files, so that
// a finding about a removed value can point to its old line.
func (r *HelmRun) load(ctx context.Context, inputs helmInputs, formerFiles []chart.File) (compare.Revision, error) {
	files := inMemory(slices.Concat(formerFiles, inputs.Reused, inputs.chart.folder, inputs.Files))
	repoOptions := repo.Options{Location: r.location, Attributes: r.attributes, Cache: r.workspace.builds}
	snapshot, err := repo.Load(ctx, files, nil, repoOptions)
	if err != nil {
		return compare.Revision{}, err
	}
	snapshot.AddCommandLine(r.resource().Object)

	inputs.Chart = inputs.chart.source
	inputs.Resource = r.resource()
	inputs.Resource.SetGeneration(inputs.generation)
	release, err := inputs.Release()
	if err != nil {
		return compare.Revision{}, err
	}

	options, err := r.workspace.lintOptions(ctx, snapshot)
	if err != nil {
		return compare.Revision{}, err
	}

	checker := fleet.HelmCommand{GitOps: r.sharedChecker(ctx), Release: release}
	checker.Charts = func() (gitops.Charts, error) { return r.chartSources(inputs.chart), nil }
	options.Checkers = append(lint.Checkers{checker}, options.Checkers...)
	options.Roots = nil // The root charts in .portcullis.yaml are not part of this release.

	return compare.Revision{Snapshot: snapshot, Options: options, Assembler: assembler{}, CRDs: r.workspace.crds}, nil
}

func (r *HelmRun) sharedChecker(ctx context.Context) fleet.GitOps {
	if r.checker == nil {
		r.checker = new(r.workspace.gitopsChecker(ctx))

		// --set makes integers, where a file makes floats. "helm get values" loses that difference, so both revisions
		// take it from the new flags.
		r.checker.Tools.Renderer = cmp.Or(r.Renderer, r.Set.Renderer())
	}
	return *r.checker
}

// resource returns the synthetic resource that represents the command in the checks.
func (r *HelmRun) resource() *unstructured.Unstructured {
	resource := r.Resource(r.Namespace, r.Name)
	annotations := resource.GetAnnotations()
	annotations[binding.AnnotationAccept] = strings.Join(r.Accepted, ",")
	resource.SetAnnotations(annotations)
	return resource
}
