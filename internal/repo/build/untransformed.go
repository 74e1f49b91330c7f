package build

import (
	"bytes"
	"strconv"

	nodes "go.yaml.in/yaml/v3"
	jsonnumbers "k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/kustomize/api/provider"
	"sigs.k8s.io/kustomize/kyaml/resid"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// untransformed is a fast path for folders that only list resources and bases, and transform nothing.
// Kustomize compares each resource with all others, which takes seconds for the thousands that such a folder can have.
// It returns false for anything unusual, and the caller must then run Kustomize.
func (p *planner) untransformed(folders []*folder) ([]built, bool) {
	if !every(folders, (*folder).onlyListsResources) {
		return nil, false
	}

	key := memo.Sum("listed", digestAsWritten(folders))
	resources, err := p.repository.cache.loadOrBuild(key, func() ([]resource, error) {
		collector := resourceCollector{planner: p, seen: map[string]bool{}}
		if ok := collector.addFolder(folders[0]); !ok {
			return nil, errBuild
		}
		return collector.resources, nil
	})
	if err != nil {
		return nil, false
	}

	outputs := make([]built, len(resources))
	for i, listed := range resources {
		source := p.repository.known[listed.file]
		if source == nil {
			return nil, false // The cached entry may name a remote file by another URL.
		}
		outputs[i] = built{shared: listed.shared, origins: lazyOrigins(source, listed.document)}
	}
	return outputs, true
}

// onlyListsResources reports whether the folder has a valid kustomization with no setting except "resources".
func (f *folder) onlyListsResources() bool {
	settings := f.kustomization
	settings.Resources = nil
	settings.MetaData = nil
	if hasSettings(&settings) || len(settings.EnforceFields()) > 0 {
		return false
	}

	// Kustomize takes a base that contains its overlay for a cycle.
	return !isInAnyFolder(f.dir, f.bases)
}

// lazyOrigins locates the fields of one document of a file. The file is only parsed if a position is asked for.
func lazyOrigins(source *file, documentIndex string) *resourceOrigins {
	return &resourceOrigins{derived: func(field values.Path) *origin {
		i, _ := strconv.Atoi(documentIndex) // The cache stores the index as a string.
		return writtenIn(source.place(), source.roots()[i]).origin(field)
	}}
}

// resourceCollector concatenates the resources of a folder and its bases.
// Its methods return false if Kustomize must build the folder, for example to report a duplicate.
type resourceCollector struct {
	planner   *planner
	resources []resource
	// seen holds the paths of the bases and the IDs of the resources that were added.
	seen map[string]bool
}

func (c *resourceCollector) addFolder(f *folder) bool {
	for _, entry := range f.entries {
		if ok := c.addEntry(entry); !ok {
			return false
		}
	}
	return true
}

// addEntry adds the resources of a base or of a file.
func (c *resourceCollector) addEntry(name string) bool {
	if baseFolder := c.planner.folders[name]; baseFolder != nil {
		if c.seen[name] {
			return false
		}
		c.seen[name] = true
		return c.addFolder(baseFolder)
	}

	manifests, ok := c.planner.repository.known[name].readResources()
	if !ok {
		return false
	}

	for i, manifest := range manifests {
		id := kustomizeID(manifest)
		if c.seen[id] {
			return false
		}
		c.seen[id] = true

		listed := resource{object: manifest, file: name, document: strconv.Itoa(i)}
		c.resources = append(c.resources, listed)
	}
	return true
}

// kustomizeID returns a key that is equal for resources that Kustomize may take for duplicates.
// It ignores the namespace of a built-in cluster-scoped kind.
func kustomizeID(object map[string]any) string {
	unlock := kustomizeState.builtIn()
	defer unlock()

	group, version := resid.ParseGroupVersion(values.StringAt(object, "apiVersion"))
	gvk := resid.NewGvk(group, version, values.StringAt(object, "kind"))
	name := values.StringAt(object, "metadata", "name")
	namespace := values.StringAt(object, "metadata", "namespace")

	id := resid.NewResIdWithNamespace(gvk, name, namespace)
	return id.Gvk.String() + " " + id.EffectiveNamespace() + " " + id.Name
}

// readResources reads a file as Kustomize does. It returns false if Kustomize may do more than read the file.
func (f *file) readResources() ([]map[string]any, bool) {
	// Annotations such as config.kubernetes.io/local-config change the output of a build.
	if bytes.Contains(f.text, []byte("config.kubernetes.io/")) || bytes.Contains(f.text, []byte("config.k8s.io/")) {
		return nil, false
	}

	documents, _ := parse(f.text) // The file was parsed when it was added to its folder.
	isSplitAlike := isSplitLikeYAML(f.text, len(documents))

	manifests := make([]map[string]any, len(documents))
	for i, document := range documents {
		manifests[i] = directResource(document)
		if manifests[i] == nil || !isSplitAlike {
			return f.readByKustomize(documents)
		}
	}
	return manifests, true
}

// isSplitLikeYAML reports whether Kustomize certainly finds the same documents in a file as a YAML parser does.
// Kustomize splits a file by its own rules, which agree with YAML for lines that hold only "---".
func isSplitLikeYAML(content []byte, documentCount int) bool {
	hasOnlyBareSeparators := bytes.Count(content, []byte("\n---")) == bytes.Count(content, []byte("\n---\n"))
	hasEndMarker := bytes.Contains(content, []byte("\n..."))
	if !hasOnlyBareSeparators || hasEndMarker || isUTF16(content) {
		return false
	}

	// Anchors and carriage returns can only make a difference between documents.
	return documentCount == 1 || !bytes.ContainsAny(content, "&\r")
}

// readByKustomize decodes a file with Kustomize's own parser. It returns false if that fails or panics,
// or if the objects do not correspond one to one to the documents, as with a List.
func (f *file) readByKustomize(documents []*nodes.Node) (manifests []map[string]any, ok bool) {
	unlock := kustomizeState.builtIn()
	defer unlock()
	defer func() {
		if recover() != nil {
			ok = false
		}
	}()

	resources, err := provider.NewDefaultDepProvider().GetResourceFactory().SliceFromBytes(f.text)
	if err != nil || len(resources) != len(documents) {
		return nil, false
	}

	for i, parsed := range resources {
		// A build writes the annotations back, which turns their values into strings.
		if err := parsed.SetAnnotations(parsed.GetAnnotations()); err != nil {
			return nil, false
		}
		if parsed.GetKind() != text(documents[i], "kind") {
			return nil, false
		}

		data, err := parsed.MarshalJSON()
		if err != nil || hasNumberKey(parsed.YNode()) {
			return nil, false
		}

		var manifest map[string]any
		if err := jsonnumbers.Unmarshal(data, &manifest); err != nil {
			return nil, false
		}
		manifests = append(manifests, manifest)
	}

	return manifests, true
}
