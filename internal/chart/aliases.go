package chart

import (
	"fmt"
	"regexp"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// parsedByLoader matches the files of a chart and of its unpacked subcharts that Helm's loader reads as YAML.
var parsedByLoader = regexp.MustCompile(`^(charts/[^/_.][^/]*/)*(values\.yaml|(Chart|requirements)\.(yaml|lock))$`)

// checkAliases refuses the files of a chart whose aliases stand for too much, since Helm's loader
// would expand them without a limit.
func checkAliases(files []File, limits Limits, budget *values.ExpansionBudget) error {
	for _, f := range files {
		switch {
		case parsedByLoader.MatchString(f.Name):
			if err := budget.Take(f.Data); err != nil {
				return fmt.Errorf("%s %w", f.Name, err)
			}
		case isSubchartArchive(f.Name):
			inner, _ := readArchive(f.Data, newBudget(limits)) // It was read when the chart was made.
			if err := checkAliases(inner, limits, budget); err != nil {
				return fmt.Errorf("in %s, %w", f.Name, err)
			}
		}
	}

	return nil
}
