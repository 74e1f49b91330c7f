package settings

import (
	"regexp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// milliQuantity matches a quantity of up to six digits with the suffix "m", such as "4000m". A longer number is not a
// typo: Kubernetes itself prints 1.1Gi as "1181116006400m".
var milliQuantity = regexp.MustCompile(`^([1-9]\d{0,5})m$`)

// checkMilliBytes warns about amounts of memory or storage with the suffix "m" in place of "Mi". Kubernetes accepts
// "memory: 4000m", but reads it as four bytes.
func (r Release) checkMilliBytes() []finding.Fault {
	// The rule has no path, because resources can be set at any depth of the values.
	milliBytesRule := rule{
		severity: finding.Warning,
		problem:  "the suffix m means thousandths of a byte, which is too little for any container",
		remedy:   "write Mi",
		hint:     suggestMebibytes,
		source:   "Kubernetes manual, Resource units",
	}

	var faults []finding.Fault
	for _, path := range findMilliBytes(r.tree) {
		quantity := settingAt(&r, path)
		if quantity.isExplicit() && quantity.hasUserField() {
			faults = append(faults, milliBytesRule.report(quantity))
		}
	}
	return faults
}

// findMilliBytes returns the sorted paths of the byte quantities with the suffix "m", up to maxFindings.
func findMilliBytes(tree map[string]any) []values.Path {
	var paths []values.Path
	for path, text := range values.All[string](tree, nil) {
		if isByteQuantityPath(path) && milliQuantity.MatchString(text) {
			paths = append(paths, slices.Clone(path))
		}
	}

	slices.SortFunc(paths, slices.Compare)
	return paths[:min(len(paths), maxFindings)]
}

// isByteQuantityPath reports whether a path ends in a value that is measured in bytes, such as limits.memory.
func isByteQuantityPath(path values.Path) bool {
	if len(path) < 2 {
		return false
	}

	section := path[len(path)-2]
	key := path[len(path)-1]
	switch section {
	case "requests", "limits":
		return key == "memory" || key == "ephemeral-storage"
	case "persistence":
		return key == "size"
	default:
		return false
	}
}

// suggestMebibytes proposes "4000Mi" for "4000m".
func suggestMebibytes(quantity setting) string {
	return finding.DidYouMean(milliQuantity.ReplaceAllString(quantity.text(), "${1}Mi"))
}
