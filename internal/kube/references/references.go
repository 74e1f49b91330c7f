// Package references knows which objects a Kubernetes manifest needs and which objects it provides.
// For example, a Deployment needs the Secret in its secretKeyRef, and a Certificate provides that Secret
// because cert-manager creates it at run time.
//
// This knowledge is kept in tables: needrows.go has a row for each field that refers to another object, and
// providerrows.go has rows for the kinds that cause objects to be created. Kinds are written as in kubectl, such as
// "Deployment.apps". Fields are written like "spec.tls[].secretName", where [] is every item of a list or a map.
package references

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// Table looks up the needed and the provided objects of a manifest by its kind.
// Create it once and reuse it; it is safe for concurrent use.
type Table struct {
	// needs describes the reference fields of each kind.
	needs map[schema.GroupKind][]needRow
	// weakNeeds describes the reference fields whose targets are often created outside the repository.
	weakNeeds map[schema.GroupKind][]needRow
	// podNeeds describes the reference fields of a pod spec, in any kind of workload.
	podNeeds []needRow
	// providers describes the objects that controllers create for each kind.
	providers map[schema.GroupKind][]Provider
	// preinstalled describes the objects that exist without any manifest.
	preinstalled []Provider
}

// NewTable returns a Table with the built-in rows and any extra providers.
func NewTable(extraProviders ...Provider) *Table {
	table := &Table{
		needs:     groupRowsByKind(needRows()),
		weakNeeds: groupRowsByKind(weakRows()),
		podNeeds:  podRows(),
		providers: map[schema.GroupKind][]Provider{},
	}

	for _, provider := range slices.Concat(providerRows(), extraProviders) {
		if provider.From == "" {
			table.preinstalled = append(table.preinstalled, provider)
		}
		for from := range strings.FieldsSeq(provider.From) {
			kind := schema.ParseGroupKind(from)
			table.providers[kind] = append(table.providers[kind], provider)
		}
	}

	return table
}

// groupRowsByKind files each row under every kind that has the row's field.
func groupRowsByKind(rows []needRow) map[schema.GroupKind][]needRow {
	byKind := map[schema.GroupKind][]needRow{}
	for _, row := range rows {
		for from := range strings.FieldsSeq(row.from) {
			kind := schema.ParseGroupKind(from)
			byKind[kind] = append(byKind[kind], row)
		}
	}
	return byKind
}

// Kinds returns the sorted kinds that take part in references or that controllers create, each as Kind.group.
func Kinds() []string {
	// These kinds take part in references without having a need row of their own.
	kinds := strings.Fields("Namespace DaemonSet.apps Job.batch " +
		"ClusterIssuer.cert-manager.io ClusterSecretStore.external-secrets.io")

	for _, row := range slices.Concat(podRows(), needRows()) {
		kinds = append(kinds, strings.Fields(row.from)...)
		kinds = append(kinds, row.to)
	}
	for _, provider := range providerRows() {
		kinds = append(kinds, strings.Fields(provider.Kind)...)
	}

	slices.Sort(kinds)
	return slices.Compact(kinds)
}

// IDOf returns the ID of a manifest. defaultNamespace is used if the manifest has no namespace.
func IDOf(manifest *unstructured.Unstructured, defaultNamespace string) object.ID {
	kind := manifest.GroupVersionKind().GroupKind()
	return newID(kind, effectiveNamespace(manifest, defaultNamespace), manifest.GetName())
}

// IDOfKind returns the ID of an object whose kind is given as Kind.group.
func IDOfKind(kind, namespace, name string) object.ID {
	return newID(schema.ParseGroupKind(kind), namespace, name)
}

// NamespaceID returns the ID of a Namespace.
func NamespaceID(name string) object.ID { return IDOfKind("Namespace", "", name) }

// CRDID returns the ID under which the CRD of a kind is indexed. Its name is Kind.group, because the real name
// of a CRD contains the plural, which a custom resource does not reveal.
func CRDID(kind schema.GroupKind) object.ID { return IDOfKind(crd, "", kind.String()) }

// newID drops the namespace of a cluster-scoped kind, so that references from all namespaces get the same ID.
func newID(kind schema.GroupKind, namespace, name string) object.ID {
	if isClusterScoped(kind) {
		namespace = ""
	}
	return object.ID{GroupKind: kind, Namespace: namespace, Name: name}
}

func effectiveNamespace(manifest *unstructured.Unstructured, defaultNamespace string) string {
	return cmp.Or(manifest.GetNamespace(), defaultNamespace, "default")
}

// isClusterScoped tells the scope of a kind from its name, as for StorageClass and ClusterIssuer.
// It is exact for the kinds that the rows refer to, and a guess for other kinds.
func isClusterScoped(kind schema.GroupKind) bool {
	switch kind.Kind {
	case "Namespace", "PersistentVolume", "CustomResourceDefinition", "APIService",
		"MutatingWebhookConfiguration", "ValidatingWebhookConfiguration", "ValidatingAdmissionPolicy":
		return true
	case "SecretProviderClass", "Cluster":
		return false
	}
	return strings.HasSuffix(kind.Kind, "Class") || strings.HasPrefix(kind.Kind, "Cluster")
}
