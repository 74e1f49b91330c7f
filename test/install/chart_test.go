package install_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"helm.sh/helm/v3/pkg/engine"
	"helm.sh/helm/v3/pkg/lint"
	"helm.sh/helm/v3/pkg/lint/support"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/install"
)

const root = "../.."

func TestHelmLintFindsNothing(t *testing.T) {
	for name, values := range install.Combinations(t, root) {
		for _, message := range lint.All(install.Folder(root), values, install.Namespace, true).Messages {
			if message.Severity > support.InfoSev {
				t.Errorf("%s: %v", name, message)
			}
		}
	}
}

func TestTwoRendersAreTheSameBytes(t *testing.T) {
	for name, values := range install.Combinations(t, root) {
		first, err := install.Render(t, root, values)
		if err != nil {
			t.Fatal(err)
		}
		second, err := install.Render(t, root, values)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(first, second); diff != "" {
			t.Errorf("%s (-first +second):\n%s", name, diff)
		}
	}
}

// What the operator asks of GitLab's charts and their values holds for its own chart.
func TestTheOperatorsOwnChecksFindNothing(t *testing.T) {
	c, checker := install.Own(t, root), schema.NewChecker()
	for name, written := range install.Combinations(t, root) {
		effective := values.Merge(values.Tree(values.FreeForm, "values", written))
		violations, err := checker.Check(t.Context(), c, effective)
		if err != nil {
			t.Fatal(err)
		}
		unknown, err := checker.Unknown(t.Context(), c, effective, violations)
		if err != nil {
			t.Fatal(err)
		}
		for _, fault := range append(violations, unknown...) {
			if !strings.Contains(fault.Field, "global") {
				t.Errorf("%s: %v", name, fault)
			}
		}
		result, err := render.Render(t.Context(), render.Request{
			Release: object.ReleaseKey{Kind: "Test", Namespace: install.Namespace, Name: "portcullis"},
			Chart:   c, Values: written, Capabilities: render.BuiltIn("v1.37.2"),
		})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		for _, u := range result.Objects {
			for _, p := range objectcheck.Check(t.Context(), u, objectcheck.Target{}) {
				t.Errorf("%s: %s: %s %s", name, object.RefOf(u), p.Path, p.Message())
			}
		}
		for _, warning := range result.Warnings {
			t.Errorf("%s: %+v", name, warning)
		}
	}
}

func TestTheSchemaKnowsEveryValueAndNoOther(t *testing.T) {
	var defaults map[string]any
	if err := yaml.Unmarshal([]byte(testfile.Text(t, install.Folder(root)+"/values.yaml")), &defaults); err != nil {
		t.Fatal(err)
	}
	if _, err := install.Render(t, root, defaults); err != nil {
		t.Errorf("the defaults are refused: %v", err)
	}
	for path, mistake := range map[string]string{
		"":               "gitlb: {enabled: true}",
		"gitlab":         "gitlab: {enable: true}",
		"manager":        "manager: {replicas: two}",
		"webhooks":       "webhooks: {replicas: 0}",
		"image.tag":      "image: {tag: 1.0}",
		"certManager":    "certManager: {issuerRef: {kind: Issuer}}",
		"monitoring":     "monitoring: {alerts: {enabled: true}}",
		"manager.args.0": "manager: {args: [concurrency=3]}",
	} {
		written, err := chartutil.ReadValues([]byte(mistake))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := install.Render(t, root, written); err == nil {
			t.Errorf("%q: %s is accepted", path, mistake)
		}
	}
}

func TestTheImageIsTheOneWithoutTheGitLabKindsUnlessTheyAreEnabled(t *testing.T) {
	for name, c := range map[string]struct {
		values string
		want   string
	}{
		"by default":                  {"{}", "ghcr.io/portcullis-operator/portcullis:0.0.0"},
		"with the GitLab kinds":       {"gitlab: {enabled: true}", "ghcr.io/portcullis-operator/portcullis-gitlab:0.0.0"},
		"of a mirror, with a tag":     {"{gitlab: {enabled: true}, image: {registry: localhost:5000, tag: '1.0'}}", "localhost:5000/portcullis-gitlab:1.0"},
		"with a name and no registry": {"image: {registry: '', name: portcullis, tag: latest}", "portcullis:latest"},
	} {
		written, err := chartutil.ReadValues([]byte(c.values))
		if err != nil {
			t.Fatal(err)
		}
		if got := slices.Sorted(maps.Keys(images(t, written))); !slices.Equal(got, []string{c.want}) {
			t.Errorf("%s: the images are %v, want %s", name, got, c.want)
		}
	}
}

// images are those of all Deployments.
func images(t *testing.T, values map[string]any) map[string]bool {
	t.Helper()
	out := map[string]bool{}
	for _, o := range install.Objects(t, root, values) {
		if o.GetKind() != "Deployment" {
			continue
		}
		var d appsv1.Deployment
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &d); err != nil {
			t.Fatal(err)
		}
		for _, container := range d.Spec.Template.Spec.Containers {
			out[container.Image] = true
		}
	}
	return out
}

// A definition that goes takes all resources of its kind along.
func TestDefinitionsAreKept(t *testing.T) {
	kept := 0
	for _, o := range install.Objects(t, root, map[string]any{"gitlab": map[string]any{"enabled": true}}) {
		if o.GetKind() != "CustomResourceDefinition" {
			continue
		}
		kept++
		if o.GetAnnotations()["helm.sh/resource-policy"] != "keep" {
			t.Errorf("%s goes when the chart is uninstalled", o.GetName())
		}
	}
	if kept != 5 {
		t.Errorf("there are %d definitions, want those of four kinds and of policies", kept)
	}
}

