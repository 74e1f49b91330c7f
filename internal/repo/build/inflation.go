package build

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// Inflation is the Kustomize build around the helmCharts of a kustomization file.
//
// Kustomize would "inflate" the charts by starting Helm, and this package starts no processes. Instead, the caller
// renders each chart and passes the output to Apply, which runs the patches and other transformers on it.
type Inflation struct {
	// ID is a digest of everything that can change the objects of a chart. It is zero if nothing can.
	ID memo.Digest
	// Inputs is a digest of everything that Apply reads.
	Inputs memo.Digest
	// Build is a digest of the build without any chart.
	Build memo.Digest `json:"-"`

	// Entangled is true if the other objects of the build depend on the objects of its charts, as when
	// a namePrefix renames both. The build is then only correct if the charts are passed in Options.Charts.
	Entangled bool
	// Separate is true if the build has several charts that cannot affect each other. Apply then builds each chart
	// alone, so that editing one does not repeat the checks of all. Only BuildWhole tests them together.
	Separate bool
	// Incomplete is true if a part of the build is missing, so that an error of Apply is not certain.
	Incomplete bool
	// IsDeferred is true if the caller only collects the charts, to pass them in Options.Charts later.
	IsDeferred bool

	// Kustomize57 is true if the build behaves like Kustomize 5.7, where the namespace of an overlay
	// replaces the namespaces of a chart's objects. Later versions pass it to Helm instead.
	Kustomize57 bool
	// MayBe57 is true if the cluster may use Kustomize 5.7, and if that can change the result.
	MayBe57 bool `json:"-"`
	// Root is the folder of the overlay that the build starts from.
	Root string `json:"-"`

	// dir is the folder of the kustomization file with the charts.
	dir string
	// folders are the folders of the whole build, without the output of any chart.
	folders []*folder
	// appliedFolders is the part of folders that Apply builds.
	appliedFolders []*folder
	// givenCharts are the Options.Charts that belong to this build.
	givenCharts []*Chart
	repository  *repository
}

// ChartObject is an object of a chart after Kustomize has transformed it.
type ChartObject struct {
	Object map[string]any
	// Document is the index of the ChartDocument that the object comes from.
	Document int
	// Original holds the kind, namespace and name with which Helm rendered the object.
	Original object.Ref
}

// ChartError says why Kustomize refuses a build with charts.
type ChartError struct {
	Reason string
	// Chart is the index of the chart that is closest to the cause, or 0 if that is not known.
	Chart int
	// Elsewhere is true if that chart is not the one that was passed to Apply.
	Elsewhere bool
	// Patch names the failing patch for PositionOfPatch. It is empty if no patch is to blame.
	Patch string
	// Incomplete is true if a part of the build is missing, which may be the cause.
	Incomplete bool
	// TooLarge is true if the output of the chart exceeds a limit and was not given to Kustomize.
	TooLarge bool
}

// Error returns the reason.
func (e *ChartError) Error() string { return e.Reason }

// Apply runs the output of a chart through the build, and returns the chart's objects. Any error is a *ChartError.
func (i *Inflation) Apply(chart *Chart) ([]ChartObject, error) {
	if reason := chart.marked().exceededLimit; reason != "" {
		return nil, &ChartError{Reason: reason, TooLarge: true}
	}

	otherCharts := copyWithout(i.givenCharts, func(other *Chart) bool { return other.name() == chart.name() })
	charts := sortAndDeduplicate(append(otherCharts, chart))

	// If the same output was in Options.Charts, the build of the other manifests has already filled the cache.
	isCached := slices.ContainsFunc(i.givenCharts, func(given *Chart) bool {
		return given.name() == chart.name() && slices.Equal(given.output.Documents, chart.output.Documents)
	})
	build := buildUncached
	if isCached {
		build = i.repository.cache.buildAsWritten
	}

	resources, failure := i.buildWithCharts(i.appliedFolders, charts, build)
	if failure != nil {
		failure.Elsewhere = charts[failure.Chart] != chart
		return nil, failure
	}

	var objects []ChartObject
	for _, output := range resources {
		source, isFromChart := chart.sourceOf(output.object)
		if !isFromChart {
			continue
		}

		content := output.object
		if isCached {
			content = runtime.DeepCopyJSON(content) // Cached objects are shared.
		}
		removeChartMarks(content)
		objects = append(objects, ChartObject{Object: content, Document: source.document, Original: source.ref})
	}

	return objects, nil
}

