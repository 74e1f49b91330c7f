package diff

// Index answers Touches for many names. It maps the name of each field to true, and the names above it to false.
type Index map[string]bool

// NewIndex returns the Index of some fields.
func NewIndex(fields []Field) Index {
	index := Index{}
	for _, f := range fields {
		for end := range len(f.Name) {
			if parent := f.Name[:end]; IsWithin(f.Name, parent) && !index[parent] {
				index[parent] = false
			}
		}
		index[f.Name] = true
	}
	return index
}

// Touches reports whether any of the fields overlaps a name.
func (x Index) Touches(name string) bool {
	for end := range len(name) {
		if IsWithin(name, name[:end]) && x[name[:end]] {
			return true
		}
	}
	_, found := x[name]
	return found
}
