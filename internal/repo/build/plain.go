package build

import (
	"bytes"
	"slices"
	"strings"

	nodes "go.yaml.in/yaml/v3"
	"golang.org/x/text/encoding/unicode"
	jsonnumbers "k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/kustomize/api/provider"
	"sigs.k8s.io/kustomize/kyaml/resid"

	"github.com/portcullis-operator/portcullis/internal/values"
)

func isUTF16(text []byte) bool {
	return bytes.HasPrefix(text, []byte{0xff, 0xfe}) || bytes.HasPrefix(text, []byte{0xfe, 0xff})
}

// UTF8 decodes a file by its byte order mark, as kubectl and Argo CD do.
func UTF8(text []byte) []byte {
	if isUTF16(text) {
		if decoded, err := unicode.UTF16(unicode.LittleEndian, unicode.ExpectBOM).NewDecoder().Bytes(text); err == nil {
			return decoded
		}
	}
	return bytes.TrimPrefix(text, []byte("\xef\xbb\xbf"))
}

// objects returns some resources of a file as kubectl reads them, the items of lists among them. The caller reports a file that is invalid.
func (f *file) objects(wanted func(apiVersion, kind string) bool) []built {
	var out []built
	var visit func(roots []*nodes.Node)
	visit = func(roots []*nodes.Node) {
		for _, root := range roots {
			if _, items, ok := child(root, "items"); ok && strings.HasSuffix(text(root, "kind"), "List") {
				visit(items.Content)
			} else if wanted(text(root, "apiVersion"), text(root, "kind")) {
				if object, err := plainObject(root); err == nil {
					out = append(out, built{object, writtenIn(f.place(), root)})
				}
			}
		}
	}
	roots, _ := f.documents()
	visit(roots)
	return out
}

// addFile adds the resources of a file that is applied without Kustomize.
func (r *run) addFile(name string, common Resource) {
	source, err := r.repository.file(name)
	if err == nil {
		_, err = source.documents()
	}
	if err != nil {
		r.stopped(Position{File: name, Line: 1}, common.BuiltBy, obstacle{reason: err.Error(), cause: causeBuildFailed})
		return
	}
	if !r.first(common.Cluster + " " + name) {
		return
	}
	r.result.Consumed[name], common.Inputs = true, []string{name}
	for _, found := range source.objects(func(_, kind string) bool { return kind != "" }) {
		delete(found.object, "sops")
		common.Object, common.origins = found.object, found.origins
		r.add(common)
	}
}

// untransformed returns the resources of folders that only list them. Kustomize compares each resource with all others, which takes
// seconds for the thousands that such a folder can have. Whatever is unusual is left to Kustomize.
func (p *planner) untransformed(folders []*folder) ([]built, bool) {
	for _, f := range folders {
		k := f.kustomization
		k.Resources, k.MetaData = nil, nil
		above := func(base string) bool { return isBelow(f.dir, base) }
		if k.CheckEmpty() == nil || len(k.EnforceFields()) > 0 || slices.ContainsFunc(f.bases, above) {
			return nil, false
		}
	}
	var out []built
	seen := map[string]bool{}
	unique := func(key string) bool { defer func() { seen[key] = true }(); return !seen[key] }
	var visit func(name string) bool
	visit = func(name string) bool {
		if base := p.folders[name]; base != nil {
			return unique(name) && every(base.entries, visit)
		}
		found, ok := p.repository.known[name].resources()
		out = append(out, found...)
		return ok && every(found, func(b built) bool { return unique(identity(b.object)) })
	}
	ok := every(folders[0].entries, visit)
	return out, ok
}

// identity is the same for all resources that Kustomize may take for one. It ignores the namespace of a built-in cluster-wide kind.
func identity(object map[string]any) string {
	kustomizeState.Lock()
	defer kustomizeState.Unlock()
	group, version := resid.ParseGroupVersion(values.StringAt(object, "apiVersion"))
	id := resid.NewResIdWithNamespace(resid.NewGvk(group, version, values.StringAt(object, "kind")), values.StringAt(object, "metadata", "name"), values.StringAt(object, "metadata", "namespace"))
	return id.Gvk.String() + " " + id.EffectiveNamespace() + " " + id.Name
}

func every[T any](items []T, holds func(T) bool) bool {
	return !slices.ContainsFunc(items, func(item T) bool { return !holds(item) })
}

// resources reads a file as Kustomize does, and reports whether that is all Kustomize would do to it.
func (f *file) resources() ([]built, bool) {
	if bytes.Contains(f.text, []byte("config.kubernetes.io/")) || bytes.Contains(f.text, []byte("config.k8s.io/")) {
		return nil, false
	}
	// Kustomize splits a file by its own rules, which agree with YAML's for bare separators.
	bare := bytes.Count(f.text, []byte("\n---")) == bytes.Count(f.text, []byte("\n---\n")) && !bytes.Contains(f.text, []byte("\n..."))
	ordinary := bare && !isUTF16(f.text) && (len(f.roots) == 1 || !bytes.ContainsAny(f.text, "&\r"))
	out := make([]built, len(f.roots))
	for i, root := range f.roots {
		if out[i] = (built{directResource(root), writtenIn(f.place(), root)}); out[i].object == nil || !ordinary {
			return f.readByKustomize()
		}
	}
	return out, true
}

func (f *file) readByKustomize() (out []built, ok bool) {
	kustomizeState.Lock()
	defer kustomizeState.Unlock()
	defer func() { ok = recover() == nil && ok }()
	read, err := provider.NewDefaultDepProvider().GetResourceFactory().SliceFromBytes(f.text)
	if err != nil || len(read) != len(f.roots) {
		return nil, false
	}
	for i, resource := range read {
		var object map[string]any
		if resource.SetAnnotations(resource.GetAnnotations()) != nil || resource.GetKind() != text(f.roots[i], "kind") {
			return nil, false
		}
		if data, err := resource.MarshalJSON(); err != nil || jsonnumbers.Unmarshal(data, &object) != nil {
			return nil, false
		}
		out = append(out, built{object, writtenIn(f.place(), f.roots[i])})
	}
	return out, true
}
