package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The finding stands at the edit that breaks the reference, and names the objects that still use it.
func TestAChangeThatBreaksAReferenceToAServiceGetsAWarning(t *testing.T) {
	service := func(name, port string) string {
		return Object{
			Kind:      "Service",
			Name:      name,
			Namespace: "web",
			Body:      "spec:\n  ports:\n    - port: " + port,
		}.YAML()
	}
	ingressToFront80 := func(name string) string {
		return Object{
			APIVersion: "networking.k8s.io/v1",
			Kind:       "Ingress",
			Name:       name,
			Namespace:  "web",
			Body:       "spec: {defaultBackend: {service: {name: front, port: {number: 80}}}}",
		}.YAML()
	}

	RunCases(t, []Case{
		{
			Name: "warns of a value that renames the Service of two Ingresses",
			Files: FluxRelease{
				Template: service("'{{ .Values.name }}'", "80") +
					ConfigMap{Name: "c", Namespace: "web", Data: "a: '{{ .Values.other }}'"}.YAML(),
				Spec:          "values:\n    other: " + Changed("1", "2") + "\n    name: " + Changed("front", "gate"),
				WithNamespace: true,
			}.Files().With(Files{"apps/ingress.yaml": ingressToFront80("a") + ingressToFront80("b")}),
			WantFindings: []string{"warning ReferenceMissing"},
			WantMatch:    `apps/web.yaml:9:.*Ingress web/a \(new/apps/ingress.yaml:5\).*also breaks Ingress web/b`,
		},
		{
			Name: "warns of a chart version that renames the Service",
			Files: FluxRelease{
				Template:      service(Changed("front", "gate"), "80"),
				WithNamespace: true,
			}.Files().With(Files{
				"charts/web/Chart.yaml": "apiVersion: v2\nname: web\nversion: " + Changed("1.0.0", "1.0.1") + "\n",
			}).With(Files{"apps/ingress.yaml": ingressToFront80("a")}),
			WantFindings: []string{"warning ReferenceMissing"},
			WantOutput:   "templates/all.yaml:4:", // The line of the Service's name.
		},
		{
			Name: "warns of a changed port",
			Files: TwoKustomizations{
				ManifestsA: service("front", Changed("80", "8080")),
				ManifestsB: ingressToFront80("a"),
			}.Files(),
			WantFindings: []string{"warning ReferenceMissing"},
			WantMatch:    "a/all.yaml:12:.*port 80",
		},
		{
			Name: "accepts a port changed in the Ingress too",
			Files: TwoKustomizations{
				ManifestsA: service("front", Changed("80", "8080")),
				ManifestsB: strings.Replace(ingressToFront80("a"), "80", Changed("80", "8080"), 1),
			}.Files(),
		},
		{
			Name: "warns of removed pods that a Service selects",
			Files: TwoKustomizations{
				ManifestsA: Removed(PodOwner{Kind: "Deployment", Name: "server", Namespace: "web"}.YAML()),
				ManifestsB: Object{
					Kind:      "Service",
					Name:      "front",
					Namespace: "web",
					Body:      "spec: {selector: {app: a}, ports: [{port: 80}]}",
				}.YAML(),
			}.Files(),
			WantFindings: []string{"warning SelectorUnmatched"},
			WantMatch:    "a/all.yaml.*Service web/front",
		},
	})
}
