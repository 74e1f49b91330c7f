package config

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// AddExclude returns the fix that excludes a folder of the repository.
func (c *Config) AddExclude(folder string) finding.Fix {
	return asFix(c.addItems(`"exclude"`, "", c.quotePath(folder)))
}

// AddRootCharts returns the fix that declares the charts, each in its cluster. It leaves out the declared charts.
func (c *Config) AddRootCharts(roots []lint.RootChart) finding.Fix {
	var steps []finding.Step
	var newClusters []string
	for _, root := range roots {
		if c.declaresRootChart(root) {
			continue
		}

		item := c.rootChartItem(root)
		if c.findCluster(root.Cluster) == nil {
			newClusters = append(newClusters, fmt.Sprintf("{name: %q, rootCharts: [%s]}", root.Cluster, item))
			continue
		}

		list := fmt.Sprintf(`"rootCharts" of cluster %q`, root.Cluster)
		steps = append(steps, c.addItems(list, "", item)...)
	}

	// The advice for another chart may add the same cluster.
	return asFix(append(steps, c.addItems(`"clusters"`, "merge items of the same name", newClusters...)...))
}

// declaresRootChart reports whether the chart is declared in the same cluster, or with the same values files.
func (c *Config) declaresRootChart(root lint.RootChart) bool {
	return slices.ContainsFunc(c.Roots([]string{"."}), func(declared lint.RootChart) bool {
		isMissing := func(file string) bool { return !slices.Contains(declared.ValuesFiles, file) }
		hasAllFiles := !slices.ContainsFunc(root.ValuesFiles, isMissing)

		return declared.Folder == root.Folder && (declared.Cluster == root.Cluster || hasAllFiles)
	})
}

// rootChartItem returns an item of rootCharts as one line of YAML.
func (c *Config) rootChartItem(root lint.RootChart) string {
	files := slices.Clone(root.ValuesFiles)
	for i, file := range files {
		if file != lint.ValuesFilePlaceholder {
			files[i] = c.quotePath(file)
		}
	}

	return fmt.Sprintf("{path: %s, valuesFiles: [%s]}", c.quotePath(root.Folder), strings.Join(files, ", "))
}

// quotePath converts a path from the repository root to the quoted path that the file needs.
func (c *Config) quotePath(name string) string {
	relative, _ := filepath.Rel(cmp.Or(c.dir, "."), name) // Both start at the root, so this cannot fail.
	return strconv.Quote(filepath.ToSlash(relative))
}

// addItems returns a step for each item that a list needs. The hint is optional.
//
// The text to copy never includes the list's key: other advice may have added that key by then,
// and a line cannot be appended to a file in flow style.
func (c *Config) addItems(list, hint string, items ...string) []finding.Step {
	hints := "create the list if it is missing"
	if c.Version == 0 {
		hints = `create what is missing, including "version: 1"`
	}
	if hint != "" {
		hints += ", and " + hint
	}

	file := cmp.Or(c.file, FileName+" at the repository's root")
	action := fmt.Sprintf("add this item to the list %s in %s (%s):", list, file, hints)

	steps := make([]finding.Step, len(items))
	for i, item := range items {
		steps[i] = finding.Step{Do: action, Copy: item}
		action = "add this item too:"
	}
	return steps
}

// asFix returns the steps as a fix. A single step gets no number.
func asFix(steps []finding.Step) finding.Fix {
	if len(steps) == 1 {
		return finding.Fix{Do: steps[0].Do, Copy: steps[0].Copy}
	}
	return finding.Fix{Steps: steps}
}
