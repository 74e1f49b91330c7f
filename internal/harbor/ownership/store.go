// Package ownership records in Secrets which Harbor object each resource manages. The operator needs the record when
// a resource has lost its status, for example after a restore from a backup.
//
// The Secrets are in the namespace of the connection's password, so the tenants of a shared connection cannot forge
// a record. See ADR 0021.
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

// nameDigestBytes is the size of the digest in the name of a Secret.
const nameDigestBytes = 16

// Record is the part of a resource's status that cannot be recovered from Harbor.
type Record struct {
	v1alpha1.Ownership

	// ID is the object's ID in Harbor.
	ID string `json:"id"`
	// SecretsHash is a copy of status.appliedSecretsHash.
	SecretsHash string `json:"secretsHash,omitempty"`
}

// Store holds the records for all resources of one kind and namespace that use the same Harbor.
// It is backed by one Secret, which maps the name of each resource to its Record as JSON.
type Store struct {
	// Client must read from the API server, and not from a cache.
	Client client.Client
	// SecretNamespace is the namespace of the Secret.
	SecretNamespace string
	// Harbor is the normalized URL of the Harbor.
	Harbor string
	// Kind is the kind of the resources.
	Kind string
	// Namespace is the namespace of the resources.
	Namespace string
}

// Key returns the namespace and name of the store's Secret.
func (s Store) Key() client.ObjectKey {
	digest := sha256.Sum256([]byte(s.Namespace + "/" + s.Harbor))
	return client.ObjectKey{
		Namespace: s.SecretNamespace,
		Name:      fmt.Sprintf("harbor-ownership-%s-%x", strings.ToLower(s.Kind), digest[:nameDigestBytes]),
	}
}

// HasRecords reports whether a namespace holds a record of any resource on the Harbor with the normalized URL.
func HasRecords(ctx context.Context, reader client.Reader, secretNamespace, harbor string) (bool, error) {
	secrets := &metav1.PartialObjectMetadataList{}
	secrets.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("SecretList"))

	managed := client.MatchingLabels{v1alpha1.LabelManagedBy: v1alpha1.ManagedBy}
	if err := reader.List(ctx, secrets, client.InNamespace(secretNamespace), managed); err != nil {
		return false, fmt.Errorf("list the ownership Secrets in namespace %s: %w", secretNamespace, err)
	}

	for _, secret := range secrets.Items {
		store := Store{
			Harbor:    harbor,
			Kind:      secret.Annotations[v1alpha1.AnnotationOwnerKind],
			Namespace: secret.Annotations[v1alpha1.AnnotationOwnerNamespace],
		}
		if store.Key().Name == secret.Name {
			return true, nil
		}
	}
	return false, nil
}

// Load returns the record of the named resource. If the record is missing or damaged, it returns the zero Record.
func (s Store) Load(ctx context.Context, name string) (Record, error) {
	secret, err := s.readSecret(ctx)
	if err != nil {
		return Record{}, err
	}
	return decodeRecord(secret.Data[name]), nil
}

func decodeRecord(encoded []byte) Record {
	var record Record
	if err := json.Unmarshal(encoded, &record); err != nil {
		return Record{} // A partly decoded record must not prove ownership.
	}
	return record
}

// Save stores the record of the named resource. It writes nothing if the record is unchanged.
func (s Store) Save(ctx context.Context, name string, record Record) error {
	encoded, err := json.Marshal(record)
	if err != nil {
		return fmt.Errorf("encode the ownership of %s: %w", name, err)
	}
	return s.setKey(ctx, name, encoded)
}

// Remove deletes the record of the named resource. Removing the last record also deletes the Secret.
// It does not receive the other records, so its cost does not depend on their number.
func (s Store) Remove(ctx context.Context, name string) error {
	patched, err := s.patchKey(ctx, name, nil)
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("record ownership in Secret %s: %w", s.Key(), err)
	}

	if hasData := len(patched.ManagedFields) > 0; !hasData {
		s.deleteIfEmpty(ctx)
	}

	return nil
}

