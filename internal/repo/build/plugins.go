package build

import (
	"errors"
	"path"
	"slices"
	"strings"

	nodes "go.yaml.in/yaml/v3"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// plugins keeps the built-in transformers that read nothing but their own settings. All others could start a process or
// fetch a URL.
func (w *rewriter) plugins() {
	k := &w.folder.kustomization
	k.Generators = w.harmless("generators", k.Generators)
	k.Transformers = w.harmless("transformers", k.Transformers)
	k.Validators = w.harmless("validators", k.Validators)
}

func (w *rewriter) harmless(field string, entries []string) []string {
	var kept []string
	for i, entry := range entries {
		name, text, read := field+"["+index(i)+"]", []byte(entry), ""
		if full, ok := resolve(w.folder.dir, entry); ok && !strings.Contains(entry, "\n") {
			name = path.Clean(entry)
			if source, err := w.repository.file(full); err == nil {
				text, read = source.text, full
			}
		}
		roots, err := parse(text)
		_, isMalformed := errors.AsType[*values.SyntaxError](err)
		if isMalformed && read != "" {
			w.unparsed(read, err, field, index(i))
			continue
		}
		if err == nil && len(roots) == 0 && read != "" { // Kustomize accepts a file that configures no plugin.
			w.folder.reads = append(w.folder.reads, read)
			continue
		}
		if field == "generators" && w.inflates(i, entry, read, roots) {
			continue
		}
		skipped := Skipped{Name: name, Reason: "only built-in transformers without files of their own are run", Cause: causePlugin}
		if field == "generators" && w.readsKSOPS(i, skipped, read, roots) {
			continue
		}
		if err != nil || !areHarmless(roots) {
			w.notePlugin(name, text, roots)
			w.skip(skipped, field, index(i))
			continue
		}
		// Kustomize takes a text that it cannot read as a plugin for the address of a base.
		kept = append(kept, w.store(text, func(*marker) []byte { return text }))
		if read != "" {
			w.folder.reads = append(w.folder.reads, read)
		}
	}
	return kept
}

// harmlessKinds read nothing but their settings, except for the first, which may name a file.
func harmlessKinds() []string {
	return []string{
		"PatchTransformer", "AnnotationsTransformer", "HashTransformer", "ImageTagTransformer", "LabelTransformer",
		"NamespaceTransformer", "PrefixTransformer", "SuffixTransformer", "ReplicaCountTransformer", "ValueAddTransformer",
	}
}

// areHarmless is strict about how a configuration is written: Kustomize ignores the case of its keys, and of two keys of
// the same name it may take the other one.
func areHarmless(roots []*nodes.Node) bool {
	for _, root := range roots {
		if root.Kind != nodes.MappingNode || text(root, "apiVersion") != "builtin" || !slices.Contains(harmlessKinds(), text(root, "kind")) {
			return false
		}
		seen := map[string]bool{"path": true, "<<": true}
		for i := 0; i < len(root.Content); i += 2 {
			key := root.Content[i]
			lower := strings.ToLower(key.Value)
			if key.Kind != nodes.ScalarNode || seen[lower] {
				return false
			}
			seen[lower] = true
		}
	}
	return len(roots) > 0
}
