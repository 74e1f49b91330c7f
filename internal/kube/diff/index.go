package diff

// Index tells whether a diff affects a field, without scanning all changed fields as the function Touches does.
//
// It maps the name of each changed field to true, and the names of that field's ancestors to false.
// For example, a change of "a.b" gives {"": false, "a": false, "a.b": true}.
type Index map[string]bool

// NewIndex builds the Index for a list of changed fields.
func NewIndex(fields []Field) Index {
	index := Index{}
	for _, field := range fields {
		index.addAncestors(field.Name)
		index[field.Name] = true
	}
	return index
}

// Touches reports whether the named field, one of its ancestors or one of its descendants has changed.
func (idx Index) Touches(name string) bool {
	// A name is in the index if the field itself or a descendant has changed.
	_, isIndexed := idx[name]
	return isIndexed || idx.hasChangedAncestor(name)
}

// addAncestors records the ancestors of a field. An ancestor that has changed itself stays marked as changed.
func (idx Index) addAncestors(name string) {
	for end := range len(name) {
		prefix := name[:end]
		if IsWithin(name, prefix) && !idx[prefix] {
			idx[prefix] = false
		}
	}
}

func (idx Index) hasChangedAncestor(name string) bool {
	for end := range len(name) {
		prefix := name[:end]
		if IsWithin(name, prefix) && idx[prefix] {
			return true
		}
	}
	return false
}
