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

// list is a list in the configuration file that advice adds items to.
type list struct {
	// key is the list's own key, such as "rootCharts".
	key string
	// parent describes the map that has the key, such as `cluster "prod" in .portcullis.yaml`.
	parent string
	// exists is true if the file has the key.
	exists bool
}

// AddExclude returns the fix that excludes a folder of the repository.
func (c *Config) AddExclude(folder string) finding.Fix {
	return asFix(c.topLevelList("exclude").add(c.quotePath(folder)))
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
		index := slices.IndexFunc(c.Clusters, func(cluster Cluster) bool { return cluster.Name == root.Cluster })
		if index < 0 {
			newClusters = append(newClusters, fmt.Sprintf("{name: %q, rootCharts: [%s]}", root.Cluster, item))
			continue
		}

		rootCharts := list{
			key:    "rootCharts",
			parent: fmt.Sprintf("cluster %q in %s", root.Cluster, c.file),
			exists: c.fieldLines[itemField("clusters", index)+".rootCharts"] != 0,
		}
		steps = append(steps, rootCharts.add(item)...)
	}

	return asFix(append(steps, c.topLevelList("clusters").add(newClusters...)...))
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

func (c *Config) topLevelList(key string) list {
	parent := cmp.Or(c.file, FileName+" at the repository's root")
	if c.Version == 0 {
		parent += `, below a first line "version: 1"`
	}

	return list{key: key, parent: parent, exists: c.fieldLines[key] != 0}
}

// add returns a step for each item. A list that does not exist yet takes one step, which has its key too.
func (l list) add(items ...string) []finding.Step {
	if len(items) == 0 {
		return nil
	}
	if !l.exists {
		return []finding.Step{{
			Do:   fmt.Sprintf("add this to %s:", l.parent),
			Copy: fmt.Sprintf("%s: [%s]", l.key, strings.Join(items, ", ")),
		}}
	}

	steps := make([]finding.Step, len(items))
	for i, item := range items {
		steps[i] = finding.Step{Do: fmt.Sprintf("add this item to %q of %s:", l.key, l.parent), Copy: item}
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
