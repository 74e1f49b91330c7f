package install_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	helmchart "helm.sh/helm/v3/pkg/chart"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/portcullis-operator/portcullis/internal/testing/manual"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// docs/gitlab/from-helm.md moves each component that GitLab's chart bundles into a Helm release of its own.
// Its commands must delete each bundled object, unless the new release can take that object over in place.
func TestSeparateReleasesTakeOverWhatPublishedChartsBundle(t *testing.T) {
	tests := []struct {
		subchart    string // The component's name in GitLab's chart.
		chart       string // The name that it is published under.
		valuesFile  string // In examples/bundled.
		scriptStart string // Selects the shell block of the page.
	}{
		{
			subchart:    "gitlab-runner",
			chart:       "gitlab-runner",
			valuesFile:  "runner.yaml",
			scriptStart: "helm install gitlab-runner",
		},
		{
			subchart:    "nginx-ingress",
			chart:       "ingress-nginx",
			valuesFile:  "nginx.yaml",
			scriptStart: "kubectl -n gitlab delete deployment/gitlab-nginx",
		},
		{
			subchart:    "envoy-gateway",
			chart:       "gateway-helm",
			valuesFile:  "envoy-gateway.yaml",
			scriptStart: "kubectl -n gitlab delete deployment/envoy",
		},
		{
			subchart:    "certmanager",
			chart:       "cert-manager",
			valuesFile:  "cert-manager.yaml",
			scriptStart: "kubectl -n gitlab delete deployment/gitlab-certmanager",
		},
	}
	for _, version := range []string{"9.11.4", "10.3.0"} {
		bySubchart := renderGitLab(t, version)

		for _, tt := range tests {
			t.Run(version+" "+tt.subchart, func(t *testing.T) {
				script := readMoveScript(t, tt.scriptStart)
				chart := separateChart(t, version, tt.chart)

				separate := renderRelease(t, chart, script.releaseName, exampleValues(t, tt.valuesFile, version))

				checkOtherSubchartsUntouched(t, bySubchart, tt.subchart, separate)
				checkDeletedOrTakenOver(t, bySubchart[tt.subchart], separate, script)
				checkControllerSettingsKept(t, bySubchart[tt.subchart], separate)
			})
		}
	}
}

// checkOtherSubchartsUntouched requires that the new release has no object of a subchart that stays.
func checkOtherSubchartsUntouched(t *testing.T, all map[string]objectsByName, moved string, separate objectsByName) {
	t.Helper()
	for subchart, objects := range all {
		for name := range objects {
			if subchart != moved && separate[name] != nil {
				t.Errorf("the new release takes over %s, which belongs to the subchart %q", name, subchart)
			}
		}
	}
}

// checkDeletedOrTakenOver requires that each bundled object is either deleted or can be updated to its successor.
func checkDeletedOrTakenOver(t *testing.T, bundled, separate objectsByName, script moveScript) {
	t.Helper()
	if len(bundled) < 4 {
		t.Fatalf("%d objects are bundled, want at least 4", len(bundled))
	}

	for name, original := range bundled {
		if slices.Contains(script.wordsBeforeInstall, name) {
			continue // It is gone when Helm runs.
		}

		successor := separate[name]
		deletedAfterwards := slices.Contains(script.wordsAfterInstall, name)
		switch {
		case successor == nil:
			if !deletedAfterwards {
				t.Errorf("%s is left behind, want it deleted or taken over", name)
			}
		case deletedAfterwards:
			t.Errorf("%s is deleted after the new release has taken it over", name)
		case original.GetKind() == "Service":
			checkServiceKeepsServing(t, original, successor, separate)
		case original.GetKind() != "PodDisruptionBudget": // Its selector may change.
			checkImmutableFieldsKept(t, name, original, successor)
		}
	}
}

// checkImmutableFieldsKept compares the fields whose change the API server would refuse.
func checkImmutableFieldsKept(t *testing.T, name string, original, successor *unstructured.Unstructured) {
	t.Helper()
	for _, field := range [][]string{{"spec", "selector"}, {"spec", "controller"}, {"roleRef"}} {
		want, _, _ := unstructured.NestedFieldNoCopy(original.Object, field...)
		got, _, _ := unstructured.NestedFieldNoCopy(successor.Object, field...)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: the immutable field %v changes (-bundled +separate):\n%s", name, field, diff)
		}
	}
}

