package workspace

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Schema returns a JSON schema for an editor. It is the schema of the first supported resource in the files, or without
// files the schema of the kind. A chartVersion selects the GitLab chart whose values the schema describes.
func (w *Workspace) Schema(
	ctx context.Context,
	kind string,
	files []string,
	chartVersion string,
) (map[string]any, error) {
	snapshot, err := w.load(ctx, files)
	if err != nil {
		return nil, err
	}
	checkers := w.Checkers(ctx)

	var document *repo.Document
	if len(files) == 0 {
		document, err = newEmptyResource(kind, checkers.Kinds())
	} else {
		document, err = firstSupportedResource(snapshot, files[0], checkers.Kinds())
	}
	if err != nil {
		return nil, err
	}

	resource := checkers.WithDefaultNamespace(document.DeepCopy())
	if chartVersion != "" {
		resource.Object["spec"] = map[string]any{"version": map[string]any{"type": "Static", "version": chartVersion}}
	}

	return checkers.For(resource.GroupVersionKind()).Schema(ctx, lint.Request{
		Target:    w.Target(document.Cluster),
		Object:    resource,
		Resources: snapshot.Cluster(document.Cluster),
	})
}

// ValuesSchema returns a JSON schema for a plain values file. The chart is named as in a command of Helm.
func (w *Workspace) ValuesSchema(ctx context.Context, helm HelmClient, chart, version string) (map[string]any, error) {
	run, err := w.OpenHelm(HelmUpgrade{Helm: helm, Chart: chart, Version: version})
	if err != nil {
		return nil, err
	}

	return w.gitopsChecker(ctx).ValuesSchema(run.next.chart.opened)
}

// newEmptyResource returns an empty resource of a kind, which may be written in lower case.
func newEmptyResource(kind string, supported []schema.GroupVersionKind) (*repo.Document, error) {
	for _, gvk := range supported {
		if strings.EqualFold(gvk.Kind, kind) {
			document := &repo.Document{}
			document.SetGroupVersionKind(gvk)
			return document, nil
		}
	}
	return nil, fmt.Errorf("unknown kind %q; supported: %s", kind, lint.JoinKinds(supported))
}

// firstSupportedResource needs the name of the file only for its error.
func firstSupportedResource(
	snapshot *repo.Snapshot,
	file string,
	supported []schema.GroupVersionKind,
) (*repo.Document, error) {
	for _, document := range snapshot.Documents {
		if slices.Contains(supported, document.GroupVersionKind()) {
			return document, nil
		}
	}

	kinds := lint.JoinKinds(supported)
	return nil, fmt.Errorf("no resource of a supported kind found in %s; supported: %s", file, kinds)
}
