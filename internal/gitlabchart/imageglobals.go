package gitlabchart

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Many charts take a pull Secret or a mirror from one global value. Some charts that GitLab bundles do so too, so
// those keys are not unknown, but GitLab's own pods ignore them. Webservice stands for these pods. The checks read the
// rendered webservice, so that they fall silent when a later chart passes a value on.

// checkGlobalPullSecrets warns if global.imagePullSecrets is set and GitLab's pods have no pull Secret.
func checkGlobalPullSecrets(r *review) []finding.Fault {
	const path = "global.imagePullSecrets"
	secrets, _ := r.Settings.Value(path).([]any)
	if len(secrets) == 0 || !r.isSetByUser(path) {
		return nil
	}

	isDecided := r.mayBeSetByUser("global.image.pullSecrets", "gitlab.webservice.image.pullSecrets")
	if isDecided || !slices.ContainsFunc(r.Rendered.Objects, isWebserviceWithoutPullSecret) {
		return nil
	}

	return []finding.Fault{r.warn(warning{
		code:    finding.SettingInvalid,
		id:      path,
		origin:  r.originOf(path),
		message: "GitLab's own pods ignore this value, so they do not get the pull Secret",
		remedy:  "set global.image.pullSecrets to [{name: SECRET}], or to [] if GitLab's images need no Secret",
	})}
}

func isWebserviceWithoutPullSecret(obj *unstructured.Unstructured) bool {
	pod := values.At(obj.Object, "spec", "template")
	isWebservice := values.StringAt(pod, "metadata", "labels", "app") == "webservice"
	return isWebservice && len(values.MapsAt(pod, "spec", "imagePullSecrets")) == 0
}

// checkGlobalRegistries warns if a global value names a registry from which GitLab's pods do not pull.
func checkGlobalRegistries(r *review) []finding.Fault {
	var faults []finding.Fault
	for _, path := range []string{"global.imageRegistry", "global.image.registry"} {
		registry, _ := r.Settings.Value(path).(string)
		if registry == "" || !r.isSetByUser(path) || !ignoresRegistry(r, registry) {
			continue
		}

		faults = append(faults, r.warn(warning{
			code:    finding.SettingInvalid,
			id:      path,
			origin:  r.originOf(path),
			message: "GitLab's main components ignore this value, so they still pull from the chart's default registry",
			remedy:  "set the repository of each image (docs/gitlab/configure.md#pull-images-from-a-mirror)",
		}))
	}
	return faults
}

// ignoresRegistry reports whether webservice pulls from another registry, which the user has not chosen.
func ignoresRegistry(r *review, registry string) bool {
	webservice := gitLabContainer{app: "webservice", name: "webservice"}
	image := webservice.imageIn(r.Rendered.Objects)
	if image == "" || strings.HasPrefix(image, registry) {
		return false
	}

	editionImages := "global.enterpriseImages"
	if r.Settings.Value("global.edition") == "ce" {
		editionImages = "global.communityImages"
	}
	return !r.mayBeSetByUser("gitlab.webservice.image.repository", editionImages+".webservice.repository")
}

// WithoutRepeatedImageGlobals drops the warning that only disabled subcharts read a global pull Secret or registry, if
// the same value has a warning that names GitLab's own keys. It modifies faults.
func WithoutRepeatedImageGlobals(faults []finding.Fault) []finding.Fault {
	hasAdvice := map[string]bool{}
	for _, fault := range faults {
		if fault.Code == finding.SettingInvalid && isAboutImageGlobal(fault) {
			hasAdvice[fault.Field] = true
		}
	}

	return slices.DeleteFunc(faults, func(fault finding.Fault) bool {
		return fault.Code == finding.UnknownValue && hasAdvice[fault.Field]
	})
}

func isAboutImageGlobal(fault finding.Fault) bool {
	path := cmp.Or(fault.Source.Path, fault.Field)
	return strings.HasSuffix(path, "global.imagePullSecrets") || strings.HasSuffix(path, "global.imageRegistry")
}

// mayBeSetByUser reports whether the user has set any of the chart values, or may have done so in an unknown source.
func (r *review) mayBeSetByUser(dottedPaths ...string) bool {
	return slices.ContainsFunc(dottedPaths, r.isSetByUser) || r.MayHaveUnknown(dottedPaths)
}
