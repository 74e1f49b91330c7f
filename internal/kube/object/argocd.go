package object

import (
	"maps"
	"slices"
	"strings"
)

// The annotations in which Argo CD reads an object's comma-separated options.
const (
	// AnnotationSyncOptions says how the object is applied and whether it may be deleted.
	AnnotationSyncOptions = "argocd.argoproj.io/sync-options"
	// AnnotationCompareOptions says how the object counts for the sync status.
	AnnotationCompareOptions = "argocd.argoproj.io/compare-options"
)

// options returns the entries of one of these annotations.
func options(annotation string) []string {
	return strings.FieldsFunc(annotation, func(r rune) bool { return r == ',' || r == ' ' })
}

// RecreatedOnSync reports whether Argo CD deletes an object before it applies it.
func RecreatedOnSync(annotations map[string]string) bool {
	set := options(annotations[AnnotationSyncOptions])
	return slices.Contains(set, "Force=true") && slices.Contains(set, "Replace=true")
}

// PruneProtection returns the missing annotations that an object needs for Argo CD to leave it alone. With label tracking, Argo CD prunes
// every object without an owner whose instance label names an Application. An object without such a label needs none.
func PruneProtection(labels, annotations map[string]string) map[string]string {
	isInstance := func(key string) bool { return strings.HasSuffix("/"+key, "/instance") }
	if !slices.ContainsFunc(slices.Collect(maps.Keys(labels)), isInstance) {
		return nil
	}
	missing := map[string]string{}
	for key, wanted := range map[string][]string{
		AnnotationSyncOptions:    {"Prune=false", "Delete=false"},
		AnnotationCompareOptions: {"IgnoreExtraneous"},
	} {
		set := options(annotations[key])
		for _, option := range wanted {
			if !slices.Contains(set, option) {
				set = append(set, option)
				missing[key] = strings.Join(set, ",")
			}
		}
	}
	return missing
}
