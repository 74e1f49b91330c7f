package references

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Provider describes objects that exist at run time although no manifest declares them. For example, cert-manager
// creates a Secret for each Certificate, which is called the source of that Secret:
//
//	Provider{From: "Certificate.cert-manager.io", Kind: "Secret", Name: "{spec.secretName}"}
//
// In Name and Namespace, {field} is a field of the source, {a|b} is the first of two fields that is set, and * is
// any text. A condition on the source is "field" or "field=value", with | between alternatives.
type Provider struct {
	// From lists the kinds of the source, separated by spaces. If it is empty, the objects always exist.
	From string
	// Kind lists the kinds of the created objects, separated by spaces.
	Kind string
	// Name lists the names of the created objects, separated by spaces.
	Name string
	// Namespace defaults to the namespace of the source, or to every namespace if there is none.
	Namespace string
	// Keys lists all keys of a created ConfigMap or Secret, or is nil if they are unknown.
	// A {field} that is a map stands for the keys of that map.
	Keys []string
	// When is a condition that must hold for the objects to be created.
	When string
	// Unless is a condition that prevents their creation.
	Unless string
	// OnRequest is true if no other controller creates objects of these names when When or Unless rules them out.
	OnRequest bool
	// MoreKeys is a condition under which Keys is incomplete.
	MoreKeys string
}

// Provided is an object that will exist in a cluster.
type Provided struct {
	// ID identifies the object. Its name and namespace may be patterns.
	object.ID
	// By is the manifest that declares the object or causes its creation. It is nil if the object always exists.
	By *unstructured.Unstructured
	// Itself is true if By declares the object. Otherwise the object appears only after a controller has seen By.
	Itself bool
	// Assumed is true if there may be no object with exactly this ID, as when an operator is only known to use
	// the name for one of several kinds.
	Assumed bool
	// Keys lists all keys of a ConfigMap or Secret, or is nil if they are unknown.
	Keys []string
}

// IsPattern reports whether the name contains a wildcard.
func (p Provided) IsPattern() bool { return strings.Contains(p.Name, wildcard) }

// Provides returns the object that a manifest declares, followed by the objects that controllers create from it.
// defaultNamespace is used if the manifest has no namespace.
func (t *Table) Provides(manifest *unstructured.Unstructured, defaultNamespace string) []Provided {
	id := IDOf(manifest, defaultNamespace)
	provided := []Provided{{ID: id, By: manifest, Itself: true, Keys: OwnKeys(manifest)}}

	for _, provider := range t.providers[id.GroupKind] {
		if provider.appliesTo(manifest) {
			provided = append(provided, provider.objectsFor(manifest, cmp.Or(id.Namespace, wildcard))...)
		}
	}

	// Crossplane creates a CRD for each CompositeResourceDefinition.
	if id.GroupKind.String() == crd || id.Kind == "CompositeResourceDefinition" {
		definedKind := schema.GroupKind{
			Group: values.StringAt(manifest.Object, "spec", "group"),
			Kind:  values.StringAt(manifest.Object, "spec", "names", "kind"),
		}
		provided = append(provided, Provided{ID: CRDID(definedKind), By: manifest, Assumed: true})
	}

	// A HelmRelease or an Application can create its target namespace.
	createdNamespace := tools.ForOwner(manifest).Destination().Created
	if createdNamespace != nil && createdNamespace.GetName() != "" {
		provided = append(provided, Provided{ID: NamespaceID(createdNamespace.GetName()), By: manifest})
	}

	if isReplicated(manifest) {
		provided = append(provided, copiesInAllNamespaces(provided)...)
	}
	return provided
}

// HasProviders reports whether the table knows which objects are created for a kind.
func (t *Table) HasProviders(kind schema.GroupKind) bool { return len(t.providers[kind]) > 0 }

// unrequestedObjects returns the objects that an operator would create if the source had another setting.
// For example, a CloudNativePG Cluster gets its superuser Secret only with "spec.enableSuperuserAccess: true".
func (t *Table) unrequestedObjects(source Provided) []Match {
	var matches []Match
	for _, provider := range t.providers[source.GroupKind] {
		if !provider.OnRequest {
			continue
		}

		for _, provided := range provider.objectsFor(source.By, source.Namespace) {
			if setting := provider.missingSetting(source.By, provided.Name); setting != "" {
				matches = append(matches, Match{Provided: provided, Evidence: OnRequest, setting: setting})
			}
		}
	}
	return matches
}

// appliesTo reports whether the conditions When and Unless let the objects be created for a source.
func (p Provider) appliesTo(source *unstructured.Unstructured) bool {
	if p.When != "" && !meetsAnyCondition(source.Object, p.When) {
		return false
	}
	return !meetsAnyCondition(source.Object, p.Unless)
}

// missingSetting describes the setting that the source needs for the named object to be created, or returns "".
func (p Provider) missingSetting(source *unstructured.Unstructured, name string) string {
	if p.When != "" && !meetsAnyCondition(source.Object, p.When) {
		return strings.Replace(p.When, "=", ": ", 1)
	}

	for field := range strings.SplitSeq(p.Unless, "|") {
		// If the field holds this same name, the user supplies the object on purpose.
		if meetsAnyCondition(source.Object, field) && !meetsAnyCondition(source.Object, field+"="+name) {
			return field + " unset"
		}
	}
	return ""
}

