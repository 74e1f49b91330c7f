package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	kuberefs "github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// releasedContainer is a container whose image is released with GitLab, under GitLab's version. Tag is the value for its tag.
type releasedContainer struct{ app, name, tag string }

// releasedContainers leaves out GitLab Shell and the registry, which have versions of their own.
func releasedContainers() []releasedContainer {
	return []releasedContainer{
		{"webservice", "webservice", "gitlab.webservice.image.tag"},
		{"webservice", "gitlab-workhorse", "gitlab.webservice.workhorse.tag"},
		{"sidekiq", "sidekiq", "gitlab.sidekiq.image.tag"},
		{"gitaly", "gitaly", "gitlab.gitaly.image.tag"},
		{"praefect", "praefect", "gitlab.praefect.image.tag"},
		{"kas", "kas", "gitlab.kas.image.tag"},
		{"gitlab-pages", "gitlab-pages", "gitlab.gitlab-pages.image.tag"},
		{"toolbox", "toolbox", "gitlab.toolbox.image.tag"},
		{"migrations", "migrations", "gitlab.migrations.image.tag"},
	}
}

// containersOf returns the containers of the pods of a component.
func containersOf(objects []*unstructured.Unstructured, app string) []map[string]any {
	var out []map[string]any
	for _, o := range objects {
		pod, found := kuberefs.PodOf(o)
		if found && pod.Labels["app"] == app {
			out = append(out, values.MapsAt(pod.Spec, "containers")...)
		}
	}
	return out
}

// imageIn returns the container's image. It is empty if no object has the container.
func (c releasedContainer) imageIn(objects []*unstructured.Unstructured) string {
	for _, container := range containersOf(objects, c.app) {
		if values.StringAt(container, "name") == c.name {
			return values.StringAt(container, "image")
		}
	}
	return ""
}

// versionIn returns the version of the container's image. It is nil if no object has the container, or if its tag is no version.
func (c releasedContainer) versionIn(objects []*unstructured.Unstructured) *semver.Version {
	tagged, _, _ := strings.Cut(c.imageIn(objects), "@")
	_, tag, _ := strings.Cut(tagged[strings.LastIndex(tagged, "/")+1:], ":")
	return version.OfTag(tag)
}

// ServedGitLab returns the version of webservice's image among rendered objects. It is empty if the tag is no version.
func ServedGitLab(objects []*unstructured.Unstructured) string {
	served := releasedContainer{app: "webservice", name: "webservice"}.versionIn(objects)
	if served == nil {
		return ""
	}
	return served.String()
}

// ImageFaults warns of each value that keeps the chart's patches from the rendered images of a GitLabCore.
func (p *Plan) ImageFaults() []finding.Fault {
	if p.Release.Kind != ReleaseKindGitLabCore || p.Rendered == nil {
		return nil
	}
	offered := version.OfTag(p.Chart.AppVersion)
	if offered == nil {
		return nil
	}
	chosen := settings.New(p.Effective, nil).Choices()
	var out []finding.Fault
	for _, c := range releasedContainers() {
		f, found := p.imageFault(c, offered, chosen)
		if found && !slices.ContainsFunc(out, func(other finding.Fault) bool { return other.Field == f.Field }) {
			out = append(out, f)
		}
	}
	return out
}

func (p *Plan) imageFault(c releasedContainer, offered *semver.Version, chosen settings.Choices) (finding.Fault, bool) {
	follows := p.Resource.version().Type != v2alpha1.VersionStatic
	runs := c.versionIn(p.Rendered.Objects)
	if runs == nil && follows {
		return p.unversionedImageFault(c, chosen)
	}
	if runs == nil || runs.GreaterThan(offered) {
		return finding.Fault{}, false
	}
	origin, pinned := chosen.At(p.selecting(runs, c.tag, "global.gitlabVersion")...)
	missesNextPatch := follows && pinned
	if runs.Equal(offered) && !missesNextPatch {
		return finding.Fault{}, false
	}
	origin.Field = cmp.Or(origin.Field, "spec.chart")
	return p.heldBack(c, runs, offered, origin), true
}

// unversionedImageFault warns of a written tag that is no version, such as a branch or a digest. Its age is unknown, but no chart moves it.
func (p *Plan) unversionedImageFault(c releasedContainer, chosen settings.Choices) (finding.Fault, bool) {
	image := c.imageIn(p.Rendered.Objects)
	for _, path := range []string{c.tag, "global.gitlabVersion"} {
		origin, written := chosen.At(path)
		tag, _ := p.Effective.Lookup(strings.Split(path, "."))
		if written && strings.Contains(image, fmt.Sprint(tag)) {
			return p.gap(finding.ImagesHeldBack, c.tag, origin, "fixes the tag of an image, so the patches that spec.version follows will not reach it",
				"remove the tag, so that the images follow the chart; if it runs an older minor, first back up and raise it one minor at a time"), true
		}
	}
	return finding.Fault{}, false
}

// selecting returns those of some values that name a version. Not every component follows global.gitlabVersion.
func (p *Plan) selecting(runs *semver.Version, paths ...string) []string {
	return slices.DeleteFunc(paths, func(path string) bool {
		value, _ := p.Effective.Lookup(strings.Split(path, "."))
		named := version.OfTag(fmt.Sprint(value))
		return named == nil || !named.Equal(runs)
	})
}

func (p *Plan) heldBack(c releasedContainer, runs, offered *semver.Version, origin values.Origin) finding.Fault {
	message := fmt.Sprintf("keeps %s at GitLab %s, so it lacks the security patches of the chart's %s", c.name, runs, offered)
	switch {
	case !p.showsNames() || origin.Sensitive:
		message = "fixes the version of an image, so the chart's security patches do not reach it"
	case runs.Equal(offered):
		message = fmt.Sprintf("keeps %s at GitLab %s, so the patches that spec.version follows will not reach it", c.name, runs)
	}
	remedy := "remove the version from the values, so that the images follow the chart"
	if !version.SameMinor(runs, offered) {
		remedy += "; if that version has run, first back up and raise it one minor at a time"
	}
	return p.gap(finding.ImagesHeldBack, c.tag, origin, message, remedy)
}
