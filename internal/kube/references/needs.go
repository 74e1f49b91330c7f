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

// Effect says what happens while a needed object is missing, as a clause.
type Effect string

// The effects. Only PodsWait and ClaimWaits keep a workload from becoming ready.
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

// Need is a field that names another object.
type Need struct {
	object.ID
	// Path leads to the name, and NamespacePath to the namespace if the reference has one.
	Path, NamespacePath values.Path
	// Keys are those needed of a ConfigMap or Secret.
	Keys []Field
	// Port is the number or name of a port of a Service, if one is needed.
	Port Field
	// Optional says that the object works without it.
	Optional bool
	Effect   Effect
}

// needRow is a field that names an object. All fields but from and at are relative to the values at at.
type needRow struct {
	// from are the kinds that have the field, and to is the kind that it names.
	from, at, to string
	// name is "name" if empty. The namespace is that of the object if its field is not set.
	name, namespace, keys, port string
	// typed says that the fields kind, and group, apiGroup or apiVersion, replace the parts of to.
	typed  bool
	effect Effect
}

// Needs returns the references of an object, apart from its namespace and its CRD. Namespace is
// where its applier puts an object that names none. Names may hold placeholders; see
// values.Unknown.
func (t *Table) Needs(u *unstructured.Unstructured, namespace string) []Need {
	namespace = cmp.Or(u.GetNamespace(), namespace, "default")
	var out []Need
	if pod, found := PodOf(u); found {
		out = readRows(t.podNeeds, withoutReplacedVolumes(pod.Spec, u), pod.SpecPath(), namespace)
	}
	return append(out, readRows(t.needs[u.GroupVersionKind().GroupKind()], u.Object, nil, namespace)...)
}

// withoutReplacedVolumes empties the volumes that a claim template of the same name replaces. The
// others keep their indexes.
func withoutReplacedVolumes(podSpec map[string]any, workload *unstructured.Unstructured) map[string]any {
	templates := values.MapsAt(workload.Object, "spec", "volumeClaimTemplates")
	if len(templates) == 0 {
		return podSpec
	}

	volumes, _ := podSpec["volumes"].([]any)
	volumes = slices.Clone(volumes)
	for i, volume := range volumes {
		replaces := func(claim map[string]any) bool {
			return values.StringAt(claim, "metadata", "name") == values.StringAt(volume, "name")
		}
		if slices.ContainsFunc(templates, replaces) {
			volumes[i] = map[string]any{}
		}
	}

	out := maps.Clone(podSpec)
	out["volumes"] = volumes
	return out
}

// WeakNeeds returns further references, to objects that often come from outside the files. Only a
// change can show that one is missing.
func (t *Table) WeakNeeds(u *unstructured.Unstructured, namespace string) []Need {
	return readRows(
		t.weakNeeds[u.GroupVersionKind().GroupKind()],
		u.Object,
		nil,
		cmp.Or(u.GetNamespace(), namespace, "default"),
	)
}

func readRows(rows []needRow, root any, at values.Path, namespace string) []Need {
	var out []Need
	for _, row := range rows {
		each(root, at, row.at, func(path values.Path, reference any) {
			if need, found := row.read(reference, path, namespace); found {
				out = append(out, need)
			}
		})
	}
	return out
}

func (r needRow) read(reference any, at values.Path, namespace string) (Need, bool) {
	name := firstScalar(reference, at, cmp.Or(r.name, "name"))
	if name.Value == "" {
		return Need{}, false
	}

	kind := schema.ParseGroupKind(r.to)
	elsewhere := firstScalar(reference, at, r.namespace)
	if r.typed {
		kind = typeOf(reference, kind)
	}

	return Need{
		ID:            newID(kind, cmp.Or(elsewhere.Value, namespace), name.Value),
		Path:          name.Path,
		NamespacePath: elsewhere.Path,
		Keys:          scalars(reference, at, r.keys),
		Port:          firstScalar(reference, at, r.port),
		Optional:      values.At(reference, "optional") == true,
		Effect:        r.effect,
	}, true
}

func typeOf(reference any, kind schema.GroupKind) schema.GroupKind {
	kind.Kind = cmp.Or(values.StringAt(reference, "kind"), kind.Kind)
	if version := values.StringAt(reference, "apiVersion"); version != "" {
		kind.Group = version[:max(0, strings.Index(version, "/"))]
	}
	kind.Group = cmp.Or(values.StringAt(reference, "group"), values.StringAt(reference, "apiGroup"), kind.Group)
	if kind.Kind == "Service" && (kind.Group == "core" || values.At(reference, "group") == "") {
		kind.Group = ""
	}
	return kind
}
