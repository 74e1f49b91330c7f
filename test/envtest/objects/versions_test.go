package objects_test

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

var everyField = flag.Bool("every-field", false, "also try other values in each field of testdata/versions.yaml")

// startPlain returns a server without the admission plugins that refuse an object for what the cluster lacks, and its version.
func startPlain(t *testing.T) (*world.Server, string) {
	t.Helper()
	server := world.StartWith(t, map[string]string{"disable-admission-plugins": "NamespaceLifecycle,ServiceAccount,Priority,RuntimeClass"}, world.Routing(t))
	server.Config.WarningHandler = rest.NoWarnings{}
	info := must(discovery.NewDiscoveryClientForConfigOrDie(server.Config).ServerVersion())
	return server, "v1." + cmp.Or(info.EmulationMinor, info.Minor) + ".0"
}

// TestAgreementWithTheServersVersion holds for whichever version KUBEBUILDER_ASSETS has.
func TestAgreementWithTheServersVersion(t *testing.T) {
	server, version := startPlain(t)
	t.Run("APIs", func(t *testing.T) {
		served := map[string]bool{}
		_, lists, err := discovery.NewDiscoveryClientForConfigOrDie(server.Config).ServerGroupsAndResources()
		if err != nil {
			t.Fatal(err)
		}
		custom := map[string]bool{}
		for _, crd := range world.Routing(t) {
			custom[crd.Spec.Group] = true
		}
		for _, list := range lists {
			for _, resource := range list.APIResources {
				if resource.Name != "bindings" && !strings.Contains(resource.Name, "/") && !custom[path.Dir(list.GroupVersion)] {
					served[list.GroupVersion], served[list.GroupVersion+"/"+resource.Kind] = true, true
				}
			}
		}
		for _, api := range render.BuiltIn(version).APIVersions {
			if !served[api] {
				t.Errorf("%s does not serve %s", version, api)
			}
			delete(served, api)
		}
		if len(served) > 0 {
			t.Errorf("%s also serves %v", version, slices.Sorted(maps.Keys(served)))
		}
	})
	t.Run("objects", func(t *testing.T) { compareObjects(t, server.Connect(t, server.Config), version) })
	t.Run("updates", func(t *testing.T) { compareUpdates(t, server.Connect(t, server.Config), version) })
}

func compareUpdates(t *testing.T, server client.Client, version string) {
	t.Helper()
	const pod = `{metadata: {labels: {a: b}}, spec: {restartPolicy: %s, containers: [{name: a, image: a, resources: {limits: {cpu: %s}}}]}}`
	for _, text := range []string{
		`{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: a, namespace: default}, spec: {revisionHistoryLimit: NUMBER, selector: {matchLabels: {a: b}}, template: ` +
			fmt.Sprintf(pod, "Always", "1") + `}}`,
		`{apiVersion: batch/v1, kind: Job, metadata: {name: a, namespace: default}, spec: {suspend: true, template: ` + fmt.Sprintf(pod, "Never", "NUMBER") + `}}`,
	} {
		before, after := parse(strings.Replace(text, "NUMBER", "1", 1)), parse(strings.Replace(text, "NUMBER", "2", 1))
		if err := server.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(before.DeepCopy()), client.FieldOwner("test")); err != nil {
			t.Fatal(err)
		}
		answer := server.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(after.DeepCopy()), client.FieldOwner("test"))
		refusals := slices.Concat(hazard.UpdateRefusals(t.Context(), before, after, true), hazard.OlderRefusals(before, after, version))
		if (answer != nil) != (len(refusals) > 0) {
			t.Errorf("%s: the server says %v, and we %v", before.GetKind(), answer, refusals)
		}
	}
}

func parse(text string) *unstructured.Unstructured {
	u := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(strings.ReplaceAll(text, "\t", " ")), u); err != nil {
		panic(err)
	}
	return u
}