func TestTheWebhooksAreThoseOfTheEnabledKinds(t *testing.T) {
	const gitlab, harbor, policies = "apps.gitlab.com", "harbor.harbor-operator.io", "portcullis.dev"
	for written, want := range map[string][]string{
		"{}":                          nil,
		"{gitlab: {enabled: true}}":   {gitlab, policies, gitlab, policies},
		"{harbor: {enabled: true}}":   {harbor, harbor},
		"{releases: {enabled: true}}": {policies, policies, "argoproj.io", "helm.toolkit.fluxcd.io"},
		"{gitlab: {enabled: true}, harbor: {enabled: true}}": {gitlab, harbor, policies, gitlab, harbor, policies},
	} {
		values, err := chartutil.ReadValues([]byte(written))
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		served := false
		for _, o := range install.Objects(t, root, values) {
			served = served || o.GetKind() == "Deployment" && (o.GetName() == "portcullis-webhooks" || o.GetName() == "portcullis-releases")
			entries, _, err := unstructured.NestedSlice(o.Object, "webhooks")
			if err != nil {
				t.Fatal(err)
			}
			for _, entry := range entries {
				_, group, _ := strings.Cut(entry.(map[string]any)["name"].(string), ".")
				got = append(got, group)
			}
		}
		if diff := cmp.Diff(want, got); diff != "" || served != (want != nil) {
			t.Errorf("%s: served %v (-want +got):\n%s", written, served, diff)
		}
	}
}

// A role that is bound in the whole cluster would read the Secrets of namespaces that nobody asked the operator to look after.
func TestOnlyWatchedNamespacesAreReached(t *testing.T) {
	values, err := chartutil.ReadValues([]byte("{harbor: {enabled: true}, watchNamespaces: [team-a, team-b]}"))
	if err != nil {
		t.Fatal(err)
	}
	reached, everywhere := []string{}, map[string]bool{}
	roles := map[string]*unstructured.Unstructured{}
	for _, o := range install.Objects(t, root, values) {
		roles[o.GetKind()+" "+o.GetName()] = o
		if role, _, _ := unstructured.NestedString(o.Object, "roleRef", "name"); o.GetKind() == "RoleBinding" && role == "portcullis-harbor" {
			reached = append(reached, o.GetNamespace())
		}
	}
	for name := range roles {
		if kind, name, _ := strings.Cut(name, " "); kind == "ClusterRoleBinding" {
			rules, _, err := unstructured.NestedSlice(roles["ClusterRole "+name].Object, "rules")
			if err != nil {
				t.Fatal(err)
			}
			for _, rule := range rules {
				if rule.(map[string]any)["apiGroups"].([]any)[0] == "harbor.harbor-operator.io" {
					everywhere["the Harbor kinds"] = true // They are finalized after a deleted namespace has lost its RoleBinding.
					continue
				}
				for _, resource := range rule.(map[string]any)["resources"].([]any) {
					everywhere[resource.(string)] = true
				}
			}
		}
	}
	if diff := cmp.Diff([]string{"team-a", "team-b", install.Namespace}, reached); diff != "" {
		t.Errorf("namespaces (-want +got):\n%s", diff)
	}
	want := []string{"mutatingwebhookconfigurations", "namespaces", "the Harbor kinds", "validatingwebhookconfigurations"}
	if diff := cmp.Diff(want, slices.Sorted(maps.Keys(everywhere))); diff != "" {
		t.Errorf("in the whole cluster (-want +got):\n%s", diff)
	}
}

func TestTheHarborChartRefusesValuesThatItWouldIgnore(t *testing.T) {
	chart, err := loader.LoadDir(root + "/charts/harbor-operator")
	if err != nil {
		t.Fatal(err)
	}
	values, err := chartutil.ToRenderValues(chart, map[string]any{"image": map[string]any{"registry": "registry.example.com"}},
		chartutil.ReleaseOptions{Name: "harbor", Namespace: install.Namespace}, chartutil.DefaultCapabilities)
	if err == nil {
		_, err = engine.Render(chart, values)
	}
	if err == nil || !strings.Contains(err.Error(), "portcullis.image.registry") {
		t.Errorf("image.registry: got %v", err)
	}
}

func TestTheHarborChartIsTheSameWithoutTheGitLabKinds(t *testing.T) {
	chart, err := loader.LoadDir(root + "/charts/harbor-operator")
	if err != nil {
		t.Fatal(err)
	}
	if err := chartutil.ProcessDependencies(chart, nil); err != nil {
		t.Fatal(err)
	}
	values, err := chartutil.ToRenderValues(chart, nil, chartutil.ReleaseOptions{Name: "harbor", Namespace: install.Namespace}, chartutil.DefaultCapabilities)
	if err != nil {
		t.Fatal(err)
	}
	got, err := engine.Render(chart, values)
	if err != nil {
		t.Fatal(err)
	}
	want, err := install.Render(t, root, map[string]any{"harbor": map[string]any{"enabled": true}})
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range want {
		if diff := cmp.Diff(text, got["harbor-operator/charts/"+name]); diff != "" && !strings.HasSuffix(name, ".txt") {
			t.Errorf("%s (-portcullis +harbor-operator):\n%s", name, diff)
		}
	}
}
