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

// The rules for a Kubernetes version must agree with its real API server, whichever version KUBEBUILDER_ASSETS has.
func TestAgreementWithTheServersVersion(t *testing.T) {
	server, version := startPlain(t)

	t.Run("APIs", func(t *testing.T) { compareAPIs(t, server, version) })
	t.Run("objects", func(t *testing.T) { compareObjects(t, server.Connect(t, server.Config), version) })
	t.Run("updates", func(t *testing.T) { compareUpdates(t, server.Connect(t, server.Config), version) })
}

// compareAPIs requires that render.BuiltIn lists exactly the built-in APIs that the server has.
func compareAPIs(t *testing.T, server *world.Server, version string) {
	t.Helper()
	_, lists, err := discovery.NewDiscoveryClientForConfigOrDie(server.Config).ServerGroupsAndResources()
	noError(t, err)
	custom := map[string]bool{}
	for _, crd := range world.Routing(t) {
		custom[crd.Spec.Group] = true
	}

	served := map[string]bool{}
	for _, list := range lists {
		for _, resource := range list.APIResources {
			isSubresource := resource.Name == "bindings" || strings.Contains(resource.Name, "/")
			if !isSubresource && !custom[path.Dir(list.GroupVersion)] {
				served[list.GroupVersion] = true
				served[list.GroupVersion+"/"+resource.Kind] = true
			}
		}
	}

	for _, api := range render.BuiltIn(version).APIVersions {
		if !served[api] {
			t.Errorf("BuiltIn(%s) lists %s, which the server does not serve", version, api)
		}
		delete(served, api)
	}
	if len(served) > 0 {
		t.Errorf("BuiltIn(%s) lacks %v, which the server serves", version, slices.Sorted(maps.Keys(served)))
	}
}

// compareUpdates changes fields that are immutable only in some versions, and requires the server's verdict.
func compareUpdates(t *testing.T, server client.Client, version string) {
	t.Helper()
	tests := []struct {
		name     string
		manifest string // The update changes %d from 1 to 2.
	}{
		{
			name: "the history limit of a StatefulSet",
			manifest: `
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: a, namespace: default}
spec:
  revisionHistoryLimit: %d
  selector: {matchLabels: {a: b}}
  template:
    metadata: {labels: {a: b}}
    spec: {restartPolicy: Always, containers: [{name: a, image: a, resources: {limits: {cpu: 1}}}]}`,
		},
		{
			name: "the resources of a suspended Job",
			manifest: `
apiVersion: batch/v1
kind: Job
metadata: {name: a, namespace: default}
spec:
  suspend: true
  template:
    metadata: {labels: {a: b}}
    spec: {restartPolicy: Never, containers: [{name: a, image: a, resources: {limits: {cpu: %d}}}]}`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			before := parse(fmt.Sprintf(tt.manifest, 1))
			after := parse(fmt.Sprintf(tt.manifest, 2))
			noError(t, serverSideApply(t.Context(), server, before))

			answer := serverSideApply(t.Context(), server, after)
			refusals := slices.Concat(
				hazard.UpdateRefusals(t.Context(), before, after, true),
				hazard.OlderRefusals(before, after, version),
			)

			if (answer != nil) != (len(refusals) > 0) {
				t.Errorf("predicted refusals = %v, but the server's error = %v", refusals, answer)
			}
		})
	}
}

