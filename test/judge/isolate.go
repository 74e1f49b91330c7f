package judge

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/test/flux"
)

const chartsURL = "https://charts.example.com"

var (
	namespaceField = regexp.MustCompile(
		`\b(?:namespace|targetNamespace|storageNamespace)"?: ["']?([a-z][a-z0-9-]*)["']?\s*(?:[,}\n]|$)`,
	)
	gitURL = regexp.MustCompile(`https://git\.example\.com/[\w/.-]+`)
)

// isolation lets scenarios share a cluster. It appends a tag to each name that is global in a cluster, wherever that
// word occurs, and removes the tag from what was observed. The command sees the scenario as it was written.
type isolation struct {
	tag string
	// namespaces are all that the scenario names, and assumed those that it does not create. Both have the tag.
	namespaces, assumed []string
	// global are the objects without a namespace that hold data, with the tag.
	global []object
	words  *regexp.Regexp
}

// isolate finds the cluster-wide names of a scenario: namespaces, API groups and cluster-scoped objects.
func isolate(s Scenario, tag string) isolation {
	named := map[string]bool{}
	created := map[string]bool{}
	words := map[string]bool{}
	var global []object
	for _, files := range []flux.Files{s.Old, s.New, s.Published} {
		for _, text := range files {
			for _, match := range namespaceField.FindAllStringSubmatch(text, -1) {
				named[match[1]] = true
			}
		}
		for _, d := range documents(files) {
			switch d.kind() {
			case "Namespace":
				named[d.name()] = true
				created[d.name()] = true
				global = append(global, reference("v1", d.kind(), "", d.name()).Object)
			case "CustomResourceDefinition":
				first, _, _ := strings.Cut(d.text("spec", "group"), ".")
				words[first] = true
				global = append(global, reference("apiextensions.k8s.io/v1", d.kind(), "", d.name()).Object)
			case "StorageClass",
				"PersistentVolume",
				"ClusterRole",
				"ClusterRoleBinding",
				"PriorityClass",
				"IngressClass":
				words[d.name()] = true
			}
		}
	}

	delete(named, "default")
	delete(named, "kube-system")
	delete(words, "")
	maps.Copy(words, named)
	// Sorted, so that "shop" is tried before "shop-b" and both get the tag at the same place.
	alternatives := slices.Sorted(maps.Keys(words))
	for n, word := range alternatives {
		alternatives[n] = regexp.QuoteMeta(word)
	}

	pattern := regexp.MustCompile(`\b(?:` + strings.Join(alternatives, "|") + `)\b(?:\.argoproj\.io|:skip-file)?`)
	i := isolation{tag: tag, words: pattern}
	for _, name := range slices.Sorted(maps.Keys(named)) {
		i.namespaces = append(i.namespaces, i.tagged(name))
		if !created[name] {
			i.assumed = append(i.assumed, i.tagged(name))
		}
	}

	for _, o := range global {
		i.global = append(i.global, reference(o.text("apiVersion"), o.kind(), "", i.tagged(o.name())).Object)
	}
	return i
}

// tagged appends the tag to each cluster-wide name in a text, except in Argo CD's own keys.
func (i isolation) tagged(text string) string {
	return i.words.ReplaceAllStringFunc(text, func(word string) string {
		if strings.HasSuffix(word, ".argoproj.io") || strings.HasSuffix(word, ":skip-file") {
			return word
		}
		return word + i.tag
	})
}

// files returns a revision with the tag, and with the URLs of the test's servers.
func (i isolation) files(files flux.Files, servers *strings.Replacer) flux.Files {
	isolated := flux.Files{}
	for name, text := range files {
		isolated[i.tagged(name)] = servers.Replace(i.tagged(text))
	}
	return isolated
}

// origin returns the URL under which the manifests name their own repository.
func (s Scenario) origin() string {
	if s.Origin != "" {
		return s.Origin
	}
	for _, name := range slices.Sorted(maps.Keys(s.Old)) {
		if url := gitURL.FindString(s.Old[name]); url != "" {
			return url
		}
	}
	return "https://git.example.com/fleet.git"
}
