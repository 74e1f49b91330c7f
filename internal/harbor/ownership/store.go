// Package ownership records in Secrets which Harbor object a resource manages, for when its status is lost.
//
// The Secrets are in the namespace of the connection's password, where a tenant of a shared connection cannot write. See ADR 0021.
package ownership

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// Record is the part of a status that cannot be read from Harbor again.
type Record struct {
	v1alpha1.Ownership

	// ID is the id in Harbor.
	ID string `json:"id"`
	// SecretsHash is status.appliedSecretsHash.
	SecretsHash string `json:"secretsHash,omitempty"`
}

// Store is the Secret for the resources of one kind and namespace on one Harbor. Each resource has the key of its name.
type Store struct {
	// Client reads live and writes.
	Client client.Client
	// Home is the namespace of the Secret.
	Home string
	// Harbor is the normalized address.
	Harbor string
	// Kind and Namespace are those of the resources.
	Kind, Namespace string
}

// Key names the Secret.
func (s Store) Key() client.ObjectKey {
	sum := sha256.Sum256([]byte(s.Namespace + "/" + s.Harbor))
	return client.ObjectKey{
		Namespace: s.Home,
		Name:      fmt.Sprintf("harbor-ownership-%s-%x", strings.ToLower(s.Kind), sum[:16]),
	}
}

// read returns the Secret, or a new one without a resource version.
func (s Store) read(ctx context.Context) (*corev1.Secret, error) {
	secret := &corev1.Secret{}
	err := s.Client.Get(ctx, s.Key(), secret)
	if apierrors.IsNotFound(err) {
		return &corev1.Secret{
			Type: v1alpha1.SecretTypeOwnership,
			ObjectMeta: metav1.ObjectMeta{
				Namespace: s.Home,
				Name:      s.Key().Name,
				Labels:    map[string]string{v1alpha1.LabelManagedBy: v1alpha1.ManagedBy},
				Annotations: map[string]string{
					v1alpha1.AnnotationOwnerKind:      s.Kind,
					v1alpha1.AnnotationOwnerNamespace: s.Namespace,
				},
			},
		}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read Secret %s: %w", s.Key(), err)
	}

	return secret, nil
}

// Load returns the record of a resource. One that is missing or damaged has no id.
func (s Store) Load(ctx context.Context, name string) (Record, error) {
	secret, err := s.read(ctx)
	var record Record
	if err != nil || json.Unmarshal(secret.Data[name], &record) != nil {
		return Record{}, err
	}
	return record, nil
}

// Save writes the record of a resource if it changed.
func (s Store) Save(ctx context.Context, name string, record Record) error {
	text, err := json.Marshal(record)
	if err != nil {
		return fmt.Errorf("encode the ownership of %s: %w", name, err)
	}
	return s.set(ctx, name, text)
}

// Remove deletes the record of a resource, and the Secret with its last record.
func (s Store) Remove(ctx context.Context, name string) error { return s.set(ctx, name, nil) }

func (s Store) set(ctx context.Context, name string, text []byte) error {
	raced := func(err error) bool { return apierrors.IsAlreadyExists(err) || apierrors.IsNotFound(err) }
	err := retry.OnError(retry.DefaultRetry, raced, func() error {
		secret, err := s.read(ctx)
		if err != nil || bytes.Equal(secret.Data[name], text) {
			return err
		}
		return s.write(ctx, secret, name, text)
	})
	if err != nil {
		return fmt.Errorf("record ownership in Secret %s: %w", s.Key(), err)
	}
	return nil
}

// write patches one key without a lock, so that the workers of a kind do not conflict.
func (s Store) write(ctx context.Context, secret *corev1.Secret, name string, text []byte) error {
	if secret.ResourceVersion == "" {
		secret.Data = map[string][]byte{name: text}
		if err := s.Client.Create(ctx, secret); err != nil {
			return fmt.Errorf("create: %w", err)
		}
		return nil
	}

	patch, err := json.Marshal(map[string]map[string][]byte{"data": {name: text}})
	if err != nil {
		return fmt.Errorf("encode the patch: %w", err)
	}

	secret.Data = nil
	if err := s.Client.Patch(ctx, secret, client.RawPatch(types.MergePatchType, patch)); err != nil {
		return fmt.Errorf("patch: %w", err)
	}
	if len(secret.Data) == 0 {
		// A conflict means that another record arrived, and an empty Secret that stays does no harm.
		_ = s.Client.Delete(ctx, secret, client.Preconditions{ResourceVersion: &secret.ResourceVersion})
	}

	return nil
}
