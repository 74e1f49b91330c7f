package gitlabcore

import (
	"cmp"
	"context"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
)

const (
	// railsKeysFile is the key of the Rails Secret that the pods mount and the chart's hook fills.
	railsKeysFile = "secrets.yml"
	// maxKeySecrets bounds the reads that a record can cause.
	maxKeySecrets = 32
)

// KeySecrets remembers the Secrets with the keys of each instance, so that a reconcile reads them only after a change.
type KeySecrets struct {
	mu   sync.Mutex
	last map[types.NamespacedName]seenKeys
}

// seenKeys is one look at the keys of an instance, with the resource versions of its record and of each Secret.
type seenKeys struct {
	owner types.UID
	// mounted are the Secrets that the running pods have their keys from.
	mounted  keyNames
	secrets  []decision.KeySecret
	listed   bool
	record   string
	versions map[string]string
	// digests are those of the keys in each Secret that is compared, and stored the earlier ones. Both are nil where none is.
	digests map[string][]string
	stored  *release.KeyDigests
	// fields names the field of each digest of a Rails key.
	fields map[string]string
	// inherited says that the stored ones may be those of an earlier resource, and expired that they were written since.
	inherited, expired bool
}

// hasDigests reports whether there are keys to compare, so that the Secret with their digests matters.
func (s seenKeys) hasDigests() bool {
	for name, digests := range s.digests {
		if len(digests) > 0 || len(s.stored.Secrets[name]) > 0 {
			return true
		}
	}
	return false
}

func (m *KeySecrets) get(instance types.NamespacedName) (seenKeys, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	seen, ok := m.last[instance]
	return seen, ok
}

func (m *KeySecrets) put(instance types.NamespacedName, seen seenKeys) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.last == nil {
		m.last = map[types.NamespacedName]seenKeys{}
	}
	m.last[instance] = seen
}

// expire makes the next reconcile read the Secrets again. They still wake the instance.
func (m *KeySecrets) expire(instance types.NamespacedName) {
	if seen, known := m.get(instance); known {
		seen.expired = true
		m.put(instance, seen)
	}
}

func (m *KeySecrets) forget(instance types.NamespacedName) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.last, instance)
}

// secretUsers returns the instances that have their keys in a Secret, or whose pods read it. A refused instance is seldom reconciled
// by itself.
func (r *Reconciler) secretUsers(_ context.Context, secret *metav1.PartialObjectMetadata) []reconcile.Request {
	r.KeySecrets.mu.Lock()
	defer r.KeySecrets.mu.Unlock()
	var out []reconcile.Request
	for instance, seen := range r.KeySecrets.last {
		if instance.Namespace != secret.Namespace {
			continue
		}
		_, hasKeys := seen.versions[secret.Name]
		holdsDigests := seen.hasDigests() && seen.stored.Name == secret.Name
		if hasKeys || holdsDigests || r.Engine.Memory.ReadsSecret(seen.owner, secret.Name) {
			out = append(out, reconcile.Request{NamespacedName: instance})
		}
	}
	return out
}

func (r *Reconciler) observeKeys(ctx context.Context, p *pass, in plan.Inputs) (seenKeys, error) {
	instance := client.ObjectKeyFromObject(p.core)
	seen, known := r.KeySecrets.get(instance)
	if !known || !r.keysUnchanged(ctx, p, seen) {
		var err error
		if seen, err = r.readKeys(ctx, p, in); err != nil {
			return seenKeys{}, err
		}
		r.KeySecrets.put(instance, seen)
	}
	return r.withCopies(ctx, p, in, seen)
}

// keysUnchanged asks the caches whether the record and the Secrets are as they were read.
func (r *Reconciler) keysUnchanged(ctx context.Context, p *pass, seen seenKeys) bool {
	has := func(reader client.Reader, kind, name, resourceVersion string) bool {
		cached := &metav1.PartialObjectMetadata{}
		cached.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind(kind))
		err := reader.Get(ctx, client.ObjectKey{Namespace: p.core.Namespace, Name: name}, cached)
		return client.IgnoreNotFound(err) == nil && cached.ResourceVersion == resourceVersion
	}
	staleDigests := seen.expired || seen.inherited && !p.recovered
	if !seen.listed || staleDigests || !has(r.Cached, "ConfigMap", version.RecordName(p.core.Name), seen.record) {
		return false
	}
	secrets := cmp.Or[client.Reader](r.Engine.SecretVersions, r.Engine.Client)
	if seen.hasDigests() && !has(secrets, "Secret", seen.stored.Name, seen.stored.ResourceVersion) {
		return false
	}
	for name, resourceVersion := range seen.versions {
		if !has(secrets, "Secret", name, resourceVersion) {
			return false
		}
	}
	return true
}

