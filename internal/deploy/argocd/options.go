package argocd

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The annotations in which Argo CD reads an object's comma-separated options.
const (
	// AnnotationSyncOptions says how the object is applied and whether it may be deleted.
	AnnotationSyncOptions = "argocd.argoproj.io/sync-options"
	// AnnotationCompareOptions says how the object counts for the sync status.
	AnnotationCompareOptions = "argocd.argoproj.io/compare-options"
)

// SyncOptions returns spec.syncPolicy.syncOptions of an Application, which may be nil. Argo CD
// compares each item as it is written.
func SyncOptions(application *unstructured.Unstructured) deploy.List {
	if application == nil {
		return nil
	}
	items, _ := values.At(application.Object, "spec", "syncPolicy", "syncOptions").([]any)
	options := make(deploy.List, len(items))
	for i, item := range items {
		options[i], _ = item.(string)
	}
	return options
}

// ObjectOptions returns the sync options in the annotation of an object, which may be nil.
func ObjectOptions(u *unstructured.Unstructured) deploy.List {
	return deploy.ParseList(deploy.Annotation(u, AnnotationSyncOptions))
}

// IgnoresExtraneous reports whether an Application stays in sync when the object leaves its files.
func IgnoresExtraneous(u *unstructured.Unstructured) bool {
	return deploy.ParseList(deploy.Annotation(u, AnnotationCompareOptions)).Has("IgnoreExtraneous")
}

// StopRecreationFix is the advice for an object that each sync deletes, where it is not known whether
// the options are deployed. Argo CD also reads those of the live object, so a sync after only one
// of the two edits still deletes it.
func StopRecreationFix() finding.Fix {
	return finding.Fix{Steps: []finding.Step{
		{Do: "first turn off automated sync (in the cluster before Git, if the Application manages itself) " +
			"and wait until that is deployed"},
		{Do: "remove Force=true and Replace=true from both the manifest and the live object"},
		{Do: "merge, and only then sync"},
	}}
}

// RecreatedOnSync reports whether Argo CD deletes an object before it applies it.
func RecreatedOnSync(annotations map[string]string) bool {
	set := deploy.ParseList(annotations[AnnotationSyncOptions])
	return set.Has("Force=true") && set.Has("Replace=true")
}

// PruneProtection returns the missing annotations that an object needs for Argo CD to leave it
// alone. With label tracking, Argo CD prunes every object without an owner whose instance label
// names an Application. An object without such a label needs none.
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
		set := deploy.ParseList(annotations[key])
		for _, option := range wanted {
			if !set.Has(option) {
				set = append(set, option)
				missing[key] = strings.Join(set, ",")
			}
		}
	}

	return missing
}