// compareObjects requires a finding for each sample that the server refuses, and no error for any other.
func compareObjects(t *testing.T, server client.Client, version string) {
	t.Helper()
	target := objectcheck.Target{KubeVersion: version, Literal: true}
	var count struct{ objects, refused, onlyWarned, missed, falselyRefused int }
	for _, sample := range versionSamples() {
		count.objects++
		problems := slices.Concat(
			objectcheck.CheckAPIServed(sample.Unstructured, target),
			objectcheck.Check(t.Context(), sample.Unstructured, target),
		)
		isError := func(p objectcheck.Problem) bool { return p.Severity == finding.Error }
		refused := slices.ContainsFunc(problems, isError)

		sent := sample.DeepCopy()
		sent.SetNamespace("default")
		answer := serverSideApply(t.Context(), server, sent, client.DryRunAll)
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

// startPlain returns a server and its version. It admits objects that refer to things which the cluster lacks.
func startPlain(t *testing.T) (*world.Server, string) {
	t.Helper()
	flags := map[string]string{"disable-admission-plugins": "NamespaceLifecycle,ServiceAccount,Priority,RuntimeClass"}
	server := world.StartWith(t, flags, world.Routing(t))
	server.Config.WarningHandler = rest.NoWarnings{}
	info := must(discovery.NewDiscoveryClientForConfigOrDie(server.Config).ServerVersion())
	return server, "v1." + cmp.Or(info.EmulationMinor, info.Minor) + ".0"
}

// parse decodes a manifest.
func parse(text string) *unstructured.Unstructured {
	u := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(text), u); err != nil {
		panic(err)
	}
	return u
}

type versionSample struct {
	name string
	*unstructured.Unstructured
}

// versionSamples returns the items of testdata/versions.yaml. It wraps pods and containers in a Deployment.
func versionSamples() []versionSample {
	var written struct{ Pods, Containers, Objects []map[string]any }
	if err := yaml.Unmarshal(must(os.ReadFile("testdata/versions.yaml")), &written); err != nil {
		panic(err)
	}

	var out []versionSample
	add := func(list string, items []map[string]any, complete func(map[string]any) map[string]any) {
		for i, item := range items {
			for change, variant := range variants(item) {
				out = append(out, versionSample{
					name:         fmt.Sprintf("%s[%d] %s", list, i, change),
					Unstructured: parse(string(must(yaml.Marshal(complete(variant))))),
				})
			}
		}
	}
	add("pods", written.Pods, func(pod map[string]any) map[string]any { return deploymentWith(pod, nil) })
	add("containers", written.Containers, func(c map[string]any) map[string]any { return deploymentWith(nil, c) })
	add("objects", written.Objects, func(object map[string]any) map[string]any { return object })

	slices.SortFunc(out, func(a, b versionSample) int { return cmp.Compare(a.name, b.name) })
	return out
}

// deploymentWith returns a valid Deployment with further fields of its pod and its container.
func deploymentWith(ofPod, ofContainer map[string]any) map[string]any {
	container := map[string]any{"name": "web", "image": "web:1"}
	maps.Copy(container, ofContainer)
	pod := map[string]any{
		"containers": []any{container},
		"volumes":    []any{map[string]any{"name": "data", "emptyDir": map[string]any{}}},
	}
	maps.Copy(pod, ofPod)

	labels := map[string]any{"app": "web"}
	return map[string]any{
		"apiVersion": "apps/v1",
		"kind":       "Deployment",
		"metadata":   map[string]any{"name": "web"},
		"spec": map[string]any{
			"selector": map[string]any{"matchLabels": labels},
			"template": map[string]any{"metadata": map[string]any{"labels": labels}, "spec": pod},
		},
	}
}

// variants returns an item by the empty name and, with -every-field, its copies that differ in one scalar.
func variants(item map[string]any) map[string]map[string]any {
	out := map[string]map[string]any{"": item}
	if !*everyField {
		return out
	}

	values.Any(item, nil, func(at values.Path, value any) bool {
		if len(at) == 1 && (at[0] == "apiVersion" || at[0] == "kind") {
			return false
		}
		for _, other := range otherScalars(value) {
			if other == "" && at.String() == "metadata.name" { // The client refuses it.
				continue
			}
			out[fmt.Sprintf("%s=%#v", at, other)] = copyWith(item, at, other)
		}
		return false
	})
	return out
}

// otherScalars returns values of the same type that validation often refuses.
func otherScalars(value any) []any {
	switch v := value.(type) {
	case bool:
		return []any{!v}
	case float64:
		return []any{-1.0, 0.0, 70000.0}
	case string:
		return []any{"", "two words", "1" + v, v + "_x"}
	}
	return nil
}

// copyWith returns a copy of an item with another value at a path.
func copyWith(item map[string]any, at values.Path, other any) map[string]any {
	changed := runtime.DeepCopyJSON(item)
	key := at[len(at)-1]
	switch parent := values.At(changed, at[:len(at)-1]...).(type) {
	case map[string]any:
		parent[key] = other
	case []any:
		parent[must(strconv.Atoi(key))] = other
	}
	return changed
}
