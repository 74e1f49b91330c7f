package compare

import (
	"cmp"
	"encoding/base64"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// newMasker collects the secrets of both revisions: values from Secrets or under the name of a credential, the variables that Flux
// takes from Secrets, and the credentials in any Secret.
func (c *Comparison) newMasker() *diff.Masker {
	var secrets []any
	plain := diff.NewMasker(func(text string) string { return text })
	names := map[string]bool{}
	for _, s := range []*side{c.base, c.head} {
		substituted := s.substitutedSecrets()
		for _, n := range s.nodes {
			names[n.id.name], names[n.id.namespace] = true, true
			for key, value := range n.secretData() {
				if substituted[n.id.name] || plain.Credential(key) {
					secrets = append(secrets, value)
				}
			}
		}
		for _, r := range s.releases {
			if !r.same {
				secrets = append(secrets, secretValues(r.Effective, plain)...)
			}
		}
	}
	// A value such as existingSecret names an object.
	return diff.NewMasker(redactor(slices.DeleteFunc(secrets, func(value any) bool {
		text, ok := value.(string)
		return ok && names[text]
	})))
}

// redactor returns a function that removes secrets from a string. One that is too short to search for must be the whole string.
func redactor(secrets []any) func(string) string {
	const shortest = 3
	whole := map[string]bool{}
	for _, secret := range secrets {
		if text, ok := secret.(string); ok && len(text) >= shortest && text != "true" && text != "false" {
			whole[text] = true
		}
	}
	inside := values.Merge(values.ReferenceTree("", "", true, map[string]any{"secrets": secrets})).Secrets()
	return func(text string) string {
		if whole[text] {
			return diff.Masked
		}
		return inside.Clean(text)
	}
}

func secretValues(effective values.Effective, plain *diff.Masker) []any {
	var out []any
	for _, leaf := range effective.Leaves() {
		if leaf.Origin.Sensitive || secretPath(leaf.Path, plain) {
			out = append(out, leaf.Value)
		}
	}
	return out
}

// secretPath reports whether a value or its map is named like a credential: auth.password or secrets.db, but not secret.name.
func secretPath(path values.Path, masker *diff.Masker) bool {
	last := len(path) - 1
	if last < 0 {
		return false
	}
	reference := slices.Contains([]string{"name", "secretName", "key", "type", "enabled", "create", "path", "mountPath"}, path[last])
	return masker.Credential(path[last]) || last > 0 && !reference && masker.Credential(strings.TrimSuffix(path[last-1], "s"))
}

func (s *side) substitutedSecrets() map[string]bool {
	out := map[string]bool{}
	for _, n := range s.nodes {
		references, _ := n.value("spec", "postBuild", "substituteFrom").([]any)
		for _, item := range references {
			reference, _ := item.(map[string]any)
			if name, ok := reference["name"].(string); ok && reference["kind"] == "Secret" {
				out[name] = true
			}
		}
	}
	return out
}

func (n *node) secretData() map[string]string {
	if n.id.kind != "Secret" {
		return nil
	}
	out := map[string]string{}
	for _, field := range []string{"data", "stringData"} {
		data, _ := n.value(field).(map[string]any)
		for key := range data {
			decoded, _ := base64.StdEncoding.DecodeString(n.text("data", key))
			out[key] = cmp.Or(n.text("stringData", key), string(decoded))
		}
	}
	return out
}
