package derive_test

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/values"
	"github.com/portcullis-operator/portcullis/test/charts"
)

const (
	markedText   = "marked"
	markedNumber = 21001
)

// The Deployments of build.Siphon and build.Orbit, by what they connect to.
var (
	sourceReaders   = []string{"events-siphon-producer-main"}
	sinkWriters     = []string{"events-siphon-consumer-clickhouse", "events-siphon-reconciler-clickhouse"}
	siphonWorkloads = slices.Concat(sourceReaders, sinkWriters)
	orbitWebserver  = []string{"graph-orbit-webserver"}
	orbitIndexers   = []string{"graph-orbit-indexer-code", "graph-orbit-indexer-sdlc"}
	graphWriters    = slices.Concat(orbitIndexers, []string{"graph-orbit-dispatcher"})
	orbitWorkloads  = slices.Concat(orbitWebserver, graphWriters)
)

// fieldConsumers names the Deployments that need a field. An entry also holds for the fields below it, unless they have
// their own entry.
var fieldConsumers = map[string][]string{
	"Siphon.source":                     sourceReaders,
	"Siphon.queue":                      slices.Concat(siphonWorkloads, orbitWorkloads),
	"Siphon.queue.auth":                 siphonWorkloads,
	"Siphon.sink":                       sinkWriters,
	"Siphon.sink.host":                  slices.Concat(sinkWriters, graphWriters),
	"Siphon.sink.database":              slices.Concat(sinkWriters, graphWriters),
	"Siphon.tables":                     siphonWorkloads,
	"Orbit.datalake":                    graphWriters,
	"Orbit.graph":                       orbitWorkloads,
	"Orbit.graph.username":              graphWriters,
	"Orbit.graph.passwordSecretRef":     graphWriters,
	"Orbit.graph.readUsername":          orbitWebserver,
	"Orbit.graph.readPasswordSecretRef": orbitWebserver,
	"Orbit.jwtSecretRef":                slices.Concat(orbitWebserver, orbitIndexers),
	"Orbit.tls":                         orbitWebserver,
}

// operatorFields tell the operator what to do, and configure no pod directly.
var operatorFields = []string{
	"Siphon.gitlabRef", "Siphon.version", "Siphon.chart", "Siphon.suspend", "Siphon.adoptHelmRelease",
	"Siphon.onSecretChange", "Siphon.tables.source",
	"Orbit.gitlabRef", "Orbit.siphonRef", "Orbit.version", "Orbit.chart", "Orbit.suspend", "Orbit.adoptHelmRelease",
}

// switchEffects has the text that each Boolean field renders when it is true.
var switchEffects = map[string]string{
	"Siphon.sink.ssl": "ssl: true",
	"Orbit.graph.ssl": "https://clickhouse-graph",
}

// Each field in turn gets a unique value, its mark, which must then show in the rendered configuration. A new field of
// the API fails this test until it is listed in fieldConsumers or operatorFields.
func TestEachFieldOfASiphonAndAnOrbitReachesTheDeploymentsThatNeedIt(t *testing.T) {
	unmarked := completeAddOns().configurations(t)

	for field := range completeAddOns().fields(t) {
		t.Run(field, func(t *testing.T) {
			resources := completeAddOns()
			want := markAddOnField(t, field, resources.fields(t)[field])

			marked := resources.configurations(t)

			for _, deployment := range deploymentsThatNeed(t, field) {
				if strings.Contains(unmarked[deployment], want) {
					t.Errorf("%s has %q before the field is set, so the mark proves nothing", deployment, want)
				}
				if !strings.Contains(marked[deployment], want) {
					t.Errorf("configuration of %s = %s, want it to have %q", deployment, marked[deployment], want)
				}
			}
		})
	}
}

// addOnPair is a Siphon and the Orbit that reads from it.
type addOnPair struct {
	siphon *v2alpha1.Siphon
	orbit  *v2alpha1.Orbit
}

// completeAddOns returns a Siphon and its Orbit with every optional block.
func completeAddOns() addOnPair {
	secret := v2alpha1.SecretKeyRef{Name: "logins", Key: "key"}

	siphon := build.Siphon()
	siphon.Spec.Queue.Auth = &v2alpha1.QueueAuth{UsernameSecretRef: secret, PasswordSecretRef: secret}
	siphon.Spec.Queue.TLS = &v2alpha1.QueueTLS{SecretName: "nats"}
	siphon.Spec.Tables = &v2alpha1.SiphonTables{PullSecretRef: &v2alpha1.PullSecretReference{Name: "pull"}}

	orbit := build.Orbit()
	orbit.Spec.Graph.ReadUsername = "reader"
	orbit.Spec.Graph.ReadPasswordSecretRef = &secret
	return addOnPair{siphon: siphon, orbit: orbit}
}