// BuildWhole runs the whole build with all available charts. It returns nil if Kustomize accepts them together.
func (i *Inflation) BuildWhole(charts []*Chart) *ChartError {
	inputs := []any{"whole build", i.Build, i.Kustomize57, i.Incomplete}
	for _, chart := range charts {
		inputs = append(inputs, chart.name(), chart.output.Partial, chart.output.Conditional)
		for _, document := range chart.output.Documents {
			inputs = append(inputs, document.Template, document.Text)
		}
	}

	return memo.Value(i.repository.cache.Memo, memo.Sum(inputs...), func() (failure *ChartError, cacheable bool) {
		_, failure = i.buildWithCharts(i.folders, charts, buildUncached)
		return failure, true
	})
}

// Deferred returns a reduced Inflation with IsDeferred set. It can create Charts, but cannot build them.
func (i *Inflation) Deferred() *Inflation {
	return &Inflation{Build: i.Build, IsDeferred: true, Kustomize57: i.Kustomize57, dir: i.dir}
}

// PositionOfPatch returns where the patch named by ChartError.Patch is written, or false if that is not known.
func (i *Inflation) PositionOfPatch(name string) (Position, bool) {
	for _, f := range i.folders {
		for _, patch := range f.writtenPatches {
			if patch.path == name {
				position := patch.position()
				i.repository.files.relabel(&position.File)
				return position, position.File != ""
			}
		}
	}
	return Position{}, false
}

// buildWithCharts builds the folders together with the output of the charts, and traces a failure to its cause.
func (i *Inflation) buildWithCharts(folders []*folder, charts []*Chart, build buildFunc) ([]resource, *ChartError) {
	resources, builtFolders, err := buildTolerantly(withCharts(folders, charts), build)
	if err == nil {
		return resources, nil
	}

	isIncomplete := i.Incomplete || lacksPart(builtFolders)
	for chartIndex, chart := range charts {
		if reason := chart.describeMalformedObject(); reason != "" {
			return nil, &ChartError{Reason: reason, Chart: chartIndex, Incomplete: isIncomplete}
		}
	}

	failure := &ChartError{Reason: kustomizeReason(err), Incomplete: isIncomplete}
	if patch, found := i.repository.cache.findFailedPatch(builtFolders, err); found {
		failure.Patch = patch.path
		failure.Chart = chartBesidePatch(charts, builtFolders, patch.path)
	} else {
		failure.Chart = chartNamedIn(charts, failure.Reason)
	}
	return nil, failure
}

// chartBesidePatch returns the index of the first chart whose kustomization also has the patch, or else 0.
func chartBesidePatch(charts []*Chart, folders []*folder, patchPath string) int {
	for i, chart := range charts {
		for _, f := range folders {
			if _, hasPatch := f.copied[patchPath]; hasPatch && f.dir == chart.dir {
				return i
			}
		}
	}
	return 0
}

// chartNamedIn returns the index of the last chart with an object that an error of Kustomize names, or else 0.
func chartNamedIn(charts []*Chart, reason string) int {
	for i, chart := range slices.Backward(charts) {
		if chart.isNamedIn(reason) {
			return i
		}
	}
	return 0
}

// buildUncached runs Kustomize on content that is unlikely to be built again, and so is not worth caching.
func buildUncached(folders []*folder) ([]resource, error) {
	return copiedBuild(folders[0], folders, asWritten.text)
}

