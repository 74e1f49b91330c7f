package fleet

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

const remedyDeclareRoot = "list the chart under clusters[].rootCharts in .portcullis.yaml, or under exclude to skip it"

// sharedValuesName matches a name such as that of values-common.yaml, which every environment reads before its own file.
var sharedValuesName = regexp.MustCompile(`\b(common|base|global|shared|defaults?)$`)

// asRootChartGap marks a fault as a check that was skipped because the values of a chart are unknown. It adds
// configuration to copy, which either checks the chart or skips it.
func asRootChartGap(fault finding.Fault, files fs.FS, chartFolder string) finding.Fault {
	fault = fault.AsGap(lint.RootValuesUnknown, remedyDeclareRoot).WithFix(declareRootFix(files, chartFolder))

	// Excluding this folder would skip the whole repository.
	if chartFolder == "." {
		return fault
	}

	return fault.WithFix(finding.Fix{
		When: "if the chart is not deployed",
		Do:   "add:",
		Copy: fmt.Sprintf("exclude: [%q]", chartFolder),
	})
}

func declareRootFix(files fs.FS, chartFolder string) finding.Fix {
	return finding.Fix{
		When: "to check the chart",
		Do:   "put this in .portcullis.yaml at the repository's root, with the values that you install it with:",
		Copy: rootChartConfig(files, chartFolder),
	}
}

// rootChartConfig returns a .portcullis.yaml that has a cluster for each environment of a chart.
func rootChartConfig(files fs.FS, chartFolder string) string {
	const configFormat = "{version: 1, clusters: [%s]}"
	const clusterFormat = "{name: %q, rootCharts: [{path: %q, valuesFiles: [%s]}]}"

	environments := findEnvironmentFiles(files, chartFolder)
	if len(environments) == 0 && gitops.DeclaresReleases(files, chartFolder) {
		environments = findValuesByKeys(files, chartFolder)
	}

	var names, sharedFiles []string
	for _, name := range slices.Sorted(maps.Keys(environments)) {
		if sharedValuesName.MatchString(name) {
			sharedFiles = append(sharedFiles, strconv.Quote(environments[name]))
		} else {
			names = append(names, name)
		}
	}

	cluster := func(name string, ownFiles ...string) string {
		return fmt.Sprintf(clusterFormat, name, chartFolder, strings.Join(slices.Concat(sharedFiles, ownFiles), ", "))
	}
	if len(names) == 0 {
		return fmt.Sprintf(configFormat, cluster("default"))
	}

	clusters := make([]string, len(names))
	for i, name := range names {
		clusters[i] = cluster(name, strconv.Quote(environments[name]))
	}

	return fmt.Sprintf(configFormat, strings.Join(clusters, ", "))
}

// findValuesByKeys searches the repository for files whose keys a chart reads. It returns them by a name for their
// environment, such as "settings-prod" for settings/prod.yaml.
func findValuesByKeys(files fs.FS, chartFolder string) map[string]string {
	keys := gitops.ReadTopLevelKeys(files, chartFolder)
	defaults := path.Join(chartFolder, "values.yaml")
	byEnvironment := map[string]string{}

	// The walk skips unreadable folders, so it returns no error.
	_ = fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, _ error) error {
		isOtherFolder := name != "." && name != chartFolder && entry.IsDir()
		if isOtherFolder && !mayHoldRootValues(files, name) {
			return fs.SkipDir
		}

		if name != defaults && keys.MatchFile(files, name) {
			environment := strings.TrimSuffix(name, path.Ext(name))
			byEnvironment[strings.ReplaceAll(environment, "/", "-")] = name
		}
		return nil
	})

	return byEnvironment
}

// mayHoldRootValues is false for hidden folders, samples and other charts.
func mayHoldRootValues(files fs.FS, folder string) bool {
	_, err := fs.Stat(files, path.Join(folder, "Chart.yaml"))
	isChart := err == nil

	return !isChart && !strings.HasPrefix(path.Base(folder), ".") && !convention.Samples.In(folder)
}
