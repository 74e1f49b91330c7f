package build

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	nodes "go.yaml.in/yaml/v3"
	jsonnumbers "k8s.io/apimachinery/pkg/util/json"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// objectKey names an object that a Flux Kustomization refers to.
type objectKey struct{ cluster, kind, namespace, name string }

// objects are the ConfigMaps, Secrets and sources of the repository. They outlast a pass, so that a Kustomization finds
// what is built after it in the next one.
type objects struct {
	known map[objectKey]map[string]any
	// missing are keys that were looked up in vain.
	missing map[objectKey]bool
	// disputed are the keys of which files outside any cluster have different objects.
	disputed map[objectKey]bool
	// injected says that a webhook adds variables to every Kustomization when it is applied.
	injected bool
	// sopsPlugin says that Argo CD may have a plugin with SOPS that takes sources without being named in them.
	sopsPlugin bool
	// declared are the variables that the user gave each cluster.
	declared map[string]map[string]string
	// secrets are the values that variables have taken from Secrets.
	secrets map[string]bool
	// ofKind indexes known.
	ofKind map[string][]objectKey
	// replaced has the earlier value, or nil, of each key that was set since forNow.
	replaced map[objectKey]map[string]any
}

// injector is a webhook that many home clusters run. What it adds is not in the Kustomizations of the repository.
const injector = "kustomize-mutating-webhook"

func referable(kind string) bool {
	return slices.Contains([]string{"ConfigMap", "Secret", "GitRepository", "OCIRepository", "Bucket", "ArtifactGenerator", flux.KindInputProvider.Name()}, kind)
}

func (o *objects) add(cluster string, object map[string]any) {
	if kind := values.StringAt(object, "kind"); referable(kind) {
		key := keyIn(cluster, object)
		if o.known[key] == nil {
			o.ofKind[kind] = append(o.ofKind[kind], key)
		} else if cluster == "" && !reflect.DeepEqual(o.known[key], object) {
			o.disputed[key] = true
		}
		if _, noted := o.replaced[key]; !noted && o.replaced != nil {
			o.replaced[key] = o.known[key]
		}
		o.known[key] = object
	}
}

// forNow returns a function that takes back all that is added until it is called.
func (o *objects) forNow() (undo func()) {
	ofKind := maps.Clone(o.ofKind)
	o.replaced = map[objectKey]map[string]any{}
	return func() {
		for key, earlier := range o.replaced {
			if o.known[key] = earlier; earlier == nil {
				delete(o.known, key)
			}
		}
		o.ofKind, o.replaced = ofKind, nil
	}
}

// has reports whether some file has an object of that name already.
func (o *objects) has(object map[string]any) bool { return o.known[keyIn("", object)] != nil }

func keyIn(cluster string, object map[string]any) objectKey {
	return objectKey{cluster, values.StringAt(object, "kind"), values.StringAt(object, "metadata", "namespace"), values.StringAt(object, "metadata", "name")}
}

// find returns an object of the cluster, or else one from any file. The next pass prefers what the cluster has by then.
func (o *objects) find(key objectKey) map[string]any {
	for _, cluster := range []string{key.cluster, ""} {
		for _, namespace := range []string{key.namespace, ""} {
			if found := o.known[objectKey{cluster, key.kind, namespace, key.name}]; found != nil {
				return found
			}
		}
		o.missing[key] = true
	}
	return nil
}

// resolved reports whether an object has been found since it was looked up.
func (o *objects) resolved() bool {
	for key := range o.missing {
		if o.known[key] != nil {
			return true
		}
	}
	return false
}

// variables collects what a Kustomization replaces. Later sources win, and inline values over all of them.
func (o *objects) variables(cluster string, k *fluxKustomization) variables {
	v := variables{known: map[string]string{}, unknown: map[string]bool{}, open: o.injected}
	if k.Spec.PostBuild != nil || o.injected {
		defer v.fill(o.declared[cluster])
	}
	if k.Spec.PostBuild == nil {
		return v
	}
	v.always = k.Spec.PostBuild.SubstituteStrategy == "Always"
	for _, reference := range k.Spec.PostBuild.SubstituteFrom {
		key := objectKey{cluster, reference.Kind, k.Metadata.Namespace, reference.Name}
		source := o.find(key)
		// Several files define this source and the cluster may get another one, so a missing variable is not reported.
		if o.known[key] == nil && o.disputed[objectKey{"", key.kind, key.namespace, key.name}] {
			v.open = true
		}
		if source == nil {
			v.open = true
			continue
		}
		// A configMapGenerator puts a file that git-crypt has locked into binaryData.
		binaryData, _ := source["binaryData"].(map[string]any)
		for name := range binaryData {
			if _, isLocked := values.DecodeLocked(values.StringAt(binaryData, name)); isLocked {
				v.set(name, values.UnknownText, false)
			}
		}
		for _, field := range []string{"data", "stringData"} {
			data, _ := values.At(source, field).(map[string]any)
			for name, value := range data {
				v.open = v.open || name == values.UnknownText
				text, _ := value.(string)
				v.set(name, text, reference.Kind == "Secret" && field == "data")
				if known := v.known[name]; known != "" && reference.Kind == "Secret" {
					o.secrets[known] = true
				}
			}
		}
	}
	for name, value := range k.Spec.PostBuild.Substitute {
		v.set(name, value, false)
	}
	return v
}

// fill sets the variables that the repository gives no value.
func (v variables) fill(declared map[string]string) {
	for name, value := range declared {
		if _, known := v.known[name]; !known {
			v.set(name, value, false)
		}
	}
}

func (v variables) set(name, value string, encoded bool) {
	delete(v.known, name)
	delete(v.unknown, name)
	if encoded {
		decoded, err := base64.StdEncoding.DecodeString(value) // A placeholder is no base64, but a generator may encode one.
		if err != nil {
			v.unknown[name] = true
			return
		}
		value = string(decoded)
	}
	if values.Unknown(value) || values.IsLocked([]byte(value)) {
		v.unknown[name] = true
		return
	}
	v.known[name] = strings.ReplaceAll(value, "\n", "")
}

// plainObject reads a document of a file as the API server would.
func plainObject(root *nodes.Node) (map[string]any, error) {
	if object := directObject(root); object != nil {
		return object, nil
	}
	text, err := nodes.Marshal(bare(root))
	if err != nil {
		return nil, fmt.Errorf("read a document: %w", err)
	}
	data, err := values.YAMLToJSON(text)
	if err != nil {
		return nil, fmt.Errorf("read a document: %w", err)
	}
	var object map[string]any
	if err := jsonnumbers.Unmarshal(data, &object); err != nil {
		return nil, fmt.Errorf("read a document: %w", err)
	}
	return object, nil
}

// anyNamespace selects the objects of all namespaces.
const anyNamespace = "*"

// all returns the objects of a kind, in the order of their names.
func (o *objects) all(cluster, kind, namespace string) []map[string]any {
	var keys []objectKey
	for _, key := range o.ofKind[kind] {
		inNamespace := key.namespace == namespace || key.namespace == "" || namespace == anyNamespace
		if (key.cluster == cluster || key.cluster == "") && inNamespace {
			keys = append(keys, key)
		}
	}
	slices.SortFunc(keys, func(a, b objectKey) int {
		return cmp.Or(cmp.Compare(a.cluster, b.cluster), cmp.Compare(a.name, b.name))
	})
	out := make([]map[string]any, 0, len(keys))
	for _, key := range keys {
		out = append(out, o.known[key])
	}
	return out
}
