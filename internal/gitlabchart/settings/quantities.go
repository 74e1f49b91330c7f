package settings

import (
	"regexp"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

var milli = regexp.MustCompile(`^([1-9]\d{0,5})m$`)

// milliBytes finds amounts of memory or storage with the suffix m, which Kubernetes accepts as
// thousandths of a byte. Larger numbers are what it prints itself for an amount such as 1.1Gi.
func (r Release) milliBytes() []finding.Fault {
	var paths []values.Path
	for path, text := range values.All[string](r.tree, nil) {
		if len(path) > 1 && countsBytes(path[len(path)-2], path[len(path)-1]) && milli.MatchString(text) {
			paths = append(paths, slices.Clone(path))
		}
	}

	slices.SortFunc(paths, slices.Compare)
	var out []finding.Fault
	for _, path := range paths[:min(len(paths), maxFindings)] {
		if s := (setting{&r, path, values.At(r.tree, path...)}); s.written() && s.origin().Field != "" {
			out = append(out, s.fault(rule{
				severity: finding.Warning,
				problem:  "the suffix m means thousandths of a byte, which is too little for any container",
				remedy:   "write Mi",
				source:   "Kubernetes manual, Resource units",
			}, finding.DidYouMean(milli.ReplaceAllString(s.text(), "${1}Mi"))))
		}
	}

	return out
}

func countsBytes(parent, key string) bool {
	return (oneOf(parent, "requests", "limits") && oneOf(key, "memory", "ephemeral-storage")) ||
		(parent == "persistence" && key == "size")
}
