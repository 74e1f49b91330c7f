package repo

import (
	"bytes"
	"encoding/json"
	"sync"

	nodes "go.yaml.in/yaml/v3"
	jsonnumbers "k8s.io/apimachinery/pkg/util/json"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Parses is the kind of result under which a memo.Cache counts the documents that were parsed outside a build.
const Parses = "parsed document"

// parsed is the content of a document. All documents with the same text share it.
type parsed struct {
	value any
	err   error
	// node parses the text again for the positions of its fields, which few documents are asked
	// for. Its result may be nil.
	node func() *nodes.Node
	// uniqueKeys says that no map has a key twice. If it is false, only the node tells.
	uniqueKeys bool
}

func parseDocument(text []byte) parsed {
	out := parsed{node: sync.OnceValue(func() *nodes.Node {
		var root nodes.Node
		if positions, err := values.YAMLNodes(
			text,
		); err == nil && positions.Decode(&root) == nil &&
			len(root.Content) > 0 {
			return root.Content[0]
		}
		return nil
	})}
	data := text
	if trimmed := bytes.TrimSpace(text); len(trimmed) == 0 || !json.Valid(trimmed) {
		if object, ok := values.PlainObject(text); ok {
			out.value = object
			out.uniqueKeys = true
			return out
		}
		data, out.err = values.YAMLToJSON(text)
		if out.err != nil {
			return out
		}
	}

	out.err = jsonnumbers.Unmarshal(data, &out.value)
	return out
}

// Memo returns the cache that the snapshot shares with other revisions. The snapshot and the result may be nil.
func (r *Snapshot) Memo() *memo.Cache {
	if r == nil || r.options.Cache == nil {
		return nil
	}
	return r.options.Cache.Memo
}
