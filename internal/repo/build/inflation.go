package build

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// Inflation is the build around the charts of a kustomization file. Kustomize would render them
// with a process, so the caller renders them and gives it the text.
type Inflation struct {
	// ID identifies all that can change the objects of a chart, and is zero if nothing does. Inputs
	// identifies all that Apply reads.
	ID, Inputs memo.Digest
	// Build identifies the build without any chart.
	Build memo.Digest `json:"-"`
	// Entangled says that the other objects of the build depend on those of its charts, as when
	// both are renamed. The build is then only right with Options.Charts.
	Entangled bool
	// Separate says that the build has several charts that cannot change each other. Apply then
	// builds each by itself, so that an edit of one does not repeat the checks of all, and only
	// BuildWhole tells whether Kustomize accepts them together.
	Separate bool
	// Incomplete says that a part of the build is missing, so that an error of Apply is not certain.
	Incomplete bool
	// IsDeferred says that the caller only collects the charts, for Options.Charts.
	IsDeferred bool
	// Kustomize57 says that it is built as by that version.
	Kustomize57 bool
	// MayBe57 says that the cluster may have that version, and that this can change the result.
	// Root is the folder of the overlay.
	MayBe57 bool   `json:"-"`
	Root    string `json:"-"`

	// dir has the kustomization file. Folders are the whole build, and applied are those that Apply
	// builds. Neither has a chart.
	dir              string
	folders, applied []*folder
	// others are the Options.Charts of the build.
	others     []*Chart
	repository *repository
}

// ChartObject is what a build has made of an object of a chart.
type ChartObject struct {
	Object map[string]any
	// Document is the index of its ChartDocument, and Was its name there.
	Document int
	Was      object.Ref
}

// ChartError says that Kustomize refuses a build with charts.
type ChartError struct {
	Reason string
	// Chart is the index of the chart to report it with: the one nearest to the cause, or else the first.
	Chart int
	// Elsewhere says that this is not the chart that was given to Apply.
	Elsewhere bool
	// Patch names the patch that fails, for PositionOfPatch. It is empty if none is to blame.
	Patch string
	// Incomplete says that a part of the build is missing.
	Incomplete bool
	// TooLarge says that the output of the chart exceeds a limit, and was not given to Kustomize.
	TooLarge bool
}

// Error returns the reason.
func (e *ChartError) Error() string { return e.Reason }

// Deferred returns the inflation with IsDeferred.
func (i *Inflation) Deferred() *Inflation {
	return &Inflation{Build: i.Build, IsDeferred: true, Kustomize57: i.Kustomize57, dir: i.dir}
}

// Apply returns what the build makes of a chart. The error is a *ChartError.
func (i *Inflation) Apply(chart *Chart) ([]ChartObject, error) {
	if reason := chart.marked().tooLarge; reason != "" {
		return nil, &ChartError{Reason: reason, TooLarge: true}
	}

	charts := sortedCharts(append(slices.DeleteFunc(slices.Clone(i.others), func(c *Chart) bool {
		return c.name() == chart.name()
	}), chart))
	isLoaded := slices.ContainsFunc(i.others, func(c *Chart) bool {
		return c.name() == chart.name() && slices.Equal(c.output.Documents, chart.output.Documents)
	})
	build := buildOnce
	if isLoaded { // The manifests come from the same build.
		build = i.repository.cache.buildAsWritten
	}

	resources, failure := i.build(i.applied, charts, build)
	if failure != nil {
		failure.Elsewhere = charts[failure.Chart] != chart
		return nil, failure
	}

	var out []ChartObject
	for _, r := range resources {
		source, isOwn := chart.sourceOf(r.object)
		if !isOwn {
			continue
		}
		content := r.object
		if isLoaded {
			content = runtime.DeepCopyJSON(content)
		}
		removeChartMarks(content)
		out = append(out, ChartObject{Object: content, Document: source.document, Was: source.ref})
	}

	return out, nil
}

// BuildWhole returns why Kustomize refuses the build with those of its charts that are available, or nil.
func (i *Inflation) BuildWhole(charts []*Chart) *ChartError {
	inputs := []any{"whole build", i.Build, i.Kustomize57, i.Incomplete}
	for _, c := range charts {
		inputs = append(inputs, c.name(), c.output.Partial, c.output.Conditional)
		for _, document := range c.output.Documents {
			inputs = append(inputs, document.Template, document.Text)
		}
	}
	return memo.Value(i.repository.cache.Memo, memo.Sum(inputs...), func() (*ChartError, bool) {
		_, failure := i.build(i.folders, charts, buildOnce)
		return failure, true
	})
}

// buildOnce is for a copy that is unlikely to be built again, and so is not worth keeping.
func buildOnce(folders []*folder) ([]resource, error) {
	return copiedBuild(folders[0], folders, asWritten.text)
}

