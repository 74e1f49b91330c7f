package main

import (
	"errors"
	"fmt"
	"path"
	"strings"

	"helm.sh/helm/v3/pkg/chart/loader"
)

// errVersion says that the chart does not have the two versions that a release sets.
var errVersion = errors.New("Chart.yaml must have version and appVersion 0.0.0") //nolint:staticcheck // the file is called so

// makeChart writes a chart of the operator with the addresses and the version of the release, which is also that of its images.
func (r release) makeChart(folder string) error {
	chart, err := loader.LoadDir(folder)
	if err != nil {
		return fmt.Errorf("load the chart: %w", err)
	}
	var entries []entry
	for _, file := range chart.Raw {
		text := r.replaceDefaults(string(file.Data))
		if path.Base(file.Name) == "Chart.yaml" {
			text = strings.ReplaceAll(text, "ersion: 0.0.0\n", "ersion: "+r.version+"\n")
			if strings.Count(text, "ersion: "+r.version+"\n") < 2 {
				return errVersion
			}
		}
		entries = append(entries, entry{path.Join(chart.Name(), file.Name), 0o644, []byte(text)})
	}
	archive, err := compressed(r.at, entries...)
	if err != nil {
		return err
	}
	return r.write(chart.Name()+"-"+r.version+".tgz", archive)
}
