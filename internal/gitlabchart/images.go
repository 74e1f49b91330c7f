package gitlabchart

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// releasedContainer is a container whose image is released with GitLab, under GitLab's version. Tag is the value for
// its tag.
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
		pod, found := references.PodOf(o)
		if found && pod.Labels["app"] == app {
			out = append(out, values.MapsAt(pod.Spec, "containers")...)
		}
	}
	return out
}

// findIn returns the container, or nil.
func (c releasedContainer) findIn(objects []*unstructured.Unstructured) map[string]any {
	for _, container := range containersOf(objects, c.app) {
		if values.StringAt(container, "name") == c.name {
			return container
		}
	}
	return nil
}

func (c releasedContainer) imageIn(objects []*unstructured.Unstructured) string {
	return values.StringAt(c.findIn(objects), "image")
}

// versionIn returns the version of the container's image. It is nil if no object has the container, or if its tag is no
// version.
func (c releasedContainer) versionIn(objects []*unstructured.Unstructured) *semver.Version {
	tagged, _, _ := strings.Cut(c.imageIn(objects), "@")
	_, tag, _ := strings.Cut(tagged[strings.LastIndex(tagged, "/")+1:], ":")
	return versioning.OfTag(tag)
}

// ServedGitLab returns the version of webservice's image among rendered objects. It is empty if the tag is no version.
func ServedGitLab(objects []*unstructured.Unstructured) string {
	served := releasedContainer{app: "webservice", name: "webservice"}.versionIn(objects)
	if served == nil {
		return ""
	}
	return served.String()
}

// imageFaults warns of each value that keeps the chart's patches from the rendered images.
func imageFaults(r *review) []finding.Fault {
	offered := versioning.OfTag(r.AppVersion)
	if offered == nil || r.VersionRefused {
		return nil
	}
	var out []finding.Fault
	for _, c := range releasedContainers() {
		f, found := imageFault(r, c, offered)
		if found && !slices.ContainsFunc(out, func(other finding.Fault) bool { return other.Field == f.Field }) {
			out = append(out, f)
		}
	}
	return out
}

func imageFault(r *review, c releasedContainer, offered *semver.Version) (finding.Fault, bool) {
	runs := c.versionIn(r.Rendered.Objects)
	if runs == nil && r.FollowsPatches {
		return unversionedImageFault(r, c)
	}
	if runs == nil || runs.GreaterThan(offered) {
		return finding.Fault{}, false
	}

	origin, pinned := r.chosen().At(valuesWithVersion(r, runs, c.tag, "global.gitlabVersion")...)
	missesNextPatch := r.FollowsPatches && pinned
	if runs.Equal(offered) && !missesNextPatch {
		return finding.Fault{}, false
	}

	origin.Field = cmp.Or(origin.Field, r.Fields.Images)
	return heldBackFault(r, c, runs, offered, origin), true
}

// unpinFix puts the upgrades before the removal of a version, which could otherwise skip a minor.
func unpinFix(condition, removal string) finding.Fix {
	return finding.Fix{Steps: []finding.Step{
		{Do: condition + ", first back up and raise it one minor at a time"},
		{Do: removal},
	}}
}

// unversionedImageFault warns of a written tag that is no version, such as a branch or a digest. Its age is unknown,
// but no chart moves it.
func unversionedImageFault(r *review, c releasedContainer) (finding.Fault, bool) {
	image := c.imageIn(r.Rendered.Objects)
	for _, path := range []string{c.tag, "global.gitlabVersion"} {
		origin, written := r.chosen().At(path)
		tag, _ := r.Settings.Written(path)
		if written && strings.Contains(image, fmt.Sprint(tag)) {
			return r.warn(finding.ImagesHeldBack, c.tag, origin,
					"fixes the tag of an image, so the patches that spec.version follows will not reach it", "").
					WithFix(unpinFix("if it runs an older minor", "remove the tag, so that the images follow the chart")),
				true
		}
	}
	return finding.Fault{}, false
}

// valuesWithVersion returns those of some values that name a version. Not every component follows global.gitlabVersion.
func valuesWithVersion(r *review, runs *semver.Version, paths ...string) []string {
	return slices.DeleteFunc(paths, func(path string) bool {
		value, _ := r.Settings.Written(path)
		named := versioning.OfTag(fmt.Sprint(value))
		return named == nil || !named.Equal(runs)
	})
}

func heldBackFault(r *review, c releasedContainer, runs, offered *semver.Version, origin values.Origin) finding.Fault {
	message := fmt.Sprintf("keeps %s at GitLab %s, so it lacks the security patches of the chart's %s",
		c.name, runs, offered)
	switch {
	case !r.showsNames() || origin.Sensitive:
		message = "fixes the version of an image, so the chart's security patches do not reach it"
	case runs.Equal(offered):
		message = fmt.Sprintf("keeps %s at GitLab %s, so the patches that spec.version follows will not reach it",
			c.name, runs)
	}

	const removal = "remove the version from the values, so that the images follow the chart"

	f := r.warn(finding.ImagesHeldBack, c.tag, origin, message, "")
	if versioning.SameMinor(runs, offered) {
		return f.Advise(removal)
	}

	return f.WithFix(unpinFix("if that version has run", removal))
}
