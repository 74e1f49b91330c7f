package release

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/object"
)

const (
	// digestsSuffix ends the name of the Secret that holds the digests of a release.
	digestsSuffix = "-secret-digests"
	// digestsKey is the only key in that Secret.
	digestsKey = "digests.json"
)

// Digests holds salted hashes of the Secrets that the pods of a release read. They let the operator tell
// a changed password, which needs a restart, from a changed label on its Secret. Since they are derived
// from secret data, they are stored only in a Secret of the same namespace.
type Digests struct {
	// Salt is the random key of the HMACs.
	Salt string `json:"salt"`
	// Uses has an entry for each Secret key that has existed while pods used it, indexed by "NAME/KEY".
	Uses map[string]useDigest `json:"uses"`
	// Keys is maintained by package storeddata, and is nil until that package has seen a key.
	Keys *KeyDigests `json:"keys,omitempty"`
	// Generated is maintained by package storeddata, and is nil unless a first installation generates its Rails keys.
	Generated *GeneratedKeys `json:"generated,omitempty"`
	// Secret is the Secret from which the digests were read.
	Secret *corev1.Secret `json:"-"`

	// lost lists the Secrets and keys that once existed and are now missing. Only updateDigests sets it.
	lost []secretUse
	// broken lists the Secrets and keys that once had the right format and no longer do. Only updateDigests sets it.
	broken []secretUse
}

// KeyDigests holds the digests of the keys that GitLab's stored data depends on. Unlike Digests.Uses,
// they are not updated automatically when a Secret changes.
type KeyDigests struct {
	// By is the UID of the resource that recorded the digests.
	By types.UID `json:"by"`
	// Secrets maps the name of a Secret to the sorted digests of its keys.
	Secrets map[string][]string `json:"secrets"`
	// Fields maps the digest of a Rails key to the name of its field. Older operators did not store it.
	Fields map[string]string `json:"fields,omitempty"`
}

// GeneratedKeys identifies the Rails keys that a first installation has generated itself.
type GeneratedKeys struct {
	// By is the UID of the resource that generates the keys.
	By types.UID `json:"by"`
	// Secret is the name of the Rails Secret.
	Secret string `json:"secret"`
	// Digests are the sorted digests of the keys. They are empty until the keys exist.
	Digests []string `json:"digests,omitempty"`
}

// useDigest is the digest of one key of a Secret, or of a Secret that pods read as a whole.
type useDigest struct {
	Sum []byte `json:"sum"`
	// ChangedAt is the time of the last change. It is zero if the content has never been seen to change.
	ChangedAt time.Time `json:"changedAt,omitzero"`
	// WasValid is true if the content has ever passed a check of its format. Pods may work with content that never has.
	WasValid bool `json:"wasValid,omitempty"`
	// Broken is true if the content has lost that format. It is stored because the values that say which format a
	// Secret needs can become unreadable, or name another Secret before they are applied.
	Broken bool `json:"broken,omitempty"`
}

// withFormat returns the entry with the result of checkFormat. The previous entry is that of the last reconcile.
// Content that has never had its format is not broken, so it delays no restart. While the values are unreadable or
// name another Secret, nothing is checked, and a further edit of the Secret counts as a correction.
func (d useDigest) withFormat(previous useDigest, checked, valid bool) useDigest {
	d.WasValid = previous.WasValid || checked && valid
	if checked {
		d.Broken = d.WasValid && !valid
	} else {
		d.Broken = previous.Broken && bytes.Equal(previous.Sum, d.Sum)
	}
	return d
}

func digestsName(key object.ReleaseKey) string { return key.Name + "-" + key.Kind + digestsSuffix }

// ReadDigests reads the digests of a release. If their Secret is missing or corrupt, it returns empty
// digests with a new salt. It returns nil if a Secret that the operator did not write has taken the name.
func ReadDigests(ctx context.Context, reader client.Reader, key object.ReleaseKey) (*Digests, error) {
	secret, err := readSecret(ctx, reader, key.Namespace, digestsName(key))
	if err != nil || isForeign(secret, key) {
		return nil, err
	}

	digests := &Digests{Secret: secret}
	if err := json.Unmarshal(secret.Data[digestsKey], digests); err != nil || digests.Salt == "" {
		digests = &Digests{Secret: secret, Salt: rand.Text()}
	}

	return digests, nil
}

// WriteDigests stores the digests, unless they are empty, and returns the resource version of their
// Secret. The write fails if that Secret has changed since it was read.
func (e *Engine) WriteDigests(ctx context.Context, inst Instance, digests Digests) (string, error) {
	if len(digests.Uses) == 0 && digests.Keys == nil && digests.Generated == nil {
		return digests.Secret.ResourceVersion, nil
	}

	encoded, err := json.Marshal(digests)
	if err != nil {
		return "", fmt.Errorf("encode the digests of Secrets: %w", err)
	}

	stored, err := e.writeSecret(ctx, inst, digests.Secret, secretRecord{
		dataKey: digestsKey,
		content: encoded,
		// A GitLabCore that is created again has the old database, and so needs the old keys.
		outlivesResource: inst.Owner.Release.Kind == plan.ReleaseKindGitLabCore,
	})
	return stored.ResourceVersion, err
}

