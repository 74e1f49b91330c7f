package repo

import (
	"bytes"
	"encoding/json"
	"sync"

	nodes "go.yaml.in/yaml/v3"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Parses is the label under which a memo.Cache counts the documents that were parsed outside a build.
const Parses = "parsed document"

// parsed is the result of parsing one YAML or JSON document. It is cached and shared by all documents with the same
// text, so it must not be changed.
type parsed struct {
	// value is the decoded content. It is nil for an empty document.
	value any
	// err is set if the text cannot be decoded.
	err error
	// node returns the YAML syntax tree, which has the positions of the fields, or nil if there is none.
	// Few documents need positions, so the tree is parsed on first use.
	node func() *nodes.Node
	// uniqueKeys is true if no map repeats a key. If it is false, only the syntax tree can tell.
	uniqueKeys bool
}

// parseDocument decodes a YAML or JSON document into the types of an unstructured Kubernetes object.
func parseDocument(text []byte) parsed {
	node := sync.OnceValue(func() *nodes.Node { return parseSyntaxTree(text) })

	jsonText := text
	if !json.Valid(bytes.TrimSpace(text)) {
		// Simple YAML can be decoded directly, without a conversion to JSON.
		if object, ok := values.PlainObject(text); ok {
			return parsed{value: object, node: node, uniqueKeys: true}
		}

		converted, err := values.YAMLToJSON(text)
		if err != nil {
			return parsed{err: err, node: node}
		}
		jsonText = converted
	}

	// Unlike encoding/json, this decoder keeps whole numbers as int64.
	var value any
	err := utiljson.Unmarshal(jsonText, &value)

	return parsed{value: value, err: err, node: node}
}

// parseSyntaxTree returns the top node of a YAML document, or nil if the document is empty or invalid.
func parseSyntaxTree(text []byte) *nodes.Node {
	decoder, err := values.YAMLNodes(text)
	if err != nil {
		return nil
	}

	var document nodes.Node
	if err := decoder.Decode(&document); err != nil || len(document.Content) == 0 {
		return nil
	}

	return document.Content[0]
}

// Memo returns the cache that the snapshot shares with other revisions.
// It returns nil if the snapshot is nil or has no cache.
func (r *Snapshot) Memo() *memo.Cache {
	if r == nil || r.options.Cache == nil {
		return nil
	}

	return r.options.Cache.Memo
}
