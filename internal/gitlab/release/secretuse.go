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
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
)

// secretUse is a key of a Secret that a pod reads. An empty Key stands for the whole Secret.
type secretUse struct{ Name, Key string }

// secretUses returns the Secrets and keys that the containers of a workload read, including the optional ones.
func secretUses(workload *unstructured.Unstructured) []secretUse {
	return selectUses(workload, func(secret references.PodSecret) bool { return !secret.ForDriver })
}

// requiredSecrets returns the Secrets and keys without which the pods of a workload do not start.
func requiredSecrets(workload *unstructured.Unstructured) []secretUse {
	return selectUses(workload, references.PodSecret.Required)
}

func selectUses(workload *unstructured.Unstructured, selected func(references.PodSecret) bool) []secretUse {
	var uses []secretUse
	for _, secret := range references.PodSecrets(workload) {
		if selected(secret) {
			uses = append(uses, secretUse{Name: secret.Name, Key: secret.Key})
		}
	}

	return sortUses(uses)
}

// sortUses sorts a list in place, and removes its repeats.
func sortUses(uses []secretUse) []secretUse {
	slices.SortFunc(uses, func(a, b secretUse) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Key, b.Key))
	})

	return slices.Compact(uses)
}

// secretKeys has the names of the keys in a Secret, and none of their values.
type secretKeys struct {
	// version is the resource version. It is empty if the Secret does not exist.
	version string
	names   []string
}

func keysOf(secret *corev1.Secret) secretKeys {
	return secretKeys{version: secret.ResourceVersion, names: slices.Collect(maps.Keys(secret.Data))}
}

func (k secretKeys) exists() bool { return k.version != "" }

func (k secretKeys) provides(use secretUse) bool {
	if use.Key == "" {
		return k.exists()
	}

	return slices.Contains(k.names, use.Key)
}

// lookUpKeys returns the keys of a Secret. It asks the API server only if the Secret has changed since the last time.
func (r Reader) lookUpKeys(ctx context.Context, inst Instance, name string) (secretKeys, error) {
	namespace := inst.Owner.Release.Namespace

	if keys, known := r.memory.recall(inst.UID()).secretKeys[name]; known {
		cached := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"}}
		err := r.SecretVersions.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, cached)
		if client.IgnoreNotFound(err) != nil {
			return secretKeys{}, fmt.Errorf("read Secret %s: %w", name, err)
		}
		if cached.ResourceVersion == keys.version {
			return keys, nil
		}
	}

	c, err := r.tenant(namespace)
	if err != nil {
		return secretKeys{}, err
	}

	secret, err := readSecret(ctx, c, namespace, name)
	if err != nil {
		return secretKeys{}, err
	}

	keys := keysOf(secret)
	r.memory.update(inst.UID(), func(known *remembered) {
		all := map[string]secretKeys{}
		maps.Copy(all, known.secretKeys)
		all[name] = keys
		known.secretKeys = all
	})

	return keys, nil
}
