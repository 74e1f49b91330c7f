package build

import (
	"path"
	"slices"
	"strings"
)

// clusterName names the cluster that starts from a folder. The name is the path relative to the nearest folder
// above it that was passed to Build, or else the last element of the path.
// For example, clusters/production is named "production" in a build of clusters.
func (r *run) clusterName(dir string) string {
	shortest := ""
	for _, requested := range r.dirs {
		name := pathBelow(requested, dir)
		if name == "" || name == "." {
			continue
		}
		if shortest == "" || len(name) < len(shortest) {
			shortest = name
		}
	}

	if shortest == "" {
		return path.Base(dir)
	}
	return shortest
}

// isRequested reports whether a path lies in one of the folders that were passed to Build.
// A path of another repository never does.
func (r *run) isRequested(name string) bool {
	return mountOf(name) == "." && isInAnyFolder(name, r.dirs)
}

// pathBelow returns a path relative to dir, or "" if the path lies outside dir.
func pathBelow(dir, name string) string {
	if dir == "." {
		return strings.TrimSuffix(name, "/")
	}

	rest, found := strings.CutPrefix(name+"/", dir+"/")
	if !found {
		return ""
	}
	return strings.TrimSuffix(rest, "/")
}

// isAtOrBelow reports whether a path is dir itself or lies in dir.
func isAtOrBelow(name, dir string) bool {
	return dir == "." || strings.HasPrefix(name+"/", dir+"/")
}

// isInAnyFolder reports whether a path is one of the folders or lies in one of them.
func isInAnyFolder(name string, dirs []string) bool {
	return slices.ContainsFunc(dirs, func(dir string) bool { return isAtOrBelow(name, dir) })
}

// commonFolder returns the innermost folder that is or contains both paths.
func commonFolder(a, b string) string {
	common := a
	for !isAtOrBelow(b, common) {
		common = path.Dir(common)
	}
	return common
}

// childTowards returns the entry of dir that is or contains a path, which must lie below dir.
// For clusters and clusters/production/apps.yaml, it returns clusters/production.
func childTowards(dir, name string) string {
	for path.Dir(name) != dir {
		name = path.Dir(name)
	}
	return name
}

// longerPath returns the longer of two paths. If one contains the other, that is the inner one.
func longerPath(a, b string) string {
	if len(b) > len(a) {
		return b
	}
	return a
}
