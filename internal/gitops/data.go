package gitops

import (
	"encoding/base64"

	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// state says what is known of a value.
type state int

const (
	// known is a text that can be read.
	known state = iota
	// absent is a key that is not there.
	absent
	// concealed is a text that only the cluster knows: encrypted, or put in by a variable.
	concealed
	// elsewhere is a key that must exist, in an object that is not among the files.
	elsewhere
)

// dataOf returns a key of a ConfigMap or a Secret.
func dataOf(resource fields, kind, key string) (string, state) {
	if other := resource.text("kind"); other != "" && other != kind {
		return "", concealed // A controller makes it from this resource.
	}
	if _, isLocked := values.DecodeLocked(resource.sub("binaryData").text(key)); isLocked {
		return "", concealed // A configMapGenerator has read an encrypted file.
	}
	if kind != "Secret" {
		return textOf(resource.sub("data"), key)
	}
	if text, state := textOf(resource.sub("stringData"), key); state != absent {
		return text, state
	}
	text, state := textOf(resource.sub("data"), key)
	if state != known {
		return "", state
	}
	decoded, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return "", concealed // The API server refuses it, and says so.
	}
	if flux.HidesStructure(string(decoded)) || values.IsLocked(decoded) {
		return "", concealed // A secretGenerator has read an encrypted file.
	}
	return string(decoded), known
}

func textOf(data fields, key string) (string, state) {
	value, there := data[key]
	text, _ := value.(string)
	switch {
	case !there && data[values.UnknownText] != nil: // A generator has read an env file that is not known.
		return "", concealed
	case !there:
		return "", absent
	case values.IsPlaceholder(text), values.IsLocked([]byte(text)):
		return "", concealed
	}
	return text, known
}
