package build

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	nodes "go.yaml.in/yaml/v3"
	"golang.org/x/text/encoding/unicode"
	jsonnumbers "k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/kustomize/api/provider"
	"sigs.k8s.io/kustomize/kyaml/resid"

	"github.com/portcullis-operator/portcullis/internal/memo"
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

// objects returns some resources of a file as kubectl reads them. The caller reports a file that is invalid.
func (f *file) objects(wanted func(apiVersion, kind string) bool) []built {
	var out []built
	for _, root := range itemsOf(f.roots(), wanted) {
		if object, err := plainObject(root); err == nil {
			out = append(out, built{shared{object: object}, writtenIn(f.place(), root)})
		}
	}
	return out
}

// itemsOf returns the wanted documents, the items of lists among them.
func itemsOf(roots []*nodes.Node, wanted func(apiVersion, kind string) bool) []*nodes.Node {
	var out []*nodes.Node
	for _, root := range roots {
		if _, items, ok := child(root, "items"); ok && strings.HasSuffix(text(root, "kind"), "List") {
			out = append(out, itemsOf(items.Content, wanted)...)
		} else if wanted(text(root, "apiVersion"), text(root, "kind")) {
			out = append(out, root)
		}
	}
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

	r.reach(name)
	r.result.Consumed[name], common.Inputs = true, []string{name}
	for _, found := range source.objects(func(_, kind string) bool { return kind != "" }) {
		delete(found.object, "sops")
		common.Object = found.object
		common.origins = found.origins
		r.add(common)
	}
}

// untransformed returns the resources of folders that only list them. Kustomize compares each
// resource with all others, which takes seconds for the thousands that such a folder can have.
// Whatever is unusual is left to Kustomize.
func (p *planner) untransformed(folders []*folder) ([]built, bool) {
	for _, f := range folders {
		k := f.kustomization
		k.Resources = nil
		k.MetaData = nil
		above := func(base string) bool { return isBelow(f.dir, base) }
		if k.CheckEmpty() == nil || len(k.EnforceFields()) > 0 || slices.ContainsFunc(f.bases, above) {
			return nil, false
		}
	}

	resources, err := p.repository.cache.resources(
		memo.Sum("listed", copyDigest(folders[0], folders, asWritten)),
		func() ([]resource, error) {
			return p.listed(folders[0])
		},
	)
	out := make([]built, len(resources))
	for i, r := range resources {
		source := p.repository.known[r.file]
		if source == nil { // A remote file may have had another address.
			return nil, false
		}
		out[i] = built{r.shared, &resourceOrigins{derived: func(path values.Path) *origin {
			number, _ := strconv.Atoi(r.document)
			return writtenIn(source.place(), source.roots()[number]).origin(path)
		}}}
	}

	return out, err == nil
}

// listed returns the resources of a folder and its bases, or errBuild if Kustomize has to build it.
func (p *planner) listed(root *folder) ([]resource, error) {
	var out []resource
	seen := map[string]bool{}
	unique := func(key string) bool { defer func() { seen[key] = true }(); return !seen[key] }
	var visit func(name string) bool
	visit = func(name string) bool {
		if base := p.folders[name]; base != nil {
			return unique(name) && every(base.entries, visit)
		}
		objects, ok := p.repository.known[name].resources()
		for i, object := range objects {
			out = append(out, resource{shared: shared{object: object}, file: name, document: index(i)})
		}
		return ok && every(objects, func(object map[string]any) bool { return unique(identity(object)) })
	}
	if !every(root.entries, visit) {
		return nil, errBuild
	}

	return out, nil
}

// identity is the same for all resources that Kustomize may take for one. It ignores the namespace
// of a built-in cluster-wide kind.
func identity(object map[string]any) string {
	defer kustomizeState.builtIn()()
	group, version := resid.ParseGroupVersion(values.StringAt(object, "apiVersion"))
	id := resid.NewResIdWithNamespace(
		resid.NewGvk(group, version, values.StringAt(object, "kind")),
		values.StringAt(object, "metadata", "name"),
		values.StringAt(object, "metadata", "namespace"),
	)
	return id.Gvk.String() + " " + id.EffectiveNamespace() + " " + id.Name
}

func every[T any](items []T, holds func(T) bool) bool {
	return !slices.ContainsFunc(items, func(item T) bool { return !holds(item) })
}

// resources reads a file as Kustomize does, and reports whether that is all Kustomize would do to it.
func (f *file) resources() ([]map[string]any, bool) {
	if bytes.Contains(f.text, []byte("config.kubernetes.io/")) || bytes.Contains(f.text, []byte("config.k8s.io/")) {
		return nil, false
	}

	roots, _ := parse(f.text) // It was checked when it was added.
	// Kustomize splits a file by its own rules, which agree with YAML's for bare separators.
	bare := bytes.Count(f.text, []byte("\n---")) == bytes.Count(f.text, []byte("\n---\n")) &&
		!bytes.Contains(f.text, []byte("\n..."))
	ordinary := bare && !isUTF16(f.text) && (len(roots) == 1 || !bytes.ContainsAny(f.text, "&\r"))
	out := make([]map[string]any, len(roots))
	for i, root := range roots {
		out[i] = directResource(root)
		if out[i] == nil || !ordinary {
			return f.readByKustomize(roots)
		}
	}

	return out, true
}

func (f *file) readByKustomize(roots []*nodes.Node) (out []map[string]any, ok bool) {
	defer kustomizeState.builtIn()()
	defer func() { ok = recover() == nil && ok }()
	read, err := provider.NewDefaultDepProvider().GetResourceFactory().SliceFromBytes(f.text)
	if err != nil || len(read) != len(roots) {
		return nil, false
	}

	for i, resource := range read {
		var object map[string]any
		if resource.SetAnnotations(resource.GetAnnotations()) != nil || resource.GetKind() != text(roots[i], "kind") {
			return nil, false
		}
		if data, err := resource.MarshalJSON(); err != nil || jsonnumbers.Unmarshal(data, &object) != nil {
			return nil, false
		}
		out = append(out, object)
	}

	return out, true
}
