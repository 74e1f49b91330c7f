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

	"github.com/portcullis-operator/portcullis/internal/object"
)

// digestsKey is the one key of the Secret that holds the digests.
const digestsKey = "digests.json"

// Digests tell a changed password from a changed label of its Secret. They are derived from the
// content of Secrets, so they are kept in a Secret of the same namespace and nowhere else.
type Digests struct {
	Salt string `json:"salt"`
	// Uses has an entry for each NAME/KEY that was seen.
	Uses map[string]digest `json:"uses"`
	// Keys is nil until keys that stored data depends on were seen. Package storeddata maintains it.
	Keys *KeyDigests `json:"keys,omitempty"`
	// Secret holds the digests, as it was read.
	Secret *corev1.Secret `json:"-"`

	// lost are the uses whose Secret or key has existed and is gone. Only updateDigests sets them.
	lost []secretUse
}

// KeyDigests are the digests of the keys that stored data depends on. Unlike those of the uses,
// they do not follow a change by themselves.
type KeyDigests struct {
	// By is the resource that saw them.
	By types.UID `json:"by"`
	// Secrets has the sorted digests of the keys in each.
	Secrets map[string][]string `json:"secrets"`
	// Fields names the field of each digest of a Rails key. Earlier operators stored none.
	Fields map[string]string `json:"fields,omitempty"`
}

type digest struct {
	Sum []byte `json:"sum"`
	// ChangedAt is zero until the content differs from the first one seen.
	ChangedAt time.Time `json:"changedAt,omitzero"`
}

const digestsSuffix = "-secret-digests"

func digestsName(key object.ReleaseKey) string { return key.Name + "-" + key.Kind + digestsSuffix }

// ReadDigests returns nil if a foreign Secret has their name. A missing or unreadable Secret gives
// no digests and a new salt.
func ReadDigests(ctx context.Context, c client.Reader, of object.ReleaseKey) (*Digests, error) {
	live, err := readSecret(ctx, c, of.Namespace, digestsName(of))
	if err != nil || isForeign(live, of) {
		return nil, err
	}
	stored := &Digests{Secret: live}
	if json.Unmarshal(live.Data[digestsKey], stored) != nil || stored.Salt == "" {
		stored = &Digests{Secret: live, Salt: rand.Text()}
	}
	return stored, nil
}

func (u secretUse) String() string { return u.Name + "/" + u.Key }

// observe returns the entry of a use after a look at its Secret. What is missing keeps its entry,
// since it may come back unchanged.
func (d Digests) observe(use secretUse, secret *corev1.Secret, now time.Time) (digest, bool) {
	before, known := d.Uses[use.String()]
	mac := hmac.New(sha256.New, []byte(d.Salt))
	found := false
	for _, key := range slices.Sorted(maps.Keys(secret.Data)) {
		if use.Key == "" || use.Key == key {
			found = true
			_, _ = fmt.Fprintf(mac, "%q=%x;", key, secret.Data[key])
		}
	}

	switch sum := mac.Sum(nil); {
	case found && !known:
		return digest{Sum: sum}, true
	case found && !hmac.Equal(sum, before.Sum):
		return digest{Sum: sum, ChangedAt: lastWrite(secret, before.ChangedAt, now)}, true
	}

	return before, known
}

// lastWrite is when the data of a Secret was written, by the API server's record: pods may have
// restarted before the operator looked.
func lastWrite(secret *corev1.Secret, after, now time.Time) time.Time {
	var last time.Time
	for _, entry := range secret.ManagedFields {
		if entry.Time == nil || entry.FieldsV1 == nil || !entry.Time.After(last) {
			continue
		}
		raw := entry.FieldsV1.GetRawBytes()
		if bytes.Contains(raw, []byte(`"f:data"`)) || bytes.Contains(raw, []byte(`"f:stringData"`)) {
			last = entry.Time.Time
		}
	}

	if !last.After(after) {
		last = now
	}

	return last.UTC().Truncate(time.Second)
}

// updateDigests reads the Secrets that the pods use and stores their digests. It also returns the
// resource version of each, empty for one that does not exist.
func (e *Engine) updateDigests(
	ctx context.Context,
	inst Instance,
	uses []secretUse,
) (Digests, map[string]string, error) {
	key := inst.Owner.Release
	c, err := e.ClientFor(key.Namespace)
	if err != nil {
		return Digests{}, nil, err
	}

	stored, err := ReadDigests(ctx, c, key)
	if err != nil {
		return Digests{}, nil, err
	}
	if stored == nil {
		return Digests{}, nil, fmt.Errorf(
			"the operator needs the name of Secret %s and did not write it: rename it",
			digestsName(key),
		)
	}

	next := *stored
	next.Uses = map[string]digest{}
	secrets := map[string]*corev1.Secret{}
	versions := map[string]string{}
	for _, use := range uses {
		if secrets[use.Name] == nil {
			if secrets[use.Name], err = readSecret(ctx, c, key.Namespace, use.Name); err != nil {
				return Digests{}, nil, err
			}
		}
		versions[use.Name] = secrets[use.Name].ResourceVersion
		if entry, known := stored.observe(use, secrets[use.Name], inst.Now); known {
			next.Uses[use.String()] = entry
		}
		if stored.hasSeen(use) && !keysOf(secrets[use.Name]).provides(use) {
			next.lost = append(next.lost, use)
		}
	}

	versions[digestsName(key)], err = e.WriteDigests(ctx, inst, next)
	return next, versions, err
}

// WriteDigests returns the resource version of their Secret. It fails if that has changed since it was read.
func (e *Engine) WriteDigests(ctx context.Context, inst Instance, d Digests) (string, error) {
	if len(d.Uses) == 0 && d.Keys == nil {
		return d.Secret.ResourceVersion, nil
	}
	text, err := json.Marshal(d)
	if err != nil {
		return "", fmt.Errorf("encode the digests of Secrets: %w", err)
	}
	stored, err := e.writeSecret(ctx, inst, d.Secret, digestsKey, text)
	return stored.ResourceVersion, err
}
