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
	names := map[string]bool{}
	for _, s := range []*Side{c.Base, c.Head} {
		secrets = append(secrets, s.Snapshot.SecretVariables...)
		for _, n := range s.Nodes {
			names[n.ID.Name], names[n.ID.Namespace], names[n.ID.Namespace+"/"+n.ID.Name] = true, true, true
			for key, value := range n.secretData() {
				if values.NamesCredential(key) {
					secrets = append(secrets, value)
				}
			}
		}
		for _, r := range s.Releases {
			if !r.Same {
				secrets = append(secrets, secretValues(r.Effective)...)
			}
		}
	}
	// A value such as existingSecret names an object.
	return diff.NewMasker(values.NewRedactor(slices.DeleteFunc(secrets, func(value any) bool {
		text, ok := value.(string)
		return ok && names[text]
	})...).Clean)
}

func secretValues(effective values.Effective) []any {
	var out []any
	for _, leaf := range effective.Leaves() {
		if leaf.Origin.Sensitive || secretPath(leaf.Path) {
			out = append(out, leaf.Value)
		}
		out = append(out, values.CredentialsIn(leaf.Value)...)
	}
	return out
}

// secretPath reports whether a value or its map is named like a credential: auth.password or secrets.db, but not secret.name.
func secretPath(path values.Path) bool {
	last := len(path) - 1
	if last < 0 {
		return false
	}
	reference := slices.Contains([]string{"name", "secretName", "key", "type", "enabled", "create", "path", "mountPath"}, path[last])
	return values.NamesCredential(path[last]) || last > 0 && !reference && values.NamesCredential(strings.TrimSuffix(path[last-1], "s"))
}

func (n *Node) secretData() map[string]string {
	if n.Kind != "Secret" {
		return nil
	}
	out := map[string]string{}
	for _, field := range []string{"data", "stringData"} {
		data, _ := n.Value(field).(map[string]any)
		for key := range data {
			decoded, _ := base64.StdEncoding.DecodeString(n.Text("data", key))
			out[key] = cmp.Or(n.Text("stringData", key), string(decoded))
		}
	}
	return out
}
