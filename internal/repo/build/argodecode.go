package build

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"iter"
	"strings"

	streams "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// fileRejection says why Argo CD takes no manifests from a file of a directory source.
type fileRejection struct {
	reason string
	line   int
	// isIgnored is true if Argo CD takes the file for something else, such as Helm values, and goes on.
	// Otherwise the file fails the whole source.
	isIgnored bool
}

// decodeAsArgoCD decodes a file of a directory source as Argo CD does. It returns nil if the file is accepted.
func decodeAsArgoCD(name string, content []byte) *fileRejection {
	if strings.HasSuffix(name, ".json") {
		return decodeJSONManifest(content)
	}
	return decodeYAMLManifests(content)
}

// decodeJSONManifest rejects a JSON file unless it holds exactly one manifest.
func decodeJSONManifest(content []byte) *fileRejection {
	var object map[string]any
	if err := json.Unmarshal(content, &object); err != nil || object == nil {
		return &fileRejection{reason: "the file is not one JSON object", line: 1}
	}

	if reason := describeInvalidManifest(object); reason != "" {
		return &fileRejection{reason: reason, line: 1}
	}
	return nil
}

// decodeYAMLManifests rejects a YAML file at its first document that is not a manifest.
func decodeYAMLManifests(content []byte) *fileRejection {
	// Argo CD ignores an invalid file if it does not look like a manifest and no manifest precedes the mistake.
	isIgnored := !looksLikeManifest(content)
	offset := 0

	for document, err := range splitAsArgoCD(content) {
		// The reader gives no positions, so the document is looked up in the rest of the file.
		if distance := bytes.Index(content[offset:], bytes.TrimSpace(document)); distance >= 0 {
			offset += distance
		}
		line := 1 + bytes.Count(content[:offset], []byte("\n"))

		if err == nil {
			document, err = values.YAMLToJSON(document)
		}
		if err != nil {
			return &fileRejection{reason: "the file is not valid YAML", line: line, isIgnored: isIgnored}
		}

		var object map[string]any
		if err := json.Unmarshal(document, &object); err != nil {
			return &fileRejection{reason: "the document is not a map", line: line, isIgnored: isIgnored}
		}
		if object == nil {
			continue // The document is empty.
		}

		if values.StringAt(object, "kind") != "" {
			isIgnored = false
		}
		if reason := describeInvalidManifest(object); reason != "" {
			return &fileRejection{reason: reason, line: line, isIgnored: isIgnored}
		}
	}

	return nil
}

// looksLikeManifest is Argo CD's test for whether a file that it cannot decode was meant as a manifest.
func looksLikeManifest(content []byte) bool {
	return bytes.Contains(content, []byte("apiVersion:")) &&
		bytes.Contains(content, []byte("kind:")) &&
		bytes.Contains(content, []byte("metadata:"))
}

// describeInvalidManifest says why an object cannot be applied, or returns "" if it can.
func describeInvalidManifest(object map[string]any) string {
	kind := values.StringAt(object, "kind")
	if kind == "" {
		return "the document has no kind"
	}

	apiVersion := values.StringAt(object, "apiVersion")
	isUnversionedKustomization := kind == types.KustomizationKind && apiVersion == ""
	if isUnversionedKustomization || strings.HasPrefix(apiVersion, "kustomize.config.k8s.io/") {
		return "the kustomization file is taken for a manifest, since a directory source does not run Kustomize"
	}
	return ""
}

// splitAsArgoCD yields the documents of a file. It stops after yielding an error.
func splitAsArgoCD(content []byte) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		readNext := newDocumentReader(content)
		for {
			document, err := readNext()
			if errors.Is(err, io.EOF) {
				return
			}
			if !yield(document, err) || err != nil {
				return
			}
		}
	}
}

// newDocumentReader returns a function that reads the next document of a JSON stream, or else of a YAML file.
func newDocumentReader(content []byte) func() ([]byte, error) {
	if !streams.IsJSONBuffer(content) || !isJSONStream(content) {
		return streams.NewYAMLReader(bufio.NewReader(bytes.NewReader(content))).Read
	}

	decoder := json.NewDecoder(bytes.NewReader(content))
	return func() ([]byte, error) {
		var document json.RawMessage
		err := decoder.Decode(&document)
		return document, err //nolint:wrapcheck // The text of the error is never shown.
	}
}

// isJSONStream reports whether the whole content is a sequence of valid JSON values.
func isJSONStream(content []byte) bool {
	decoder := json.NewDecoder(bytes.NewReader(content))
	for {
		var value json.RawMessage
		if err := decoder.Decode(&value); err != nil {
			return errors.Is(err, io.EOF)
		}
	}
}
