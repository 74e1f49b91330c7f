package build

// WrittenName returns the name that a resource has in its file, before Kustomize renames it. It is empty if that is not known.
func (r Resource) WrittenName() string {
	if r.origins == nil {
		return ""
	}
	return r.origins.name
}
