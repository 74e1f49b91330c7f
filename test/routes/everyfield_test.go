package routes_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// everyField has the fields that become chart values, except for those of gitLabCore and of networkingModes.
const everyField = `
edition: ce
license: {secretRef: {name: license, key: file}}
openbao:
  postgresql:
    host: bao.example.com
    port: 5433
    database: bao
    username: bao
    passwordSecretRef: {name: bao, key: password}
  serviceAccount: {name: bao}
clickhouse:
  url: "https://clickhouse.example.com"
  database: events
  username: events
  passwordSecretRef: {name: clickhouse, key: password}
orbitRef: {name: orbit}`

// networkingModes exclude each other, so it takes one GitLabCore for each to set every field.
var networkingModes = []struct {
	// since is the first chart with the mode. For an older chart, admission reports FeatureNeedsVersion.
	since string
	spec  string
}{
	{spec: `{}`},
	{spec: `networking: {gateway: {name: shared}}`},
	{spec: `networking: {gateway: {name: shared, namespace: gateways}}`},
	{since: "10.4.0", spec: `networking: {gateway: {name: shared, configureEnvoy: true}}`},
	{since: "10.4.0", spec: `
networking:
  gatewayClass:
    name: shared
    configureEnvoy: true
    certManager: {issuerRef: {name: acme, kind: Issuer, group: cert-manager.io}}`},
	{since: "10.4.0", spec: `
networking:
  envoyGatewayController:
    controllerName: example.com/envoy
    certManager: {issuerRef: {name: acme, kind: ClusterIssuer, group: cert-manager.io}}`},
}

// fieldsWithoutDerivedValues are the only fields that coresWithEveryField may leave out.
var fieldsWithoutDerivedValues = []string{
	// These fields steer the operator.
	"spec.version", "spec.upgrade", "spec.suspend", "spec.adoptHelmRelease", "spec.onSecretChange",
	// Admission checks the values that the user wrote.
	"spec.chart",
	// The CRD refuses these fields.
	"spec.NewerFields",
}

// Other tests rely on these fixtures to cover the whole spec, so a new field of the API must be added to them.
func TestTheGitLabCoresSetEveryField(t *testing.T) {
	var specs []reflect.Value
	for _, instance := range coresWithEveryField(t, "99.0.0") {
		specs = append(specs, reflect.ValueOf(instance.Spec))
	}

	for _, field := range findUnsetFields("spec", specs) {
		t.Errorf("no GitLabCore sets %s; add it to everyField, networkingModes or fieldsWithoutDerivedValues", field)
	}
}

func TestAnAddedFieldIsFoundAtAnyDepth(t *testing.T) {
	type server struct{ Host, Added string }
	spec := struct {
		Added   *server
		Pointer *server
		List    []server
		Map     map[string]server
	}{
		Pointer: &server{Host: "a"},
		List:    []server{{Host: "a"}},
		Map:     map[string]server{"main": {Host: "a"}},
	}

	got := findUnsetFields("spec", []reflect.Value{reflect.ValueOf(spec)})

	want := []string{"spec.Added", "spec.Pointer.Added", "spec.List.Added", "spec.Map.Added"}
	if !slices.Equal(got, want) {
		t.Errorf("findUnsetFields() = %q, want %q", got, want)
	}
}

// coresWithEveryField returns GitLabCores that together set every field that a version of the chart supports.
func coresWithEveryField(t *testing.T, version string) []*v2alpha1.GitLabCore {
	t.Helper()

	var cores []*v2alpha1.GitLabCore
	for _, mode := range networkingModes {
		if versioning.Older(version, mode.since) {
			continue
		}

		manifest := gitLabCore(t, version, backupStorage, everyField, mode.spec)
		typed := &v2alpha1.GitLabCore{}
		err := runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(manifest.Object, typed, true)
		if err != nil {
			t.Fatalf("converting the GitLabCore with %s: %v", mode.spec, err)
		}
		cores = append(cores, typed)
	}

	return cores
}

// findUnsetFields returns the fields at or below a path that are zero in all samples. The samples have the same type.
func findUnsetFields(path string, samples []reflect.Value) []string {
	if slices.Contains(fieldsWithoutDerivedValues, path) {
		return nil
	}

	samples = slices.DeleteFunc(samples, reflect.Value.IsZero)
	if len(samples) == 0 {
		return []string{path}
	}

	switch samples[0].Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		return findUnsetFields(path, elementsOf(samples))
	case reflect.Struct:
		return findUnsetStructFields(path, samples)
	default:
		return nil
	}
}

// findUnsetStructFields calls findUnsetFields for each field of a struct, under its JSON name.
func findUnsetStructFields(path string, structs []reflect.Value) []string {
	var unset []string
	for field := range structs[0].Type().Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name == "" {
			name = field.Name
		}

		var samples []reflect.Value
		for _, sample := range structs {
			samples = append(samples, sample.FieldByIndex(field.Index))
		}
		unset = append(unset, findUnsetFields(path+"."+name, samples)...)
	}

	return unset
}

// elementsOf returns the targets of pointers, or the entries of slices and maps.
func elementsOf(containers []reflect.Value) []reflect.Value {
	var elements []reflect.Value
	for _, container := range containers {
		if container.Kind() == reflect.Pointer {
			elements = append(elements, container.Elem())
			continue
		}
		for _, element := range container.Seq2() {
			elements = append(elements, element)
		}
	}

	return elements
}
