package values

// MapsAt returns the items of a list. One that is no map is nil.
func MapsAt(root any, keys ...string) []map[string]any {
	list, _ := At(root, keys...).([]any)
	out := make([]map[string]any, len(list))
	for i, item := range list {
		out[i], _ = item.(map[string]any)
	}
	return out
}
