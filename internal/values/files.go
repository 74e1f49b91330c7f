package values

// Files returns the files that layers were read from.
func (e Effective) Files() []string {
	var out []string
	for _, l := range e.layers {
		if l.kind == Reference && l.objectKind == "" && l.source != "" {
			out = append(out, l.source)
		}
	}
	return out
}
