// Package builtin knows the schemas of Kubernetes' own kinds.
//
// They come from the OpenAPI document of a release, without prose.
package builtin

import (
	"bytes"
	"compress/gzip"
	_ "embed"
	"encoding/json"
	"fmt"
)

// Release is the minor version of Kubernetes that the schemas come from.
const Release = 37

// The definitions, one JSON object a line; generate.go made them of release 1.37.
//
//go:embed definitions.json.gz
var packed []byte

// Definitions returns the schemas by the names they have in the OpenAPI document, such as io.k8s.api.core.v1.Pod.
func Definitions() (map[string]json.RawMessage, error) {
	unzipped, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, fmt.Errorf("read the schemas of Kubernetes: %w", err)
	}
	all := map[string]json.RawMessage{}
	for decoder := json.NewDecoder(unzipped); decoder.More(); {
		var line struct {
			Name   string
			Schema json.RawMessage
		}
		if err := decoder.Decode(&line); err != nil {
			return nil, fmt.Errorf("read the schemas of Kubernetes: %w", err)
		}
		all[line.Name] = line.Schema
	}
	return all, nil
}
