package release

import (
	"bytes"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// labelRecord marks the ConfigMaps that the operator keeps about a resource, with the name of that
// resource. They have no release labels, so that no prune finds them.
const labelRecord = "operator.gitlab.com/record-of"

// ReadRecord reads one of the operator's own ConfigMaps live. One that does not exist comes back
// without a resource version.
func (r Reader) ReadRecord(ctx context.Context, namespace, name string) (*corev1.ConfigMap, error) {
	live := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(live), live); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read ConfigMap %s: %w", name, err)
	}
	return live, nil
}

// CheckRecord refuses a foreign ConfigMap that has the name of one of the operator's.
func CheckRecord(live *corev1.ConfigMap, of object.ReleaseKey) error {
	if isForeign(live, of) {
		return fmt.Errorf(
			"the operator needs the name of ConfigMap %s and did not write it: rename it, or hand it over with the label %s=%s",
			live.Name,
			labelRecord,
			of.Name,
		)
	}
	return nil
}

// WriteRecord replaces live, as ReadRecord returned it, with next. It fails where the ConfigMap has changed since.
func (e *Engine) WriteRecord(ctx context.Context, of object.ReleaseKey, live, next *corev1.ConfigMap) error {
	return e.writeOwn(ctx, of, "ConfigMap", live, next.DeepCopy())
}

// writeSecret gives one of the operator's own Secrets a single key, and returns it as it is stored.
func (e *Engine) writeSecret(
	ctx context.Context,
	inst Instance,
	live *corev1.Secret,
	key string,
	content []byte,
) (*corev1.Secret, error) {
	if bytes.Equal(live.Data[key], content) && metav1.IsControlledBy(live, inst.Object) {
		return live, nil
	}
	next := live.DeepCopy()
	next.Data = map[string][]byte{key: content}
	next.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(inst.Object, inst.Owner.GVK)}
	return next, e.writeOwn(ctx, inst.Owner.Release, "Secret", live, next)
}

// readSecret returns a Secret without a resource version if it does not exist.
func readSecret(ctx context.Context, c client.Reader, namespace, name string) (*corev1.Secret, error) {
	live := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
	if err := c.Get(ctx, client.ObjectKeyFromObject(live), live); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read Secret %s: %w", name, err)
	}
	return live, nil
}

// isForeign reports whether an object has the name of one of the operator's records, and another author.
func isForeign(live metav1.Object, of object.ReleaseKey) bool {
	return live.GetResourceVersion() != "" && live.GetLabels()[labelRecord] != of.Name
}

func (e *Engine) writeOwn(ctx context.Context, of object.ReleaseKey, kind string, live, next client.Object) error {
	c, err := e.ClientFor(of.Namespace)
	if err != nil {
		return err
	}

	next.SetLabels(labels.Merge(next.GetLabels(), labels.Set{labelRecord: of.Name}))
	if live.GetResourceVersion() == "" {
		err = c.Create(ctx, next, client.FieldOwner(e.Manager))
	} else {
		err = c.Patch(
			ctx,
			next,
			client.MergeFromWithOptions(live, client.MergeFromWithOptimisticLock{}),
			client.FieldOwner(e.Manager),
		)
	}
	if err != nil {
		return fmt.Errorf("write %s %s: %w", kind, live.GetName(), err)
	}

	return nil
}
