package storeddata

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// railsKeysFile is the entry of the Rails Secret that the chart's hook fills and the pods mount.
const railsKeysFile = "secrets.yml"

// liveKeySecret is a Secret with encryption or host keys, as it was read from the API server.
type liveKeySecret struct {
	KeySecret
	// keys are the keys in plain text. They must never be logged or stored.
	keys []string
	// resourceVersion is empty if the Secret does not exist.
	resourceVersion string
}

// readKeySecret reads the named Secret, and fills in the fields that depend on its content.
// A missing Secret is not an error.
func (o Observer) readKeySecret(ctx context.Context, inst Instance, secret KeySecret) (liveKeySecret, error) {
	live, err := o.readSecret(ctx, inst.Core.Namespace, secret.Name)
	if err != nil {
		return liveKeySecret{}, err
	}

	exists := live.ResourceVersion != ""
	filled := hasAnyValue(live)
	keys := keysIn(secret, live.Data)

	secret.Empty = exists && !filled
	if secret.Rails {
		secret.Present = len(live.Data[railsKeysFile]) > 0
		secret.ListedTwice = lastRepeatedField(keys)
	} else {
		secret.Present = filled
	}

	return liveKeySecret{KeySecret: secret, keys: keys, resourceVersion: live.ResourceVersion}, nil
}

// isSecretFilled reports whether a Secret exists and has a value. An empty Secret could be filled with new keys.
func (o Observer) isSecretFilled(ctx context.Context, namespace, name string) (bool, error) {
	secret, err := o.readSecret(ctx, namespace, name)
	if err != nil {
		return false, err
	}
	return hasAnyValue(secret), nil
}

// readSecret reads a Secret from the API server. It returns an empty Secret if none exists.
func (o Observer) readSecret(ctx context.Context, namespace, name string) (*corev1.Secret, error) {
	secret := &corev1.Secret{}
	err := o.Reader.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, secret)
	if client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("look for Secret %s: %w", name, err)
	}
	return secret, nil
}

func hasAnyValue(secret *corev1.Secret) bool {
	for _, value := range secret.Data {
		if len(value) > 0 {
			return true
		}
	}
	return false
}

// keysIn extracts the keys from the data of a Secret.
// The Rails Secret has all its keys in one file. In any other Secret, each value is a key.
func keysIn(secret KeySecret, data map[string][]byte) []string {
	if secret.Rails {
		return railsKeys(data[railsKeysFile])
	}

	var keys []string
	for _, value := range data {
		if len(value) > 0 {
			keys = append(keys, string(value))
		}
	}
	return keys
}

// railsKeyFields returns the fields of the Rails Secret that stored data is encrypted or signed with.
// The file cannot be compared as a whole, because the chart's hook rewrites it: the hook keeps these fields, adds
// missing fields, and drops unknown fields.
func railsKeyFields() []string {
	return []string{
		"secret_key_base",
		"otp_key_base",
		"db_key_base",
		"encrypted_settings_key_base",
		"active_record_encryption_primary_key",
		"active_record_encryption_deterministic_key",
		"active_record_encryption_key_derivation_salt",
	}
}

// railsKeys returns each key of a secrets.yml in the form FIELD=JSON. An invalid file has no keys.
// For example, `production: {db_key_base: a}` gives `db_key_base="a"`.
// The stored digests are computed from this form, so it must not change.
func railsKeys(file []byte) []string {
	encoded, err := values.YAMLToJSON(file)
	if err != nil {
		return nil
	}

	var content struct {
		Production map[string]json.RawMessage `json:"production"`
	}
	if err := json.Unmarshal(encoded, &content); err != nil {
		return nil
	}

	var keys []string
	for _, field := range railsKeyFields() {
		value, found := content.Production[field]
		if !found {
			continue
		}

		// A field holds either one key, or a list to which a rotation appends.
		var entries []json.RawMessage
		if err := json.Unmarshal(value, &entries); err != nil {
			entries = []json.RawMessage{value}
		}

		for _, entry := range entries {
			if string(entry) != `""` {
				keys = append(keys, field+"="+string(entry))
			}
		}
	}

	return keys
}

// railsFieldOf returns the field name of a key that railsKeys has returned.
func railsFieldOf(key string) string {
	field, _, _ := strings.Cut(key, "=")
	return field
}

// lastRepeatedField returns the last field that has several keys in a result of railsKeys, or "".
func lastRepeatedField(keys []string) string {
	repeated := ""
	for i := 1; i < len(keys); i++ {
		if field := railsFieldOf(keys[i]); field == railsFieldOf(keys[i-1]) {
			repeated = field
		}
	}
	return repeated
}
