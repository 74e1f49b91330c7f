package routes_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

func TestAChartThatRenamesADerivedValueIsNotSupported(t *testing.T) {
	renames := map[string]struct{ old, next, want string }{
		"everywhere":            {old: "edition", next: "flavor", want: "global.edition"},
		"only in the templates": {old: ".edition", next: ".flavor", want: "global.edition"},
		"a section":             {old: "license", next: "subscription", want: "global.gitlab.license"},
		"an override":           {old: "installCertmanager", next: "bundleCertmanager", want: "installCertmanager"},
	}

	for source, catalogueOf := range map[string]func(*testing.T) *chart.Catalogue{"stand-in": standIns, "published": published} {
		t.Run(source, func(t *testing.T) {
			installed := review(t, reviewerOf(t, catalogueOf(t)), nil, core(t, "10.3.0", backups))

			for name, rename := range renames {
				release := installed.Plan.Check()
				release.Chart = replaceInChart(t, release.Chart, rename.old, rename.next)

				if err := checkDerivedValues(t, release); err == nil || !strings.Contains(err.Error(), rename.want) {
					t.Errorf("%s: got %v, want an error about %s", name, err, rename.want)
				}
			}
		})
	}
}

// replaceInChart returns a copy of a chart with a text replaced in every file.
func replaceInChart(t *testing.T, original *chart.Chart, old, next string) *chart.Chart {
	t.Helper()
	files := original.Files()
	for i, file := range files {
		files[i].Data = bytes.ReplaceAll(file.Data, []byte(old), []byte(next))
	}

	edited, err := chart.FromFiles(files, chart.DefaultLimits())
	if err != nil {
		t.Fatal(err)
	}

	return edited
}
