package references

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Need is a reference from one object to another, such as the secretKeyRef of a container.
type Need struct {
	// ID identifies the referenced object.
	object.ID
	// Path leads to the field that holds the name.
	Path values.Path
	// NamespacePath leads to the field that holds the namespace. It is nil if the reference sets none.
	NamespacePath values.Path
	// Keys are the keys that the referenced ConfigMap or Secret must have.
	Keys []Field
	// Port is the number or name of a port that the referenced Service must have, if any.
	Port Field
	// Optional is true if the reference sets "optional: true".
	Optional bool
	// Effect is the consequence while the referenced object is missing.
	Effect Effect
}

// Effect describes the consequence of a missing object. It is the clause that follows "so" in a message.
type Effect string

// Of these effects, only PodsWait and ClaimWaits keep a workload from becoming ready.
const (
	PodsWait      Effect = "its pods cannot start"
	ClaimWaits    Effect = "the claim is never bound"
	NoCredentials Effect = "images are pulled without it"
	NoTraffic     Effect = "requests fail"
	NotServed     Effect = "nothing serves it"
	NoCertificate Effect = "its certificate is not served"
	NoEffect      Effect = "it has no effect"
	NotReady      Effect = "it never becomes ready"
)

// Needs returns the references from a manifest to other objects, apart from its Namespace and its CRD.
// defaultNamespace is used if the manifest has no namespace. The names may contain placeholders; see HasPlaceholder.
func (t *Table) Needs(manifest *unstructured.Unstructured, defaultNamespace string) []Need {
	namespace := effectiveNamespace(manifest, defaultNamespace)

	var needs []Need
	if pod, found := PodOf(manifest); found {
		podSpec := withoutReplacedVolumes(pod.Spec, manifest)
		needs = readNeeds(t.podNeeds, podSpec, pod.SpecPath(), namespace)
	}

	rows := t.needs[manifest.GroupVersionKind().GroupKind()]
	return append(needs, readNeeds(rows, manifest.Object, nil, namespace)...)
}

// WeakNeeds returns the references that Needs leaves out because their targets are often created outside the
// repository, such as the Secret of a GitRepository. Only a change can show that such a target is missing.
func (t *Table) WeakNeeds(manifest *unstructured.Unstructured, defaultNamespace string) []Need {
	rows := t.weakNeeds[manifest.GroupVersionKind().GroupKind()]
	return readNeeds(rows, manifest.Object, nil, effectiveNamespace(manifest, defaultNamespace))
}

// withoutReplacedVolumes returns a pod spec without the volumes that a StatefulSet replaces with a claim template
// of the same name. It does not modify podSpec.
func withoutReplacedVolumes(podSpec map[string]any, workload *unstructured.Unstructured) map[string]any {
	templates := values.MapsAt(workload.Object, "spec", "volumeClaimTemplates")
	if len(templates) == 0 {
		return podSpec
	}

	volumes, _ := podSpec["volumes"].([]any)
	volumes = slices.Clone(volumes)
	for i, volume := range volumes {
		isReplaced := slices.ContainsFunc(templates, func(template map[string]any) bool {
			return values.StringAt(template, "metadata", "name") == values.StringAt(volume, "name")
		})
		if isReplaced {
			// An empty entry preserves the indexes, and so the paths, of the other volumes.
			volumes[i] = map[string]any{}
		}
	}

	specCopy := maps.Clone(podSpec)
	specCopy["volumes"] = volumes
	return specCopy
}

// readNeeds returns the references below root in the fields that the rows describe.
func readNeeds(rows []needRow, root any, rootPath values.Path, namespace string) []Need {
	var needs []Need
	for _, row := range rows {
		visitField(root, rootPath, row.path, func(path values.Path, reference any) {
			if need, found := row.parseReference(reference, path, namespace); found {
				needs = append(needs, need)
			}
		})
	}
	return needs
}

// parseReference converts a map such as {name: db, key: user} to a Need. It returns false if the name is not set.
func (r needRow) parseReference(reference any, path values.Path, defaultNamespace string) (Need, bool) {
	name := firstScalar(reference, path, cmp.Or(r.name, "name"))
	if name.Value == "" {
		return Need{}, false
	}

	kind := schema.ParseGroupKind(r.to)
	if r.hasKind {
		kind = referencedKind(reference, kind)
	}

	namespace := firstScalar(reference, path, r.namespace)
	return Need{
		ID:            newID(kind, cmp.Or(namespace.Value, defaultNamespace), name.Value),
		Path:          name.Path,
		NamespacePath: namespace.Path,
		Keys:          findScalars(reference, path, r.keys),
		Port:          firstScalar(reference, path, r.port),
		Optional:      values.At(reference, "optional") == true,
		Effect:        r.effect,
	}, true
}

// referencedKind returns the kind and group of a reference such as {kind: ClusterIssuer, name: a}.
// The defaults fill in the parts that the reference leaves out.
func referencedKind(reference any, defaults schema.GroupKind) schema.GroupKind {
	kind := cmp.Or(values.StringAt(reference, "kind"), defaults.Kind)

	group := defaults.Group
	apiVersion := values.StringAt(reference, "apiVersion")
	if prefix, _, hasGroup := strings.Cut(apiVersion, "/"); hasGroup {
		group = prefix
	} else if apiVersion != "" {
		group = "" // A bare version such as "v1" is in the core group.
	}
	group = cmp.Or(values.StringAt(reference, "group"), values.StringAt(reference, "apiGroup"), group)

	// Routes write the group of a Service as "core", or as an explicit empty string.
	if kind == service && (group == "core" || values.At(reference, "group") == "") {
		group = ""
	}
	return schema.GroupKind{Group: group, Kind: kind}
}
