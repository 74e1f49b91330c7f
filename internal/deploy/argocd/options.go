package argocd

import (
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

// SyncOptions returns an Application's spec.syncPolicy.syncOptions, or nil for a nil Application.
// The items are not trimmed or split, because Argo CD compares them exactly as written.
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

// ObjectOptions returns the sync options in an object's annotation, or nil for a nil object.
func ObjectOptions(obj *unstructured.Unstructured) deploy.List {
	return deploy.ParseList(deploy.Annotation(obj, AnnotationSyncOptions))
}

// IgnoresExtraneous reports whether an Application stays in sync when the object is removed from Git.
func IgnoresExtraneous(obj *unstructured.Unstructured) bool {
	return deploy.ParseList(deploy.Annotation(obj, AnnotationCompareOptions)).Has("IgnoreExtraneous")
}

// StopRecreationFix returns the steps that stop every sync from deleting an object with Force=true and Replace=true.
// The options may already be deployed, and Argo CD also reads them from the live object. So no sync may run until
// both the manifest and the live object are edited.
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
	options := deploy.ParseList(annotations[AnnotationSyncOptions])
	return options.Has("Force=true") && options.Has("Replace=true")
}

// PruneProtection returns the annotations to set on an object so that Argo CD does not prune it. Options that the
// object already has are kept.
//
// With label tracking, Argo CD prunes any object that has no owner and whose instance label names an Application.
// An object without an instance label needs no protection.
func PruneProtection(labels, annotations map[string]string) map[string]string {
	if !hasInstanceLabel(labels) {
		return nil
	}

	requiredOptions := map[string][]string{
		AnnotationSyncOptions:    {"Prune=false", "Delete=false"},
		AnnotationCompareOptions: {"IgnoreExtraneous"},
	}

	updates := map[string]string{}
	for key, required := range requiredOptions {
		options := deploy.ParseList(annotations[key])
		for _, option := range required {
			if !options.Has(option) {
				options = append(options, option)
				updates[key] = strings.Join(options, ",")
			}
		}
	}
	return updates
}

// hasInstanceLabel accepts any prefix, because Argo CD can be set to use another key than app.kubernetes.io/instance.
func hasInstanceLabel(labels map[string]string) bool {
	for key := range labels {
		if key == "instance" || strings.HasSuffix(key, "/instance") {
			return true
		}
	}
	return false
}
