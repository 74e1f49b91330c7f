// Package references says what a Kubernetes object needs and what it provides, also at run time. The knowledge is data: a field that
// names another object is a row in needrows.go, and a kind that makes objects is a row in providerrows.go.
//
// Kinds are written as kubectl does, Kind.group, and fields as a.b[].c, where [] stands for every item of a list or a map.
package references

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// Table holds the rows by kind. Make one for many objects; it is safe for concurrent use.
type Table struct {
	needs     map[schema.GroupKind][]needRow
	weakNeeds map[schema.GroupKind][]needRow
	podNeeds  []needRow
	providers map[schema.GroupKind][]Provider
	// always are the providers that depend on no object.
	always []Provider
}

// NewTable returns the built-in rows with further providers.
func NewTable(declared ...Provider) *Table {
	t := &Table{
		needs:     byKind(needRows()),
		weakNeeds: byKind(weakRows()),
		podNeeds:  podRows(),
		providers: map[schema.GroupKind][]Provider{},
	}
	for _, p := range slices.Concat(providerRows(), declared) {
		if p.From == "" {
			t.always = append(t.always, p)
		}
		for from := range strings.FieldsSeq(p.From) {
			kind := schema.ParseGroupKind(from)
			t.providers[kind] = append(t.providers[kind], p)
		}
	}

	return t
}

func byKind(rows []needRow) map[schema.GroupKind][]needRow {
	out := map[schema.GroupKind][]needRow{}
	for _, row := range rows {
		for from := range strings.FieldsSeq(row.from) {
			kind := schema.ParseGroupKind(from)
			out[kind] = append(out[kind], row)
		}
	}
	return out
}

// IDOf returns the identity of an object. Namespace is where its applier puts an object that names none.
func IDOf(u *unstructured.Unstructured, namespace string) object.ID {
	return newID(u.GroupVersionKind().GroupKind(), cmp.Or(u.GetNamespace(), namespace, "default"), u.GetName())
}

func newID(kind schema.GroupKind, namespace, name string) object.ID {
	if clusterScoped(kind) {
		namespace = ""
	}
	return object.ID{GroupKind: kind, Namespace: namespace, Name: name}
}

// clusterScoped is exact for the kinds that a row names.
func clusterScoped(kind schema.GroupKind) bool {
	switch kind.Kind {
	case "Namespace",
		"PersistentVolume",
		"CustomResourceDefinition",
		"APIService",
		"MutatingWebhookConfiguration",
		"ValidatingWebhookConfiguration",
		"ValidatingAdmissionPolicy":
		return true
	}
	return (strings.HasSuffix(kind.Kind, "Class") && kind.Kind != "SecretProviderClass") ||
		(strings.HasPrefix(kind.Kind, "Cluster") && kind.Kind != "Cluster")
}

// Kinds returns those that a row names, as Kind.group and sorted.
func Kinds() []string {
	kinds := strings.Fields(
		"Namespace DaemonSet.apps Job.batch ClusterIssuer.cert-manager.io ClusterSecretStore.external-secrets.io",
	)
	for _, row := range slices.Concat(podRows(), needRows()) {
		kinds = append(kinds, strings.Fields(row.from+" "+row.to)...)
	}
	for _, row := range providerRows() {
		kinds = append(kinds, strings.Fields(row.Kind)...)
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}
