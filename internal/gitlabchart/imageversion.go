package gitlabchart

import (
	"fmt"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// firstMajorWithChart is the first major version of GitLab that had this chart. A lower number in an image tag is
// taken for the version of a custom image.
const firstMajorWithChart = 11

// MigrationsVersion returns the GitLab version whose database migrations the revision runs, or nil if the image tag
// is not a version. It also reports whether the values pin that version, instead of leaving it to the chart.
func (r Revision) MigrationsVersion() (version *semver.Version, pinned bool) {
	image := resolveImage(&review{Revision: r}, "migrations", r.Step)
	return image.version, image.pinned
}

// componentImage is the GitLab version that a component runs, together with the value that selects it. It can differ
// from the chart's appVersion, because values such as global.gitlabVersion override the image tag.
type componentImage struct {
	// version is nil if the tag is not a GitLab version, such as "master".
	version *semver.Version
	// origin is the value that sets the tag or, without one, the field that selects the chart version.
	origin values.Origin
	// pinned is true if a value sets the tag, and is not a placeholder such as ${VERSION}.
	pinned bool
	// hidden is true if the readers of a finding may have no access to that value.
	hidden bool
}

// resolveImage returns the image that a component, such as "sidekiq", runs with the chart of an upgrade step.
// As in the chart, the component's tag overrides global.gitlabVersion, which overrides the appVersion.
func resolveImage(r *review, component string, step Step) componentImage {
	image := componentImage{
		version: versioning.OfTag(step.AppVersion),
		origin:  values.Origin{Field: r.Fields.Version},
	}
	for _, path := range []string{"global.gitlabVersion", imageTagPath(component)} {
		if tag, _ := r.Settings.Written(path); tag != nil && tag != "" {
			image = imageFromValue(r, fmt.Sprint(tag), r.originOf(path))
		}
	}

	// The rendered image has the last word, because a post-renderer can change it.
	container := gitLabContainer{app: component, name: component}
	if r.Rendered != nil && container.findIn(r.Rendered.Objects) != nil {
		image.version = container.versionIn(r.Rendered.Objects)
	}

	hasCustomNumbering := image.pinned && image.version != nil && image.version.Major() < firstMajorWithChart
	if hasCustomNumbering {
		image.version = nil
	}
	return image
}

// imageFromValue returns the image whose tag is set by the value at origin.
func imageFromValue(r *review, tag string, origin values.Origin) componentImage {
	// A caller of the webhook may be unable to read even a ConfigMap in valuesFrom.
	hiddenFromCaller := r.Audience == AnyCaller && origin.In.Reference != ""

	return componentImage{
		version: versioning.OfTag(tag),
		origin:  origin,
		pinned:  !r.isPlaceholder(tag),
		hidden:  origin.Sensitive || hiddenFromCaller,
	}
}

func imageTagPath(component string) string {
	return "gitlab." + component + ".image.tag"
}

// String returns the version for a message, unless it is hidden. The version must not be nil.
func (i componentImage) String() string {
	if i.hidden {
		return "the version of this value"
	}
	return i.version.String()
}

// differsFrom reports whether both versions are known and are not equal.
func (i componentImage) differsFrom(other componentImage) bool {
	return i.version != nil && other.version != nil && !i.version.Equal(other.version)
}

// report points a finding to the value that selects the image. The digest makes the finding count as new when the
// GitLab version or the chart version changes.
func (i componentImage) report(step Step, fault finding.Fault) finding.Fault {
	fault.Value = finding.Digest(fmt.Sprint(i.version, step.Version))
	return fault.At(i.origin)
}
