package gitlabchart

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// checkBundledNGINXClass warns if the bundled NGINX renders an IngressClass with the name of another controller's.
// That NGINX is on by default in chart 9, and takes whichever class global.ingress.class names.
func checkBundledNGINXClass(r *review) []finding.Fault {
	const (
		classPath   = "global.ingress.class"
		nginxSwitch = "nginx-ingress.enabled"
	)

	class, _ := r.Settings.Value(classPath).(string)
	isTakenByNGINX := func(obj *unstructured.Unstructured) bool {
		return obj.GetKind() == "IngressClass" && obj.GetName() == class &&
			values.StringAt(obj.Object, "spec", "controller") == "k8s.io/ingress-nginx"
	}
	if !namesOtherController(class) || !slices.ContainsFunc(r.Rendered.Objects, isTakenByNGINX) {
		return nil
	}
	if r.isSetByUser(nginxSwitch) || r.hasUnknownSwitch([]string{classPath, nginxSwitch}) {
		return nil
	}

	return []finding.Fault{r.warn(warning{
		code:    finding.SettingInvalid,
		id:      "class of the bundled NGINX",
		origin:  r.originOf(classPath),
		message: "names another controller's class, but the bundled NGINX is on and creates that class for itself",
		fixes: []finding.Fix{
			{When: "to use the other controller", Do: turnOffAdvice(r, nginxSwitch)},
			{When: "to use the bundled NGINX", Do: "remove this key"},
		},
	})}
}

// namesOtherController reports whether the name of an IngressClass has a word for a controller other than NGINX, as
// "traefik-internal" does. A name such as "public" or "gitlab-azure" does not count, since it suits the bundled NGINX.
func namesOtherController(class string) bool {
	controllers := []string{
		"alb", "apisix", "azure", "caddy", "cilium", "cloudflare", "contour", "gce",
		"haproxy", "istio", "kong", "openshift", "pomerium", "tailscale", "traefik",
	}

	words := strings.FieldsFunc(class, func(char rune) bool { return char == '-' || char == '.' })
	isController := func(word string) bool { return slices.Contains(controllers, word) }
	suitsBundledNGINX := strings.Contains(class, "nginx") || strings.Contains(class, "gitlab")
	return slices.ContainsFunc(words, isController) && !suitsBundledNGINX
}
