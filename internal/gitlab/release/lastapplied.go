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
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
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

// lastAppliedDigest goes into the status, so that the right to write Secrets is not enough to have
// objects applied. It is keyed with the Secret's UID, so that a reader of the status cannot test
// guesses of secret values against it.
func lastAppliedDigest(secret *corev1.Secret) string {
	mac := hmac.New(sha256.New, []byte(secret.UID))
	mac.Write(secret.Data[lastAppliedKey])
	return hex.EncodeToString(mac.Sum(nil))
}

// keepsLastApplied is true for a GitLabCore, whose drift is corrected from that copy while a change waits.
func (inst Instance) keepsLastApplied() bool {
	return inst.Owner.Release.Kind == plan.ReleaseKindGitLabCore
}

// confirmedDigest is the digest of the copy in the status, empty for none.
func (inst Instance) confirmedDigest() string {
	if core, isCore := inst.Object.(*v2alpha1.GitLabCore); isCore {
		return core.Status.LastAppliedDigest
	}
	return ""
}

func (r Reader) readLastApplied(ctx context.Context, of object.ReleaseKey) (*corev1.Secret, error) {
	c, err := r.tenant(of.Namespace)
	if err != nil {
		return nil, err
	}
	return readSecret(ctx, c, of.Namespace, of.Name+"-last-applied")
}

// saveLastApplied stores the objects before the first of them is applied, so that a repair never
// goes back behind a change that has begun. A failure stops nothing, and leaves no copy to repair
// from.
func (e *Engine) saveLastApplied(
	ctx context.Context,
	inst Instance,
	rendering Rendering,
	content lastApplied,
) (digest string) {
	if !inst.keepsLastApplied() {
		return ""
	}
	content.Objects = slices.DeleteFunc(slices.Clone(rendering.Objects), func(o *unstructured.Unstructured) bool {
		return o.GetKind() == "Secret" && slices.ContainsFunc(rendering.Guarded, func(g object.Ref) bool {
			return g.Name == o.GetName()
		})
	})
	digest, err := e.writeLastApplied(ctx, inst, content)
	if err != nil {
		logf.FromContext(ctx).Error(err, "cannot correct drift on the running version while a change waits")
	}
	return digest
}

func (e *Engine) writeLastApplied(ctx context.Context, inst Instance, content lastApplied) (digest string, err error) {
	var packed bytes.Buffer
	zip := gzip.NewWriter(&packed)
	if err = json.NewEncoder(zip).Encode(content); err == nil {
		err = zip.Close()
	}
	if err != nil {
		return "", fmt.Errorf("encode the applied objects: %w", err)
	}

	live, err := e.Reader().readLastApplied(ctx, inst.Owner.Release)
	if err != nil {
		return "", err
	}
	if isForeign(live, inst.Owner.Release) {
		return "", fmt.Errorf("the operator needs the name of Secret %s and did not write it: rename it", live.Name)
	}

	stored, err := e.writeSecret(ctx, inst, live, lastAppliedKey, packed.Bytes())
	if err != nil {
		return "", err
	}

	return lastAppliedDigest(stored), nil
}

// LastApplied returns the objects that were applied last. There are none where the stored copy is
// gone, was changed, or is of another version than the one that ran.
func (r Reader) LastApplied(ctx context.Context, inst Instance) ([]*unstructured.Unstructured, error) {
	content, err := r.decodeLastApplied(ctx, inst)
	return content.Objects, err
}

func (r Reader) decodeLastApplied(ctx context.Context, inst Instance) (lastApplied, error) {
	if inst.confirmedDigest() == "" {
		return lastApplied{}, nil
	}
	live, err := r.readLastApplied(ctx, inst.Owner.Release)
	if err != nil || lastAppliedDigest(live) != inst.confirmedDigest() {
		return lastApplied{}, err
	}
	var content lastApplied
	if err := unpack(live, math.MaxInt64, &content); err != nil || content.Version != inst.OldStatus.RanVersion() {
		return lastApplied{}, err
	}
	return content, nil
}

// maxUnconfirmed bounds the unpacked size of a copy that anybody may have written.
const maxUnconfirmed = 16 << 20

// unconfirmedCheck returns the check in a copy whose digest the status does not have, or nil. The
// status is written after the copy and read from a cache, so it is often a pass behind. Such a copy
// is never applied, and its check can only hold a change.
func (r Reader) unconfirmedCheck(ctx context.Context, inst Instance) (*plan.Checked, error) {
	live, err := r.readLastApplied(ctx, inst.Owner.Release)
	if err != nil || !metav1.IsControlledBy(live, inst.Object) {
		return nil, err
	}
	// One that cannot be read counts as lost. Its objects are not decoded, since they take many times their size.
	var content struct {
		Version string        `json:"version"`
		Checked *plan.Checked `json:"checked"`
	}
	if unpack(live, maxUnconfirmed, &content) != nil || content.Version != inst.OldStatus.RanVersion() {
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
