package release

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/object"
)

// labelRecord marks the ConfigMaps that the operator keeps about a resource, with the name of that resource. They have no release
// labels, so that no prune finds them.
const labelRecord = "operator.gitlab.com/record-of"

// ReadRecord reads one of the operator's own ConfigMaps live. One that does not exist comes back without a resource version.
func (e *Engine) ReadRecord(ctx context.Context, namespace, name string) (*corev1.ConfigMap, error) {
	live := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
	if err := e.Client.Get(ctx, client.ObjectKeyFromObject(live), live); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read ConfigMap %s: %w", name, err)
	}
	return live, nil
}

// CheckRecord refuses a foreign ConfigMap that has the name of one of the operator's.
func CheckRecord(live *corev1.ConfigMap, of object.ReleaseKey) error {
	if live.ResourceVersion != "" && live.Labels[labelRecord] != of.Name {
		return fmt.Errorf("the operator needs the name of ConfigMap %s and did not write it: rename it, or hand it over with the label %s=%s",
			live.Name, labelRecord, of.Name)
	}
	return nil
}

// WriteRecord replaces live, as ReadRecord returned it, with next. It fails where the ConfigMap has changed since.
func (e *Engine) WriteRecord(ctx context.Context, of object.ReleaseKey, live, next *corev1.ConfigMap) error {
	c, err := e.ClientFor(of.Namespace)
	if err != nil {
		return err
	}
	metav1.SetMetaDataLabel(&next.ObjectMeta, labelRecord, of.Name)
	if live.ResourceVersion == "" {
		err = c.Create(ctx, next, client.FieldOwner(e.Manager))
	} else {
		err = c.Patch(ctx, next, client.MergeFromWithOptions(live, client.MergeFromWithOptimisticLock{}), client.FieldOwner(e.Manager))
	}
	if err != nil {
		return fmt.Errorf("write ConfigMap %s: %w", live.Name, err)
	}
	return nil
}