// fields returns the scalar fields of both specs by their path, without operatorFields.
func (a addOnPair) fields(t *testing.T) map[string]reflect.Value {
	t.Helper()
	fields := map[string]reflect.Value{}
	collectAddOnFields(t, fields, "Siphon", reflect.ValueOf(&a.siphon.Spec))
	collectAddOnFields(t, fields, "Orbit", reflect.ValueOf(&a.orbit.Spec))
	return fields
}

// collectAddOnFields adds the scalars below a value to a map, by their JSON path.
func collectAddOnFields(t *testing.T, into map[string]reflect.Value, path string, value reflect.Value) {
	t.Helper()
	value = reflect.Indirect(value)
	switch {
	case slices.Contains(operatorFields, path):
	case !value.IsValid():
		t.Fatalf("completeAddOns leaves out %s", path)
	case value.Kind() == reflect.Struct:
		for field, child := range value.Fields() {
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			collectAddOnFields(t, into, path+"."+name, child)
		}
	default:
		into[path] = value
	}
}

// markAddOnField gives a field a value that nothing else has, and returns the text to look for.
func markAddOnField(t *testing.T, field string, value reflect.Value) string {
	t.Helper()
	switch {
	case value.Kind() == reflect.Bool:
		value.SetBool(true)
		return switchEffects[field]
	case value.CanInt():
		value.SetInt(markedNumber)
		return strconv.Itoa(markedNumber)
	default:
		value.SetString(markedText)
		return markedText
	}
}

// deploymentsThatNeed returns the entry of fieldConsumers for a field, or for its nearest parent.
func deploymentsThatNeed(t *testing.T, field string) []string {
	t.Helper()
	for path := strings.Split(field, "."); len(path) > 0; path = path[:len(path)-1] {
		if deployments, found := fieldConsumers[strings.Join(path, ".")]; found {
			return deployments
		}
	}
	t.Fatalf("neither fieldConsumers nor operatorFields has %s", field)
	return nil
}

// configurations renders both resources, and returns for each Deployment its pod and the ConfigMaps that it mounts.
func (a addOnPair) configurations(t *testing.T) map[string]string {
	t.Helper()
	siphonLayers, err := derive.Siphon(a.siphon, derive.SiphonFacts{GitLabVersion: "19.4.0"})
	if err != nil {
		t.Fatal(err)
	}
	orbitLayers, err := derive.Orbit(a.orbit, derive.OrbitFacts{Siphon: a.siphon})
	if err != nil {
		t.Fatal(err)
	}

	siphonRelease := object.ReleaseKey{Name: "events", Namespace: "team", Kind: "siphon"}
	orbitRelease := object.ReleaseKey{Name: "graph", Namespace: "team", Kind: "orbit"}
	objects := slices.Concat(
		rendered(t, charts.Siphon(), "1.18.0", siphonRelease, values.Merge(siphonLayers...)),
		rendered(t, charts.Orbit(), "4.1.0", orbitRelease, values.Merge(orbitLayers...)),
	)

	configurations := map[string]string{}
	for _, obj := range objects {
		if obj.GetKind() == "Deployment" {
			configurations[obj.GetName()] = podWithConfigMaps(t, obj, objects)
		}
	}
	return configurations
}

// podWithConfigMaps returns the pod spec of a Deployment as text, followed by the ConfigMaps that it names.
func podWithConfigMaps(
	t *testing.T,
	deployment *unstructured.Unstructured,
	objects []*unstructured.Unstructured,
) string {
	t.Helper()
	podSpec, _, _ := unstructured.NestedMap(deployment.Object, "spec", "template", "spec")
	pod, err := yaml.Marshal(podSpec)
	if err != nil {
		t.Fatal(err)
	}

	parts := []string{string(pod)}
	for _, obj := range objects {
		if obj.GetKind() == "ConfigMap" && strings.Contains(string(pod), "name: "+obj.GetName()+"\n") {
			parts = append(parts, fmt.Sprint(obj.Object["data"]))
		}
	}
	return strings.Join(parts, "\n")
}
