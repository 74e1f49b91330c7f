package checks

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkEmptyCharts warns of an Application whose chart renders nothing. Argo CD shows it as synced and healthy.
// A chart whose templates are only turned off by values gets no warning, because that is a usual way to pause an app.
func checkEmptyCharts(_ context.Context, cluster *lint.Cluster) error {
	for _, entry := range cluster.Releases() {
		release := entry.Release
		if release.Applier != chartcheck.ArgoCD || release.Rendered == nil || release.Chart == nil {
			continue
		}
		if len(release.Rendered.WithHooks())+len(release.Rendered.Definitions) > 0 {
			continue
		}

		fault := finding.Fault{
			Severity: finding.Warning,
			Code:     finding.ChartFault,
			Field:    release.GitOps.Fields.Chart,
			Message:  "chart " + release.Chart.Ref.Name + " renders nothing, because ",
		}

		files := release.Chart.Files()
		switch i := slices.IndexFunc(files, isManifestOutsideTemplates); {
		case i >= 0:
			fault.Message += "Helm reads only the folder templates, and not " + files[i].Name
			entry.Add(fault.Advise("move the manifests into templates").Advise("delete Chart.yaml"))
		case !slices.ContainsFunc(release.Chart.AllFiles(), mayRenderObjects):
			fault.Message += "it has no templates"
			entry.Add(fault.Advise("add its templates").Advise("remove the source from the Application"))
		}
	}

	return nil
}

// mayRenderObjects reports whether a file of a chart is a template, a CRD or a part of a subchart.
func mayRenderObjects(file chart.File) bool {
	folder, _, _ := strings.Cut(file.Name, "/")
	return slices.Contains([]string{"templates", "crds", "charts"}, folder)
}

func isManifestOutsideTemplates(file chart.File) bool {
	isYAML := path.Ext(file.Name) == ".yaml" || path.Ext(file.Name) == ".yml"
	if !isYAML || mayRenderObjects(file) {
		return false
	}

	tree, err := values.DecodeFile(file.Data)
	return err == nil && tree["apiVersion"] != nil && tree["kind"] != nil
}
