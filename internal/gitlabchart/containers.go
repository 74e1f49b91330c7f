package gitlabchart

import (
	"github.com/Masterminds/semver/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// ServedGitLab returns the GitLab version that serves web requests, read from the rendered image of webservice.
// It returns "" if there is no such image, or if its tag is not a version.
func ServedGitLab(objects []*unstructured.Unstructured) string {
	webservice := gitLabContainer{app: "webservice", name: "webservice"}
	version := webservice.versionIn(objects)
	if version == nil {
		return ""
	}
	return version.String()
}

// gitLabContainer identifies a container of the chart whose image is tagged with the GitLab version. It is used to
// find out from the rendered objects which version a component really runs.
type gitLabContainer struct {
	// app is the "app" label of the container's pods.
	app string
	// name is the name of the container.
	name string
	// tagPath is the chart value that overrides the image tag.
	tagPath string
}

// gitLabContainers lists the containers whose images are released together with GitLab. GitLab Shell and the registry
// are left out, because they have their own version numbers.
func gitLabContainers() []gitLabContainer {
	return []gitLabContainer{
		{app: "webservice", name: "webservice", tagPath: "gitlab.webservice.image.tag"},
		{app: "webservice", name: "gitlab-workhorse", tagPath: "gitlab.webservice.workhorse.tag"},
		{app: "sidekiq", name: "sidekiq", tagPath: "gitlab.sidekiq.image.tag"},
		{app: "gitaly", name: "gitaly", tagPath: "gitlab.gitaly.image.tag"},
		{app: "praefect", name: "praefect", tagPath: "gitlab.praefect.image.tag"},
		{app: "kas", name: "kas", tagPath: "gitlab.kas.image.tag"},
		{app: "gitlab-pages", name: "gitlab-pages", tagPath: "gitlab.gitlab-pages.image.tag"},
		{app: "toolbox", name: "toolbox", tagPath: "gitlab.toolbox.image.tag"},
		{app: "migrations", name: "migrations", tagPath: "gitlab.migrations.image.tag"},
	}
}

// versionIn returns the version in the container's image tag. It returns nil if no object has the container, or if
// the tag is not a version.
func (c gitLabContainer) versionIn(objects []*unstructured.Unstructured) *semver.Version {
	return versioning.OfImage(c.imageIn(objects))
}

// imageIn returns the container's image, or "" if no object has the container.
func (c gitLabContainer) imageIn(objects []*unstructured.Unstructured) string {
	return values.StringAt(c.findIn(objects), "image")
}

// findIn returns the container's spec from the first workload that has it, or nil.
func (c gitLabContainer) findIn(objects []*unstructured.Unstructured) map[string]any {
	for _, container := range containersOf(objects, c.app) {
		if values.StringAt(container, "name") == c.name {
			return container
		}
	}
	return nil
}

// containersOf returns the containers of all workloads whose pods have the given "app" label.
func containersOf(objects []*unstructured.Unstructured, app string) []map[string]any {
	var containers []map[string]any
	for _, obj := range objects {
		pod, isWorkload := references.PodOf(obj)
		if isWorkload && pod.Labels["app"] == app {
			containers = append(containers, values.MapsAt(pod.Spec, "containers")...)
		}
	}
	return containers
}