// newInflation returns the build around the charts in dir, which is one of the folders. The first folder is the root.
// isOwnerAssumed is true if the settings of the Application that starts the build are a guess.
func (p *planner) newInflation(folders []*folder, dir string, isOwnerAssumed bool) *Inflation {
	rootDir := folders[0].dir
	isKustomize57, mayBeKustomize57 := p.kustomize57(rootDir)

	inflation := &Inflation{
		Build:       digestAsWritten(folders),
		Kustomize57: isKustomize57,
		MayBe57:     mayBeKustomize57 && setsNamespace(folders),
		Root:        rootDir,
		dir:         dir,
		folders:     withStandaloneRoot(folders, isOwnerAssumed),
		givenCharts: p.chartsOf(folders),
		repository:  p.repository,
	}
	inflation.appliedFolders = inflation.folders
	inflation.Entangled = inflation.isEntangled(folders)
	inflation.Incomplete = slices.ContainsFunc(inflation.folders, func(f *folder) bool {
		return f.unknown != "" || len(f.skipped) > 0 || len(f.problems) > 0
	})

	if inflation.Entangled {
		inflation.initEntangled()
	} else {
		inflation.initIndependent()
	}

	inflation.Inputs = memo.Sum(inflation.ID, dir, digestAsWritten(inflation.appliedFolders))
	for _, chart := range inflation.givenCharts {
		inflation.Inputs = memo.Sum(inflation.Inputs, chart.output.Conditional)
	}
	return inflation
}

// initEntangled completes an Inflation in which every manifest and every other chart can affect a chart.
func (i *Inflation) initEntangled() {
	everything := withCharts(i.folders, i.givenCharts)
	i.ID = digestAsWritten(everything)
	i.Incomplete = i.Incomplete || lacksPart(everything)
}

// initIndependent completes an Inflation in which only the settings of the kustomizations can affect a chart.
func (i *Inflation) initIndependent() {
	settingsOnly := withoutManifests(i.folders)
	if slices.ContainsFunc(settingsOnly, i.mayTransformCharts) {
		i.ID = digestAsWritten(settingsOnly)
	}

	chartCount := 0
	for _, f := range i.folders {
		chartCount += len(f.charts)
	}
	if chartCount > 1 {
		i.Separate = true
		i.appliedFolders = withoutUnrelatedBases(settingsOnly, i.dir)
	}
}

// withStandaloneRoot returns the folders with a root that Kustomize can build, and that names any unknown input.
func withStandaloneRoot(folders []*folder, isOwnerAssumed bool) []*folder {
	root := folders[0].clone()

	// A component is only the root if no known overlay includes it. It is then built as an ordinary overlay.
	if root.isComponent() {
		root.kustomization.TypeMeta = types.TypeMeta{}
		root.unknown = "the overlay that includes it"
	}
	if isOwnerAssumed || slices.ContainsFunc(folders, (*folder).hasPlaceholder) {
		root.unknown = "a parameter of its ApplicationSet"
	}

	return slices.Concat([]*folder{root}, folders[1:])
}

// chartsOf returns the Options.Charts that belong to the build of the folders.
func (p *planner) chartsOf(folders []*folder) []*Chart {
	if len(p.charts) == 0 || !hasCharts(folders) {
		return nil
	}

	build := digestAsWritten(folders)
	charts := copyWithout(p.charts, func(chart *Chart) bool { return chart.build != build })
	return sortAndDeduplicate(charts)
}

// sortAndDeduplicate sorts charts by name, in place. A chart occurs repeatedly if several clusters share its build.
func sortAndDeduplicate(charts []*Chart) []*Chart {
	slices.SortStableFunc(charts, func(a, b *Chart) int { return cmp.Compare(a.name(), b.name()) })
	return slices.CompactFunc(charts, func(a, b *Chart) bool { return a.name() == b.name() })
}

func hasCharts(folders []*folder) bool {
	return slices.ContainsFunc(folders, func(f *folder) bool { return len(f.charts) > 0 })
}

// withCharts returns the folders of a build with the output of the charts added in the given order.
func withCharts(folders []*folder, charts []*Chart) []*folder {
	// Each chart is inserted before the others, so the last one is added first.
	for _, chart := range slices.Backward(charts) {
		folders = chart.addTo(folders)
	}
	return folders
}
