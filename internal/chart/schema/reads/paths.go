package reads

import (
	"maps"
	"slices"

	"helm.sh/helm/v3/pkg/chartutil"
)

// Paths returns the path of each value that templates ask for by name, including the maps on the way to it.
// A "*" stands for the keys or items of a loop, so {{ range .Values.servers }}{{ .host }}{{ end }} gives servers and
// servers.*.host. The globals appear once, and not again below each subchart.
func (t *Tree) Paths() [][]string {
	if t.root == nil {
		return nil
	}
	return t.pathsBelow(t.root, nil)
}

func (t *Tree) pathsBelow(node *read, path []string) [][]string {
	var paths [][]string
	for _, key := range slices.Sorted(maps.Keys(node.keys)) {
		child := node.keys[key]
		isSharedGlobals := len(path) > 0 && key == chartutil.GlobalKey && child == t.root.keys[key]
		if isSharedGlobals {
			continue
		}

		childPath := append(slices.Clip(path), key)
		paths = append(paths, childPath)
		paths = append(paths, t.pathsBelow(child, childPath)...)
	}

	if node.each != nil {
		paths = append(paths, t.pathsBelow(node.each, append(slices.Clip(path), anyKey))...)
	}
	return paths
}
