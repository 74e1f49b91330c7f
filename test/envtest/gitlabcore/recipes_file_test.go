package gitlabcore_test

import (
	"slices"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"go.yaml.in/yaml/v3"
)

// manifestFile is a file that a reader edits. Unlike a patch, an edit can leave a key without a value.
type manifestFile struct{ text string }

// merge adds the keys of a block to the file. A value of the block replaces any value but a map.
func (f *manifestFile) merge(block string) {
	GinkgoHelper()
	root := parseNode(f.text)
	mergeNodes(root, parseNode(block))

	text, err := yaml.Marshal(root)
	Expect(err).NotTo(HaveOccurred())
	f.text = string(text)
}

// mergeValues merges a block into spec.chart.values.
func (f *manifestFile) mergeValues(block string) {
	GinkgoHelper()
	const indent = "\n      "
	f.merge("spec:\n  chart:\n    values:" + indent + strings.ReplaceAll(block, "\n", indent))
}

// removeValue is removeKey for a path below spec.chart.values.
func (f *manifestFile) removeValue(path ...string) {
	GinkgoHelper()
	f.removeKey(append([]string{"spec", "chart", "values"}, path...)...)
}

// removeKey deletes a key with its value. If that was the last line of a map, the map's own key stays, without a value.
func (f *manifestFile) removeKey(path ...string) {
	GinkgoHelper()
	root := parseNode(f.text)
	var parent *yaml.Node
	index := 0
	node := root
	for _, key := range path {
		parent, index = node, indexOfKey(node, key)
		Expect(index).NotTo(Equal(-1), "the file has no %v:\n%s", path, f.text)
		node = parent.Content[index+1]
	}

	parent.Content = slices.Delete(parent.Content, index, index+2)
	if len(parent.Content) == 0 && parent.Style != yaml.FlowStyle {
		*parent = yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null"}
	}

	text, err := yaml.Marshal(root)
	Expect(err).NotTo(HaveOccurred())
	f.text = string(text)
}

// replace replaces a text that the file must have.
func (f *manifestFile) replace(old, replacement string) {
	GinkgoHelper()
	Expect(f.text).To(ContainSubstring(old))
	f.text = strings.ReplaceAll(f.text, old, replacement)
}

func parseNode(text string) *yaml.Node {
	GinkgoHelper()
	var document yaml.Node
	Expect(yaml.Unmarshal([]byte(text), &document)).To(Succeed(), text)
	return document.Content[0]
}

func mergeNodes(target, source *yaml.Node) {
	if target.Kind != yaml.MappingNode || source.Kind != yaml.MappingNode {
		*target = *source
		return
	}

	for entry := range slices.Chunk(source.Content, 2) {
		if index := indexOfKey(target, entry[0].Value); index >= 0 {
			mergeNodes(target.Content[index+1], entry[1])
		} else {
			target.Content = append(target.Content, entry...)
		}
	}
}

// indexOfKey returns the position of a key in a map, whose content alternates between keys and values, or -1.
func indexOfKey(node *yaml.Node, key string) int {
	for index := 0; index < len(node.Content); index += 2 {
		if node.Content[index].Value == key {
			return index
		}
	}
	return -1
}