func (r *Reconciler) readKeys(ctx context.Context, p *pass, in plan.Inputs) (seenKeys, error) {
	record, err := r.Engine.ReadRecord(ctx, p.core.Namespace, version.RecordName(p.core.Name))
	if err != nil {
		return seenKeys{}, err
	}
	database := plan.ParseDatabase(record.Data)
	names, err := r.keySecretNames(ctx, p, in, database)
	if err != nil {
		return seenKeys{}, err
	}
	seen := seenKeys{owner: p.core.UID, mounted: names, listed: database.Secrets != nil, record: record.ResourceVersion, versions: map[string]string{}}
	// Other Secrets on the record hold passwords and certificates, which are rotated.
	compared, keys := slices.Concat(names.all(), keyNamesOf(database.Bindings).all()), map[string][]string{}
	for _, name := range slices.Concat(names.all(), database.Secrets) {
		if _, read := seen.versions[name]; read || !isSecretName(name) || len(seen.secrets) == maxKeySecrets {
			continue
		}
		secret, content, resourceVersion, err := r.readKeySecret(ctx, p, decision.KeySecret{
			Name: name, Rails: name == names.rails, HostKeys: name == names.hostKeys, Recorded: slices.Contains(database.Secrets, name),
			Unseal: name == names.unseal || name == keyNamesOf(database.Bindings).unseal,
		})
		if err != nil {
			return seenKeys{}, err
		}
		seen.secrets = append(seen.secrets, secret)
		seen.versions[name] = resourceVersion
		if slices.Contains(compared, name) {
			keys[name] = content
		}
	}
	err = r.compareKeys(ctx, p, &seen, keys)
	return seen, err
}

// keyNames are the Secrets that pods mount their keys from. Each is empty for none.
type keyNames struct{ rails, hostKeys, unseal string }

func keyNamesOf(set binding.Set) keyNames {
	return keyNames{rails: set.SecretOf(binding.RailsKeys), hostKeys: set.SecretOf(binding.HostKeys), unseal: set.SecretOf(binding.UnsealKey)}
}

// keyNamesIn returns the Secrets that the values name for the Rails keys and the host keys. No value names that of the unseal key.
func keyNamesIn(in plan.Inputs) keyNames {
	merged := in.Merged()
	nameAt := func(suffix string, path ...string) string {
		value, _ := merged.Lookup(path)
		name, _ := value.(string)
		return cmp.Or(name, in.Resource.Release().Name+suffix)
	}
	return keyNames{
		rails:    nameAt("-rails-secret", "global", "railsSecrets", "secret"),
		hostKeys: nameAt("-gitlab-shell-host-keys", "global", "shell", "hostKeys", "secret"),
	}
}

func (n keyNames) all() []string {
	return slices.DeleteFunc([]string{n.rails, n.hostKeys, n.unseal}, func(name string) bool { return name == "" })
}

// keySecretNames returns those of the live workloads, so none of a component that is switched off. The Rails Secret counts without
// them too: the record names it, or else the values.
func (r *Reconciler) keySecretNames(ctx context.Context, p *pass, in plan.Inputs, recorded plan.Database) (keyNames, error) {
	workloads, err := r.listOfInstance(ctx, p, nil, workloadLists()...)
	if err != nil {
		return keyNames{}, err
	}
	names := keyNamesOf(binding.Of(workloads, p.core.Namespace))
	names.rails = cmp.Or(recorded.Bindings.SecretOf(binding.RailsKeys), names.rails)
	if names.rails == "" && len(recorded.Bindings.Places) == 0 && in.Resource != nil && !in.Incomplete() {
		names.rails = keyNamesIn(in).rails
	}
	return names, nil
}
