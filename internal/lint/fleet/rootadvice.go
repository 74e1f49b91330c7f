package fleet

import (
	"io/fs"
	"maps"
	"regexp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

const remedyDeclareRoot = "list the chart under clusters[].rootCharts in .portcullis.yaml, or under exclude to skip it"

// sharedValuesName matches a name such as that of values-common.yaml, which every environment reads before its own file.
var sharedValuesName = regexp.MustCompile(`\b(common|base|global|shared|defaults?)$`)

// asRootChartGap marks a fault as a check that was skipped because the values of a chart are unknown. It adds
// configuration to copy, which either checks the chart or skips it.
func (f *Fleet) asRootChartGap(fault finding.Fault, chartFolder string) finding.Fault {
	fault = fault.AsGap(lint.RootValuesUnknown, remedyDeclareRoot).WithFix(f.declareRootFix(chartFolder))

	// Excluding the folder "." would skip the whole repository.
	if chartFolder == "." || f.options.Config == nil {
		return fault
	}

	exclude := f.options.Config.AddExclude(chartFolder)
	exclude.When = "if the chart is not deployed"
	return fault.WithFix(exclude)
}

func (f *Fleet) declareRootFix(chartFolder string) finding.Fix {
	if f.options.Config == nil {
		return finding.Fix{}
	}

	fix := f.options.Config.AddRootCharts(proposeRootCharts(f.snapshot.Files, chartFolder))
	fix.When = "to check the chart with the values that you install it with"
	return fix
}

// proposeRootCharts returns a root chart for each environment of a chart.
// Without environments, it returns one for the cluster "default", whose values file may be a placeholder.
func proposeRootCharts(files fs.FS, chartFolder string) []lint.RootChart {
	environments := findEnvironmentFiles(files, chartFolder)

	var names, sharedFiles []string
	for _, name := range slices.Sorted(maps.Keys(environments)) {
		if sharedValuesName.MatchString(name) {
			sharedFiles = append(sharedFiles, environments[name])
		} else {
			names = append(names, name)
		}
	}

	root := func(cluster string, ownFiles ...string) lint.RootChart {
		install := gitops.Install{ValuesFiles: slices.Concat(sharedFiles, ownFiles)}
		return lint.RootChart{Cluster: cluster, Folder: chartFolder, Install: install}
	}
	if len(environments) == 0 {
		return []lint.RootChart{root("default", lint.ValuesFilePlaceholder)}
	}
	if len(names) == 0 {
		return []lint.RootChart{root("default")}
	}

	roots := make([]lint.RootChart, len(names))
	for i, name := range names {
		roots[i] = root(name, environments[name])
	}

	return roots
}
