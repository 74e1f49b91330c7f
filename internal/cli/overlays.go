package cli

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// codeNotBuilt is the code of a part of the repository that was not built. Only this command has it, since the cluster gets what is built.
const codeNotBuilt finding.Code = "NotBuilt"

// buildOverlays builds the Kustomize overlays and the Flux Kustomizations below the paths that are directories. Of a path that is a
// kustomization file, it returns what has its charts.
func (c *command) buildOverlays(ctx context.Context, files *repository, paths []string) (*build.Result, error) {
	var dirs, single []string
	for _, p := range paths {
		name, ok := inside(files.root, c.absolute(p))
		switch {
		case p == "-" || !ok:
		case isDir(c.DirFS(p)):
			dirs = append(dirs, name)
		default:
			single = append(single, name)
		}
	}
	options := build.Options{Remote: files.remote}
	if c.puller != nil {
		options.Fetch = func(url string) ([]byte, error) { return c.puller.File(ctx, url, false) }
	}
	built, err := build.Build(ctx, files.files, dirs, options)
	if err != nil {
		return nil, fmt.Errorf("build the overlays: %w", err)
	}
	for _, name := range single {
		if charted, ok := build.Charted(files.files, name); ok && !built.Consumed[name] {
			built.Resources, built.Consumed[name] = append(built.Resources, charted), true
		}
	}
	return built, nil
}

// withoutBuilt leaves out the files that went into a build: what the cluster gets is its result.
func (c *command) withoutBuilt(sources []source, files *repository, built *build.Result) []source {
	return slices.DeleteFunc(sources, func(s source) bool {
		name, ok := inside(files.root, c.absolute(s.name))
		return ok && s.name != stdin && built.Consumed[name]
	})
}

// builtDocuments returns the resources that were built, and a document for each part that was not.
func builtDocuments(files *repository, built *build.Result) []document {
	out := make([]document, 0, len(built.Skipped)+len(built.Problems)+len(built.Resources))
	for _, s := range built.Skipped {
		fault := finding.Fault{Severity: finding.Warning, Code: codeNotBuilt, Message: s.Name + " is not checked: " + s.Reason}
		if s.Remote {
			fault.Message += "; use --pull"
		}
		out = append(out, document{file: files.display(s.File), unreadable: &located{position{files.display(s.File), s.Line, 1}, fault}})
	}
	for _, p := range built.Problems {
		fault := finding.Fault{Code: finding.ManifestInvalid, Message: p.Name + ": " + p.Message}
		if p.Passes {
			fault.Severity = finding.Warning
		}
		out = append(out, document{file: files.display(p.File), unreadable: &located{position{files.display(p.File), p.Line, 1}, fault}})
	}
	for i := range built.Resources {
		r := &built.Resources[i]
		out = append(out, document{Unstructured: unstructured.Unstructured{Object: r.Object}, built: r, repository: files, cluster: r.Cluster})
	}
	return out
}