// deleteIfEmpty deletes the Secret unless it holds a record.
// It ignores errors: a conflict means that a record was just added, and a leftover empty Secret is harmless.
func (s Store) deleteIfEmpty(ctx context.Context) {
	secret := &corev1.Secret{}
	if s.Client.Get(ctx, s.Key(), secret) == nil && len(secret.Data) == 0 {
		_ = s.Client.Delete(ctx, secret, client.Preconditions{ResourceVersion: &secret.ResourceVersion})
	}
}

// setKey sets one key of the Secret.
func (s Store) setKey(ctx context.Context, key string, value []byte) error {
	// Another worker may create or delete the Secret between the read and the write.
	isRace := func(err error) bool {
		return apierrors.IsAlreadyExists(err) || apierrors.IsNotFound(err)
	}

	err := retry.OnError(retry.DefaultRetry, isRace, func() error {
		secret, err := s.readSecret(ctx)
		if err != nil {
			return err
		}

		switch {
		case bytes.Equal(secret.Data[key], value):
			return nil
		case secret.ResourceVersion == "":
			return s.createSecret(ctx, secret, key, value)
		default:
			_, err := s.patchKey(ctx, key, value)
			return err
		}
	})
	if err != nil {
		return fmt.Errorf("record ownership in Secret %s: %w", s.Key(), err)
	}

	return nil
}

// readSecret returns the store's Secret. If none exists, it returns an empty Secret without a resource version.
func (s Store) readSecret(ctx context.Context) (*corev1.Secret, error) {
	secret := &corev1.Secret{}
	err := s.Client.Get(ctx, s.Key(), secret)
	if apierrors.IsNotFound(err) {
		return s.newSecret(), nil
	}
	if err != nil {
		return nil, fmt.Errorf("read Secret %s: %w", s.Key(), err)
	}

	return secret, nil
}

func (s Store) newSecret() *corev1.Secret {
	return &corev1.Secret{
		Type:      v1alpha1.SecretTypeOwnership,
		Namespace: s.SecretNamespace,
		Name:      s.Key().Name,
		Labels:    map[string]string{v1alpha1.LabelManagedBy: v1alpha1.ManagedBy},
		Annotations: map[string]string{
			v1alpha1.AnnotationOwnerKind:      s.Kind,
			v1alpha1.AnnotationOwnerNamespace: s.Namespace,
		},
	}
}

func (s Store) createSecret(ctx context.Context, secret *corev1.Secret, key string, value []byte) error {
	secret.Data = map[string][]byte{key: value}
	if err := s.Client.Create(ctx, secret); err != nil {
		return fmt.Errorf("create: %w", err)
	}
	return nil
}

// patchKey changes one key, or removes it if value is nil. It returns only the metadata of the Secret.
// The patch has no optimistic lock, so that the workers of a kind do not conflict with each other.
//
// The managed fields would repeat every key in each response and watch event. The patch replaces them with one entry
// for the data as a whole, which the API server drops when the last key goes.
func (s Store) patchKey(ctx context.Context, key string, value []byte) (*metav1.PartialObjectMetadata, error) {
	wholeData := metav1.ManagedFieldsEntry{
		Manager:    v1alpha1.ManagedBy,
		Operation:  metav1.ManagedFieldsOperationUpdate,
		APIVersion: "v1",
		FieldsType: "FieldsV1",
		FieldsV1:   metav1.NewFieldsV1(`{"f:data":{}}`),
	}
	patch, err := json.Marshal(struct {
		Metadata metav1.ObjectMeta `json:"metadata"`
		Data     map[string][]byte `json:"data"`
	}{
		Metadata: metav1.ObjectMeta{ManagedFields: []metav1.ManagedFieldsEntry{wholeData}},
		Data:     map[string][]byte{key: value},
	})
	if err != nil {
		return nil, fmt.Errorf("encode the patch: %w", err)
	}

	secret := &metav1.PartialObjectMetadata{
		APIVersion: "v1",
		Kind:       "Secret",
		Namespace:  s.SecretNamespace,
		Name:       s.Key().Name,
	}
	if err := s.Client.Patch(ctx, secret, client.RawPatch(types.MergePatchType, patch)); err != nil {
		return nil, fmt.Errorf("patch: %w", err)
	}

	return secret, nil
}
