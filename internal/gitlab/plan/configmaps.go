package plan

import "github.com/portcullis-operator/portcullis/api/apps/v2alpha1"

// ConfigMapsOf returns the names of the ConfigMaps that a resource references in spec.version.versionRef and
// spec.chart.valuesFrom.
func ConfigMapsOf(resource Resource) []string {
	var names []string
	if ref := resource.version().VersionRef; ref != nil {
		names = append(names, ref.Name)
	}

	for _, ref := range resource.valuesFrom() {
		if ref.Kind == v2alpha1.ValuesReferenceConfigMap {
			names = append(names, ref.Name)
		}
	}
	return names
}