// checkServiceKeepsServing requires that a Service keeps its type and ports, and selects a pod of the new release.
func checkServiceKeepsServing(t *testing.T, original, successor *unstructured.Unstructured, separate objectsByName) {
	t.Helper()
	before, after := convert[corev1.Service](t, original), convert[corev1.Service](t, successor)
	if got, want := typedPorts(after), typedPorts(before); !slices.Equal(got, want) {
		t.Errorf("Service %s has the ports %q, want %q", before.Name, got, want)
	}

	// Helm removes no key from the selector of a Service that it takes over.
	selector := labels.Merge(before.Spec.Selector, after.Spec.Selector)
	for _, object := range separate {
		podLabels, _, _ := unstructured.NestedStringMap(object.Object, "spec", "template", "metadata", "labels")
		if labels.SelectorFromSet(selector).Matches(labels.Set(podLabels)) {
			return
		}
	}
	t.Errorf("Service %s selects no pod with %v", before.Name, selector)
}

// typedPorts returns the sorted ports of a Service with its type, such as "LoadBalancer 443".
func typedPorts(service corev1.Service) []string {
	ports := make([]string, 0, len(service.Spec.Ports))
	for _, port := range service.Spec.Ports {
		ports = append(ports, fmt.Sprintf("%s %d", service.Spec.Type, port.Port))
	}
	slices.Sort(ports)
	return ports
}

// checkControllerSettingsKept requires that NGINX and Envoy Gateway keep each setting of their ConfigMaps.
func checkControllerSettingsKept(t *testing.T, bundled, separate objectsByName) {
	t.Helper()
	for _, name := range []string{"configmap/gitlab-nginx-ingress-controller", "configmap/envoy-gateway-config"} {
		if bundled[name] == nil {
			continue
		}

		before := convert[corev1.ConfigMap](t, bundled[name]).Data
		after := convert[corev1.ConfigMap](t, separate[name]).Data
		delete(before, "add-headers") // It names a ConfigMap of the release.
		for key, want := range before {
			if got := after[key]; got != want {
				t.Errorf("%s: %s = %q, want %q", name, key, got, want)
			}
		}
	}
}

// moveScript is a shell block of the page: one helm install, with kubectl delete commands around it.
type moveScript struct {
	releaseName        string
	wordsBeforeInstall []string
	wordsAfterInstall  []string
}

// readMoveScript reads the shell block that begins with a text.
func readMoveScript(t *testing.T, start string) moveScript {
	t.Helper()
	before, after, _ := strings.Cut(manual.Script(t, root+"/docs/gitlab/from-helm.md", start), "helm install ")
	return moveScript{
		releaseName:        strings.Fields(after)[0],
		wordsBeforeInstall: strings.Fields(before),
		wordsAfterInstall:  strings.Fields(after),
	}
}

// exampleValues reads a file of examples/bundled, without the lines that are marked for another major version.
func exampleValues(t *testing.T, file, version string) string {
	t.Helper()
	major, _, _ := strings.Cut(version, ".")
	values := strings.ReplaceAll(testfile.Text(t, root+"/examples/bundled/"+file), "# only with chart "+major, "")
	return regexp.MustCompile(`.*# only with chart.*`).ReplaceAllString(values, "")
}

// separateChart returns a component's own chart. GitLab bundles all of them unchanged, except for NGINX.
func separateChart(t *testing.T, version, name string) *helmchart.Chart {
	t.Helper()
	if name == "ingress-nginx" {
		if os.Getenv("INGRESS_NGINX_CHART") == "" {
			t.Skip("INGRESS_NGINX_CHART is not set: it names the chart ingress-nginx")
		}
		return loadChart(t, os.Getenv("INGRESS_NGINX_CHART"))
	}

	all := publishedChart(t, version).Dependencies()
	bundled := all[slices.IndexFunc(all, func(c *helmchart.Chart) bool { return c.Name() == name })]
	own := &helmchart.Chart{
		Metadata:  bundled.Metadata,
		Templates: bundled.Templates,
		Values:    bundled.Values,
		Schema:    bundled.Schema,
		Files:     bundled.Files,
	}
	own.SetDependencies(bundled.Dependencies()...)
	return own
}
