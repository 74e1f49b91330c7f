package values

// Files returns the names of the values files that were merged, in the order of their layers.
// Inline values and values from a ConfigMap or Secret have no file, and are left out.
func (e Effective) Files() []string {
	var files []string
	for _, layer := range e.layers {
		isFromFile := layer.kind == Reference && layer.objectKind == "" && layer.source != ""
		if isFromFile {
			files = append(files, layer.source)
		}
	}
	return files
}
