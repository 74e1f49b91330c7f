package storeddata

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// keyDigests are the stored digests of the keys of an instance.
type keyDigests struct {
	release.Digests
	// KeyDigests are empty if the stored ones are those of an earlier resource and not inherited: a
	// new installation has new keys.
	release.KeyDigests
	inherited bool
}

// readDigests returns nil if a foreign Secret has the name of the digests.
func (o Observer) readDigests(ctx context.Context, inst Instance) (*keyDigests, error) {
	stored, err := release.ReadDigests(ctx, o.Reader.Live, inst.Owner.Release)
	if stored == nil {
		return nil, err
	}
	out := &keyDigests{Digests: *stored, inherited: inst.Recovered}
	if stored.Keys != nil && (inst.Recovered || stored.Keys.By == inst.UID()) {
		out.KeyDigests = *stored.Keys
	}
	return out, nil
}

func (g Guard) writeDigests(
	ctx context.Context,
	inst Instance,
	read *keyDigests,
	secrets map[string][]string,
	fields map[string]string,
) error {
	next := read.Digests
	next.Keys = &release.KeyDigests{By: inst.UID(), Secrets: secrets, Fields: fields}
	_, err := g.Engine.WriteDigests(ctx, inst.Instance, next)
	return err
}

// Of returns the sorted digests of keys.
func (d *keyDigests) Of(keys []string) []string {
	out := make([]string, len(keys))
	for i, key := range keys {
		mac := hmac.New(sha256.New, []byte(d.Salt))
		mac.Write([]byte(key))
		out[i] = hex.EncodeToString(mac.Sum(nil))
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// railsKeyFields are the fields of the Rails Secret that stored data is encrypted or signed with.
// The chart's hook rewrites the file: it keeps these, adds those that are missing, and drops any
// that it does not know.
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

// railsKeys returns each key of the file with the name of its field. A field may be a list, to
// which a rotation appends.
func railsKeys(file []byte) []string {
	var content struct {
		Production map[string]json.RawMessage `json:"production"`
	}
	if text, err := values.YAMLToJSON(file); err != nil || json.Unmarshal(text, &content) != nil {
		return nil
	}

	var keys []string
	for _, field := range railsKeyFields() {
		var list []json.RawMessage
		if written, found := content.Production[field]; found && json.Unmarshal(written, &list) != nil {
			list = []json.RawMessage{written}
		}
		for _, key := range list {
			if string(key) != `""` {
				keys = append(keys, field+"="+string(key))
			}
		}
	}

	return keys
}

// fieldOf returns the field of an entry of railsKeys.
func fieldOf(key string) string {
	field, _, _ := strings.Cut(key, "=")
	return field
}

// readKeySecret reads a Secret, and returns it with its keys and its resource version.
func (o Observer) readKeySecret(
	ctx context.Context,
	inst Instance,
	secret KeySecret,
) (_ KeySecret, keys []string, resourceVersion string, err error) {
	var live corev1.Secret
	if err := o.Reader.Live.Get(ctx, client.ObjectKey{
		Namespace: inst.Core.Namespace,
		Name:      secret.Name,
	}, &live); client.IgnoreNotFound(err) != nil {
		return secret, nil, "", fmt.Errorf("look for Secret %s: %w", secret.Name, err)
	}

	secret.Empty = live.ResourceVersion != ""
	for key, value := range live.Data {
		if len(value) > 0 {
			secret.Empty = false
			secret.Present = secret.Present || !secret.Rails || key == railsKeysFile
		}
	}

	keys = keysIn(secret, live.Data)
	for i := 1; secret.Rails && i < len(keys); i++ {
		if fieldOf(keys[i]) == fieldOf(keys[i-1]) {
			secret.ListedTwice = fieldOf(keys[i])
		}
	}

	return secret, keys, live.ResourceVersion, nil
}

// keysIn returns the keys in the data of a Secret.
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

// hasOtherKeys compares the digests of a Secret with its earlier ones. Rails needs every key. Host
// keys and unseal keys are rotated one by one, so there a single one that is left shows that the
// Secret was not replaced.
func hasOtherKeys(secret KeySecret, before, now []string) bool {
	kept := slices.DeleteFunc(slices.Clone(before), func(digest string) bool { return !slices.Contains(now, digest) })
	return secret.Present && len(kept) < len(before) && (secret.Rails || len(kept) == 0)
}

// compareKeys notes which of the Secrets have other keys than before. Keys has the content of those
// that are compared, by name.
func (o Observer) compareKeys(ctx context.Context, inst Instance, seen *seenKeys, keys map[string][]string) error {
	if !slices.ContainsFunc(seen.secrets, func(s KeySecret) bool { return s.Present || s.Recorded }) {
		return nil
	}

	stored, err := o.readDigests(ctx, inst)
	if stored == nil {
		return err
	}

	seen.stored = stored
	seen.digests = map[string][]string{}
	for i, secret := range seen.secrets {
		content, compared := keys[secret.Name]
		if !compared {
			continue
		}
		seen.digests[secret.Name] = stored.Of(content)
		seen.secrets[i].OtherKeys = hasOtherKeys(secret, stored.Secrets[secret.Name], seen.digests[secret.Name])
		if secret.Rails {
			seen.noteFields(&seen.secrets[i], content)
		}
	}

	return nil
}

// noteFields notes the field of each Rails key, and the fields whose earlier keys are gone.
func (s *seenKeys) noteFields(rails *KeySecret, keys []string) {
	s.fields = map[string]string{}
	for _, key := range keys {
		s.fields[s.stored.Of([]string{key})[0]] = fieldOf(key)
	}
	filled := slices.Collect(maps.Values(s.fields))
	for _, digest := range s.stored.Secrets[rails.Name] {
		field := s.stored.Fields[digest]
		if s.fields[digest] == "" && field != "" && !slices.Contains(rails.LostFields, field) {
			rails.LostFields = append(rails.LostFields, field)
			rails.Incomplete = rails.Incomplete || !slices.Contains(filled, field)
		}
	}
	slices.Sort(rails.LostFields)
}

// recordDigests stores the digests of the keys that are sound or accepted. A Secret that is lost
// keeps its earlier ones.
func (g Guard) recordDigests(ctx context.Context, inst Instance, seen seenKeys, givenUp []string) error {
	if seen.stored == nil || (len(givenUp) == 0 && (inst.Suspended() || inst.Recovered)) {
		return nil
	}

	next := map[string][]string{}
	fields := map[string]string{}
	for _, secret := range seen.secrets {
		digests, compared := seen.digests[secret.Name]
		lost := !secret.Present || secret.OtherKeys
		accepted := slices.Contains(givenUp, secret.Name)
		if compared && lost && !accepted {
			digests = seen.stored.Secrets[secret.Name]
		}
		if len(digests) > 0 {
			next[secret.Name] = digests
		}

		for _, digest := range digests {
			if field := cmp.Or(seen.fields[digest], seen.stored.Fields[digest]); field != "" {
				fields[digest] = field
			}
		}
	}

	if maps.EqualFunc(next, seen.stored.Secrets, slices.Equal) && maps.Equal(fields, seen.stored.Fields) {
		return nil
	}

	err := g.writeDigests(ctx, inst, seen.stored, next, fields)
	seen.expired = true // The next reconcile reads the Secrets again. They still wake the instance.
	g.Cache.keys.Store(client.ObjectKeyFromObject(inst.Core), seen)
	if err != nil && len(givenUp) == 0 {
		logf.FromContext(ctx).Error(err, "new keys are not on record until the next reconcile")
		return nil
	}

	return err
}