// ResetDigests deletes the digests of a release, except for those of the keys that this resource has generated.
func (e *Engine) ResetDigests(ctx context.Context, inst Instance) error {
	key := inst.Owner.Release
	tenant, err := e.ClientFor(key.Namespace)
	if err != nil {
		return err
	}

	digests, err := ReadDigests(ctx, tenant, key)
	if err != nil {
		return err
	}
	if digests == nil || digests.Secret.ResourceVersion == "" {
		return nil
	}

	if digests.Generated != nil && digests.Generated.By == inst.UID() {
		kept := Digests{Secret: digests.Secret, Salt: digests.Salt, Generated: digests.Generated}
		_, err := e.WriteDigests(ctx, inst, kept)
		return err
	}

	if err := tenant.Delete(ctx, digests.Secret); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete Secret %s: %w", digests.Secret.Name, err)
	}
	return nil
}

// updateDigests reads the Secrets that the pods use and stores their new digests. It also returns the
// resource version of each Secret by name, which is empty for a missing Secret.
func (e *Engine) updateDigests(
	ctx context.Context, inst Instance, uses []secretUse, formats []settings.SecretUse,
) (Digests, map[string]string, error) {
	key := inst.Owner.Release
	tenant, err := e.ClientFor(key.Namespace)
	if err != nil {
		return Digests{}, nil, err
	}

	stored, err := ReadDigests(ctx, tenant, key)
	if err != nil {
		return Digests{}, nil, err
	}
	if stored == nil {
		return Digests{}, nil, foreignSecretError(digestsName(key))
	}

	updated := *stored
	updated.Uses = map[string]useDigest{}
	secrets := map[string]*corev1.Secret{}
	versions := map[string]string{}
	for _, use := range uses {
		secret, alreadyRead := secrets[use.Name]
		if !alreadyRead {
			secret, err = readSecret(ctx, tenant, key.Namespace, use.Name)
			if err != nil {
				return Digests{}, nil, err
			}
			secrets[use.Name] = secret
			versions[use.Name] = secret.ResourceVersion
		}

		if entry, ok := stored.nextEntry(use, secret, inst.Now); ok {
			checked, valid := checkFormat(use, secret, formats)
			entry = entry.withFormat(stored.Uses[use.String()], checked, valid)
			if entry.Broken {
				updated.broken = append(updated.broken, use)
			}
			updated.Uses[use.String()] = entry
		}
		if stored.hasSeen(use) && !keysOf(secret).provides(use) {
			updated.lost = append(updated.lost, use)
		}
	}

	versions[digestsName(key)], err = e.WriteDigests(ctx, inst, updated)
	return updated, versions, err
}

// checkFormat checks the part of a Secret that the pods read. Content without a known format counts as valid.
func checkFormat(use secretUse, secret *corev1.Secret, formats []settings.SecretUse) (checked, valid bool) {
	for _, expected := range formats {
		content, hasKey := secret.Data[expected.Key]
		isRead := expected.Name == use.Name && (use.Key == "" || use.Key == expected.Key)
		if !hasKey || !isRead {
			continue
		}

		if expected.Problem(string(content)) != "" {
			return true, false
		}
		checked = true
	}
	return checked, true
}

// hasSeen reports whether a Secret or key has existed while pods used it.
func (d Digests) hasSeen(use secretUse) bool {
	_, seen := d.Uses[use.String()]
	return seen
}

// nextEntry returns the entry for the current content of a Secret, or false if the data has never existed.
func (d Digests) nextEntry(use secretUse, secret *corev1.Secret, now time.Time) (useDigest, bool) {
	previous, recorded := d.Uses[use.String()]
	sum, found := d.hashData(use, secret)

	switch {
	case !found:
		// Missing data keeps its entry, since it may come back unchanged.
		return previous, recorded
	case !recorded:
		return useDigest{Sum: sum}, true
	case hmac.Equal(sum, previous.Sum):
		return previous, true
	default:
		return useDigest{Sum: sum, ChangedAt: lastDataWrite(secret, previous.ChangedAt, now)}, true
	}
}

// hashData hashes the part of a Secret that the pods read, and reports whether that part exists.
func (d Digests) hashData(use secretUse, secret *corev1.Secret) (sum []byte, found bool) {
	mac := hmac.New(sha256.New, []byte(d.Salt))
	for _, key := range slices.Sorted(maps.Keys(secret.Data)) {
		if use.Key == "" || use.Key == key {
			found = true
			_, _ = fmt.Fprintf(mac, "%q=%x;", key, secret.Data[key]) // Writing to a hash cannot fail.
		}
	}
	return mac.Sum(nil), found
}

// lastDataWrite returns when the data of a Secret was last written, according to its managed fields.
// The exact time matters because pods may have restarted before the operator noticed the change.
// If the managed fields show no write after previousChange, the current time is used.
func lastDataWrite(secret *corev1.Secret, previousChange, now time.Time) time.Time {
	var latest time.Time
	for _, entry := range secret.ManagedFields {
		if entry.Time == nil || entry.FieldsV1 == nil || !entry.Time.After(latest) {
			continue
		}

		owned := entry.FieldsV1.GetRawBytes()
		if bytes.Contains(owned, []byte(`"f:data"`)) || bytes.Contains(owned, []byte(`"f:stringData"`)) {
			latest = entry.Time.Time
		}
	}

	if !latest.After(previousChange) {
		latest = now
	}

	return latest.UTC().Truncate(time.Second)
}
