package chart

import (
	"fmt"
	"regexp"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// parsedByLoader matches the files of a chart and of its unpacked subcharts that Helm's loader parses as YAML.
// It matches charts/sub/values.yaml, but not files/values.yaml.
var parsedByLoader = regexp.MustCompile(`^(charts/[^/_.][^/]*/)*(values\.yaml|(Chart|requirements)\.(yaml|lock))$`)

// checkAliases returns an error if the YAML aliases in a chart expand to more data than the budget allows.
// Helm's loader does not limit that size, so a small file that repeats an alias of a long string could exhaust the
// memory. The chart and all its subcharts share one budget.
func checkAliases(files []File, limits Limits, budget *values.ExpansionBudget) error {
	for _, file := range files {
		switch {
		case parsedByLoader.MatchString(file.Name):
			if err := budget.Take(file.Data); err != nil {
				return fmt.Errorf("%s %w", file.Name, err)
			}
		case isSubchartArchive(file.Name):
			// This cannot fail, because the archive was already read when the chart was opened.
			subchartFiles, _ := readArchive(file.Data, newBudget(limits))
			if err := checkAliases(subchartFiles, limits, budget); err != nil {
				return fmt.Errorf("in %s, %w", file.Name, err)
			}
		}
	}

	return nil
}
