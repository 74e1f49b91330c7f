package release

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
)

// secretUse is a Secret, or one key of a Secret, that a pod reads. The operator tracks single keys, so
// that changing one key does not restart the pods that read only other keys.
type secretUse struct {
	// Name is the name of the Secret.
	Name string
	// Key is empty if the pod reads the whole Secret, as it does with envFrom.
	Key string
}

// String returns "NAME/KEY", under which the digest of the data is stored.
func (u secretUse) String() string { return u.Name + "/" + u.Key }

// secretUses returns the Secrets and keys that the containers of a workload read, including the optional ones.
func secretUses(workload *unstructured.Unstructured) []secretUse {
	isForContainer := func(secret references.PodSecret) bool { return !secret.ForDriver }
	return selectUses(references.PodSecrets(workload), isForContainer)
}

// requiredSecrets returns the Secrets and keys without which the pods of a workload do not start.
func requiredSecrets(workload *unstructured.Unstructured) []secretUse {
	return selectUses(references.PodSecrets(workload), references.PodSecret.Required)
}

func selectUses(secrets []references.PodSecret, include func(references.PodSecret) bool) []secretUse {
	var uses []secretUse
	for _, secret := range secrets {
		if include(secret) {
			uses = append(uses, secretUse{Name: secret.Name, Key: secret.Key})
		}
	}

	return sortUses(uses)
}

// sortUses sorts a list in place by name and key, and returns it without duplicates.
func sortUses(uses []secretUse) []secretUse {
	slices.SortFunc(uses, func(a, b secretUse) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Key, b.Key))
	})

	return slices.Compact(uses)
}

// secretKeys lists the keys of a Secret without their values, so that it is safe to keep in memory.
type secretKeys struct {
	// version is the resource version of the Secret. It is empty if the Secret does not exist.
	version string
	// names holds the names of the keys, in no particular order.
	names []string
}

func keysOf(secret *corev1.Secret) secretKeys {
	return secretKeys{version: secret.ResourceVersion, names: slices.Collect(maps.Keys(secret.Data))}
}

func (k secretKeys) exists() bool { return k.version != "" }

// provides reports whether the Secret has the data that a pod reads from it.
func (k secretKeys) provides(use secretUse) bool {
	if use.Key == "" {
		return k.exists()
	}

	return slices.Contains(k.names, use.Key)
}

// lookUpKeys returns the keys of a Secret. It reads the Secret from the API server only if its resource
// version has changed since the previous lookup. A missing Secret is not an error.
func (r Reader) lookUpKeys(ctx context.Context, inst Instance, name string) (secretKeys, error) {
	namespace := inst.Owner.Release.Namespace

	if keys, known := r.memory.recall(inst.UID()).secretKeys[name]; known {
		cached := &metav1.PartialObjectMetadata{APIVersion: "v1", Kind: "Secret"}
		err := r.SecretVersions.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, cached)
		if client.IgnoreNotFound(err) != nil {
			return secretKeys{}, fmt.Errorf("read Secret %s: %w", name, err)
		}
		if cached.ResourceVersion == keys.version {
			return keys, nil
		}
	}

	tenant, err := r.tenantReader(namespace)
	if err != nil {
		return secretKeys{}, err
	}

	secret, err := readSecret(ctx, tenant, namespace, name)
	if err != nil {
		return secretKeys{}, err
	}

	keys := keysOf(secret)
	r.memory.rememberKeys(inst.UID(), name, keys)

	return keys, nil
}

// rememberKeys stores the keys of a Secret for the next lookup.
func (m *Memory) rememberKeys(owner types.UID, secretName string, keys secretKeys) {
	m.update(owner, func(state *remembered) {
		// Readers use the map without holding the lock, so it is replaced instead of modified.
		updated := map[string]secretKeys{}
		maps.Copy(updated, state.secretKeys)
		updated[secretName] = keys
		state.secretKeys = updated
	})
}