func compareObjects(t *testing.T, server client.Client, version string) {
	t.Helper()
	target := objectcheck.Target{KubeVersion: version, Literal: true}
	var count struct{ objects, refused, onlyWarned, missed, falselyRefused int }
	for _, sample := range versionSamples() {
		count.objects++
		problems := slices.Concat(objectcheck.CheckAPIServed(sample.Unstructured, target), objectcheck.Check(t.Context(), sample.Unstructured, target))
		refused := slices.ContainsFunc(problems, func(p objectcheck.Problem) bool { return p.Severity == finding.Error })
		sent := sample.DeepCopy()
		sent.SetNamespace("default")
		answer := server.Apply(t.Context(), client.ApplyConfigurationFromUnstructured(sent), client.DryRunAll, client.FieldOwner("test"))
		if answer != nil {
			count.refused++
		}
		switch {
		case answer == nil && refused:
			count.falselyRefused++
			t.Errorf("false refusal of %s: %s: %s", sample.name, problems[0].Path, problems[0].Message())
		case answer != nil && len(problems) == 0:
			count.missed++
			t.Errorf("missed %s: %v", sample.name, answer)
		case answer != nil && !refused:
			count.onlyWarned++
			t.Logf("only a warning for %s: %v", sample.name, answer)
		}
	}
	t.Logf("%s: %+v", version, count)
}

type versionSample struct {
	name string
	*unstructured.Unstructured
}

func versionSamples() []versionSample {
	var written struct{ Pods, Containers, Objects []map[string]any }
	if err := yaml.Unmarshal(must(os.ReadFile("testdata/versions.yaml")), &written); err != nil {
		panic(err)
	}
	var out []versionSample
	add := func(list string, items []map[string]any, complete func(map[string]any) map[string]any) {
		for i, item := range items {
			for change, variant := range variants(item) {
				u := &unstructured.Unstructured{}
				if err := u.UnmarshalJSON(must(yaml.YAMLToJSON(must(yaml.Marshal(complete(variant)))))); err != nil {
					panic(err)
				}
				out = append(out, versionSample{fmt.Sprintf("%s[%d] %s", list, i, change), u})
			}
		}
	}
	add("pods", written.Pods, func(pod map[string]any) map[string]any { return deploymentWith(pod, nil) })
	add("containers", written.Containers, func(container map[string]any) map[string]any { return deploymentWith(nil, container) })
	add("objects", written.Objects, func(object map[string]any) map[string]any { return object })
	slices.SortFunc(out, func(a, b versionSample) int { return cmp.Compare(a.name, b.name) })
	return out
}

func deploymentWith(ofPod, ofContainer map[string]any) map[string]any {
	container := map[string]any{"name": "web", "image": "web:1"}
	maps.Copy(container, ofContainer)
	pod := map[string]any{"containers": []any{container}, "volumes": []any{map[string]any{"name": "data", "emptyDir": map[string]any{}}}}
	maps.Copy(pod, ofPod)
	labels := map[string]any{"app": "web"}
	return map[string]any{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": map[string]any{"name": "web"}, "spec": map[string]any{
		"selector": map[string]any{"matchLabels": labels}, "template": map[string]any{"metadata": map[string]any{"labels": labels}, "spec": pod},
	}}
}

// variants returns an item by the empty name and, with -every-field, its copies that differ in one scalar.
func variants(item map[string]any) map[string]map[string]any {
	out := map[string]map[string]any{"": item}
	if !*everyField {
		return out
	}
	values.Any(item, nil, func(at values.Path, value any) bool {
		var others []any
		switch v := value.(type) {
		case bool:
			others = []any{!v}
		case float64:
			others = []any{-1.0, 0.0, 70000.0}
		case string:
			others = []any{"", "two words", "1" + v, v + "_x"}
		}
		if len(at) == 1 && (at[0] == "apiVersion" || at[0] == "kind") {
			return false
		}
		for _, other := range others {
			if other == "" && at.String() == "metadata.name" { // The client refuses it.
				continue
			}
			changed := runtime.DeepCopyJSON(item)
			switch parent, key := values.At(changed, at[:len(at)-1]...), at[len(at)-1]; parent := parent.(type) {
			case map[string]any:
				parent[key] = other
			case []any:
				parent[must(strconv.Atoi(key))] = other
			}
			out[fmt.Sprintf("%s=%#v", at, other)] = changed
		}
		return false
	})
	return out
}
