package gitops

import (
	"io/fs"
	"path"

	helmchart "helm.sh/helm/v3/pkg/chart"
	"sigs.k8s.io/yaml"
)

// IsLibrary reports whether a folder has a library chart, which Helm never installs.
func IsLibrary(files fs.FS, folder string) bool {
	text, err := fs.ReadFile(files, path.Join(folder, "Chart.yaml"))
	if err != nil {
		return false
	}

	var metadata helmchart.Metadata
	return yaml.Unmarshal(text, &metadata) == nil && metadata.Type == "library"
}
