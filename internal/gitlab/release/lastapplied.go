package release

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/object"
)

const lastAppliedKey = "objects.json.gz"

// lastApplied is the content of the Secret NAME-last-applied. It has no Secret with generated keys.
type lastApplied struct {
	Version string                       `json:"version"`
	Objects []*unstructured.Unstructured `json:"objects"`
	// Checked is nil where an earlier operator wrote it.
	Checked *plan.Checked `json:"checked,omitempty"`
}

// lastAppliedDigest goes into the status, so that the right to write Secrets is not enough to have objects applied. It is keyed
// with the Secret's UID, so that a reader of the status cannot test guesses of secret values against it.
func lastAppliedDigest(secret *corev1.Secret) string {
	mac := hmac.New(sha256.New, []byte(secret.UID))
	mac.Write(secret.Data[lastAppliedKey])
	return hex.EncodeToString(mac.Sum(nil))
}

func (e *Engine) readLastApplied(ctx context.Context, of object.ReleaseKey) (client.Client, *corev1.Secret, error) {
	c, err := e.ClientFor(of.Namespace)
	if err != nil {
		return nil, nil, err
	}
	live := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: of.Namespace, Name: of.Name + "-last-applied"}}
	if err := c.Get(ctx, client.ObjectKeyFromObject(live), live); client.IgnoreNotFound(err) != nil {
		return nil, nil, fmt.Errorf("read Secret %s: %w", live.Name, err)
	}
	return c, live, nil
}

// saveLastApplied stores the objects before the first of them is applied, so that a repair never goes back behind a change that
// has begun. A failure stops nothing, and leaves no copy to repair from.
func (e *Engine) saveLastApplied(ctx context.Context, p *Pass, rendering Rendering) {
	if p.LastApplied == nil {
		return
	}
	objects := slices.DeleteFunc(slices.Clone(rendering.Objects), func(o *unstructured.Unstructured) bool {
		return o.GetKind() == "Secret" && slices.ContainsFunc(rendering.Guarded, func(g object.Ref) bool { return g.Name == o.GetName() })
	})
	var err error
	if *p.LastApplied, err = e.writeLastApplied(ctx, p, lastApplied{Version: p.Version, Objects: objects, Checked: p.Checked}); err != nil {
		logf.FromContext(ctx).Error(err, "cannot correct drift on the running version while a change waits")
	}
}

func (e *Engine) writeLastApplied(ctx context.Context, p *Pass, content lastApplied) (digest string, err error) {
	var packed bytes.Buffer
	zip := gzip.NewWriter(&packed)
	if err = json.NewEncoder(zip).Encode(content); err == nil {
		err = zip.Close()
	}
	if err != nil {
		return "", fmt.Errorf("encode the applied objects: %w", err)
	}
	c, live, err := e.readLastApplied(ctx, p.Owner.Release)
	switch {
	case err != nil:
		return "", err
	case live.ResourceVersion != "" && live.Labels[labelRecord] != p.Owner.Release.Name:
		return "", fmt.Errorf("the operator needs the name of Secret %s and did not write it: rename it", live.Name)
	case bytes.Equal(live.Data[lastAppliedKey], packed.Bytes()) && metav1.IsControlledBy(live, p.Object):
		return lastAppliedDigest(live), nil
	}
	next := live.DeepCopy()
	next.Data = map[string][]byte{lastAppliedKey: packed.Bytes()}
	next.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(p.Object, p.Owner.GVK)}
	metav1.SetMetaDataLabel(&next.ObjectMeta, labelRecord, p.Owner.Release.Name)
	if live.ResourceVersion == "" {
		err = c.Create(ctx, next, client.FieldOwner(e.Manager))
	} else {
		err = c.Patch(ctx, next, client.MergeFromWithOptions(live, client.MergeFromWithOptimisticLock{}), client.FieldOwner(e.Manager))
	}
	if err != nil {
		return "", fmt.Errorf("write Secret %s: %w", next.Name, err)
	}
	return lastAppliedDigest(next), nil
}

// LastApplied returns the objects that were applied last. There are none where the stored copy is gone, was changed, or is of
// another version than the one that ran.
func (e *Engine) LastApplied(ctx context.Context, p *Pass) ([]*unstructured.Unstructured, error) {
	content, err := e.decodeLastApplied(ctx, p)
	return content.Objects, err
}

func (e *Engine) decodeLastApplied(ctx context.Context, p *Pass) (lastApplied, error) {
	if p.LastApplied == nil || *p.LastApplied == "" {
		return lastApplied{}, nil
	}
	_, live, err := e.readLastApplied(ctx, p.Owner.Release)
	if err != nil || lastAppliedDigest(live) != *p.LastApplied {
		return lastApplied{}, err
	}
	var content lastApplied
	if err := unpack(live, math.MaxInt64, &content); err != nil || content.Version != p.OldStatus.RanVersion() {
		return lastApplied{}, err
	}
	return content, nil
}

// maxUnconfirmed bounds the unpacked size of a copy that anybody may have written.
const maxUnconfirmed = 16 << 20

// unconfirmedCheck returns the check in a copy whose digest the status does not have, or nil. The status is written after the copy and
// read from a cache, so it is often a pass behind. Such a copy is never applied, and its check can only hold a change.
func (e *Engine) unconfirmedCheck(ctx context.Context, p *Pass) (*plan.Checked, error) {
	_, live, err := e.readLastApplied(ctx, p.Owner.Release)
	if err != nil || !metav1.IsControlledBy(live, p.Object) {
		return nil, err
	}
	// One that cannot be read counts as lost. Its objects are not decoded, since they take many times their size.
	var content struct {
		Version string        `json:"version"`
		Checked *plan.Checked `json:"checked"`
	}
	if unpack(live, maxUnconfirmed, &content) != nil || content.Version != p.OldStatus.RanVersion() {
		content.Checked = nil
	}
	return content.Checked, nil
}

// unpack decodes the copy in a Secret, from at most limit bytes.
func unpack[T any](live *corev1.Secret, limit int64, content *T) error {
	zip, err := gzip.NewReader(bytes.NewReader(live.Data[lastAppliedKey]))
	if err == nil {
		err = json.NewDecoder(io.LimitReader(zip, limit)).Decode(content)
	}
	if err != nil {
		return fmt.Errorf("decode Secret %s: %w", live.Name, err)
	}
	return nil
}