// objectsFor returns an object for each name and kind of the provider, without checking When and Unless.
// The source is nil for objects that always exist.
func (p Provider) objectsFor(source *unstructured.Unstructured, defaultNamespace string) []Provided {
	var content map[string]any
	if source != nil {
		content = source.Object
	}

	var keys []string
	if !meetsAnyCondition(content, p.MoreKeys) {
		keys = expandKeys(content, p.Keys)
	}

	namespace := p.targetNamespace(content, defaultNamespace)
	hasSeveralKinds := strings.Contains(p.Kind, " ")

	var objects []Provided
	for template := range strings.FieldsSeq(p.Name) {
		for _, name := range expandTemplate(content, template) {
			for kind := range strings.FieldsSeq(p.Kind) {
				id := IDOfKind(kind, namespace, name)
				objects = append(objects, Provided{ID: id, By: source, Keys: keys, Assumed: hasSeveralKinds})
			}
		}
	}
	return objects
}

// targetNamespace returns the namespace of the objects that are created for a source.
func (p Provider) targetNamespace(source map[string]any, defaultNamespace string) string {
	namespaces := expandTemplate(source, cmp.Or(p.Namespace, defaultNamespace))
	switch len(namespaces) {
	case 0:
		return defaultNamespace
	case 1:
		return namespaces[0]
	default:
		// The templates do not say which name belongs to which namespace.
		return wildcard
	}
}

// expandKeys returns the keys that the templates describe. A field that is a map, such as {data}, gives its keys.
func expandKeys(source map[string]any, templates []string) []string {
	var keys []string
	for _, template := range templates {
		keys = append(keys, expandTemplate(source, template)...)

		if field, isField := strings.CutPrefix(template, "{"); isField {
			visitField(source, nil, strings.TrimSuffix(field, "}"), func(_ values.Path, value any) {
				entries, _ := value.(map[string]any)
				keys = append(keys, slices.Sorted(maps.Keys(entries))...)
			})
		}
	}
	return keys
}

// OwnKeys returns the keys that a ConfigMap or Secret declares. It returns nil if a controller may add keys,
// and for an object without data, which is usually filled at run time.
func OwnKeys(manifest *unstructured.Unstructured) []string {
	if !IsConfigMapOrSecret(manifest.GetKind()) || GetsKeysAtRunTime(manifest) {
		return nil
	}
	return expandKeys(manifest.Object, []string{"{data}", "{stringData}", "{binaryData}"})
}

// GetsKeysAtRunTime reports whether a ConfigMap or Secret is marked so that a controller can add keys to it.
func GetsKeysAtRunTime(manifest *unstructured.Unstructured) bool {
	const conditions = "type=kubernetes.io/service-account-token|" +
		"metadata.annotations[sealedsecrets.bitnami.com/patch]|" +
		"metadata.annotations[secret-generator.v1.mittwald.de/autogenerate]|" +
		"metadata.annotations[secret-generator.v1.mittwald.de/type]|" +
		"metadata.annotations[replicator.v1.mittwald.de/replicate-from]|" +
		"metadata.annotations[reflector.v1.k8s.emberstack.com/reflects]|" +
		"metadata.annotations[" + flux.KeySSA + "]|" +
		"metadata.annotations[service.beta.openshift.io/inject-cabundle]|" +
		"metadata.name=argocd-secret" // The Argo CD server adds its signing key and certificate.

	return meetsAnyCondition(manifest.Object, conditions)
}

// isReplicated reports whether an annotation asks a controller to copy an object, or the Secret that is created
// from it, to other namespaces.
func isReplicated(manifest *unstructured.Unstructured) bool {
	annotationPaths := [][]string{
		{"metadata", "annotations"},
		{"spec", "secretTemplate", "annotations"},                 // Certificate
		{"spec", "template", "metadata", "annotations"},           // SealedSecret
		{"spec", "target", "template", "metadata", "annotations"}, // ExternalSecret
	}
	replicationKeys := []string{
		"reflector.v1.k8s.emberstack.com/reflection-auto-enabled",
		"replicator.v1.mittwald.de/replicate-to",
		"replicator.v1.mittwald.de/replicate-to-matching",
		"kubed.appscode.com/sync",
	}

	for _, path := range annotationPaths {
		annotations, _ := values.At(manifest.Object, path...).(map[string]any)
		for _, key := range replicationKeys {
			if annotations[key] != nil {
				return true
			}
		}
	}
	return false
}

// copiesInAllNamespaces returns the copies that a replicating controller may make of the ConfigMaps and Secrets.
func copiesInAllNamespaces(originals []Provided) []Provided {
	var copies []Provided
	for _, provided := range originals {
		if IsConfigMapOrSecret(provided.Kind) {
			provided.Namespace = wildcard
			provided.Itself = false
			copies = append(copies, provided)
		}
	}
	return copies
}