// build gives Kustomize some folders with some charts.
func (i *Inflation) build(
	folders []*folder,
	charts []*Chart,
	build func([]*folder) ([]resource, error),
) ([]resource, *ChartError) {
	resources, folders, err := buildTolerantly(withCharts(folders, charts), build)
	if err == nil {
		return resources, nil
	}

	failure := &ChartError{
		Reason:     strings.TrimPrefix(err.Error(), errBuild.Error()+": "),
		Incomplete: i.Incomplete || lacksPart(folders),
	}
	for number, c := range charts {
		if reason := c.malformed(); reason != "" {
			failure.Reason = reason
			failure.Chart = number
			return nil, failure
		}
	}

	if patch, found := i.repository.cache.failedPatch(folders, err); found {
		failure.Patch = patch.path
	}

	for number, c := range charts {
		holdsPatch := func(f *folder) bool { _, has := f.copied[failure.Patch]; return has && f.dir == c.dir }
		if slices.ContainsFunc(folders, holdsPatch) {
			failure.Chart = number
			break
		}
		if failure.Patch == "" && c.isNamedIn(failure.Reason) {
			failure.Chart = number
		}
	}

	return nil, failure
}

// PositionOfPatch returns where the patch of a ChartError is written.
func (i *Inflation) PositionOfPatch(name string) (Position, bool) {
	for _, f := range i.folders {
		for _, patch := range f.writtenPatches {
			if patch.path == name {
				at := patch.at()
				i.repository.files.relabel(&at.File)
				return at, at.File != ""
			}
		}
	}
	return Position{}, false
}

// inflation returns the build around the charts of one of some folders, the root first. Assumed
// says that its settings are a guess.
func (p *planner) inflation(folders []*folder, dir string, assumed bool) *Inflation {
	out := &Inflation{dir: dir, Build: copyDigest(folders[0], folders, asWritten), repository: p.repository}
	chosen, possible := p.kustomize57(folders[0].dir)
	setsNamespace := slices.ContainsFunc(folders, func(f *folder) bool { return f.kustomization.Namespace != "" })
	out.Root = folders[0].dir
	out.Kustomize57 = chosen
	out.MayBe57 = possible && setsNamespace
	out.Entangled, out.others = out.entangles(folders), p.chartsOf(folders)
	root := folders[0].clone()
	count := 0
	if root.kustomization.Kind == types.ComponentKind { // Nothing is known to include it.
		root.kustomization.TypeMeta = types.TypeMeta{}
		root.unknown = "the overlay that includes it"
	}
	if assumed || slices.ContainsFunc(folders, (*folder).hasPlaceholder) {
		root.unknown = "a parameter of its ApplicationSet"
	}

	out.folders = slices.Concat([]*folder{root}, folders[1:])
	for _, f := range out.folders {
		count += len(f.charts)
		out.Incomplete = out.Incomplete || f.unknown != "" || len(f.skipped)+len(f.problems) > 0
	}

	out.applied = out.folders
	var reaching []*folder
	if out.Entangled {
		reaching = withCharts(out.folders, out.others)
		out.Incomplete = out.Incomplete || lacksPart(reaching)
	} else if reaching = withoutManifests(out.folders); count > 1 {
		out.Separate, out.applied = true, withoutUnrelated(reaching, dir)
	}
	if out.Entangled || slices.ContainsFunc(reaching, out.transforms) {
		out.ID = copyDigest(reaching[0], reaching, asWritten)
	}

	out.Inputs = memo.Sum(out.ID, dir, copyDigest(out.applied[0], out.applied, asWritten))
	for _, c := range out.others {
		out.Inputs = memo.Sum(out.Inputs, c.output.Conditional)
	}

	return out
}

// chartsOf returns the Options.Charts of a build.
func (p *planner) chartsOf(folders []*folder) []*Chart {
	if len(p.charts) == 0 || !hasCharts(folders) {
		return nil
	}
	build := copyDigest(folders[0], folders, asWritten)
	return sortedCharts(slices.DeleteFunc(slices.Clone(p.charts), func(c *Chart) bool { return c.build != build }))
}

// sortedCharts keeps one of each name: several clusters may share a build.
func sortedCharts(charts []*Chart) []*Chart {
	slices.SortStableFunc(charts, func(a, b *Chart) int { return cmp.Compare(a.name(), b.name()) })
	return slices.CompactFunc(charts, func(a, b *Chart) bool { return a.name() == b.name() })
}

func hasCharts(folders []*folder) bool {
	return slices.ContainsFunc(folders, func(f *folder) bool { return len(f.charts) > 0 })
}

// withCharts returns the folders of a build with some charts, in their order.
func withCharts(folders []*folder, charts []*Chart) []*folder {
	for _, c := range slices.Backward(charts) {
		folders = c.addTo(folders)
	}
	return folders
}
