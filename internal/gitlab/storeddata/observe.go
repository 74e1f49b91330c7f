package storeddata

import (
	"context"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
)

// maxKeySecrets limits the number of Secrets that a version record can make the operator read.
const maxKeySecrets = 32

// keysSnapshot is the state of the Secrets that an instance's data depends on. Their names come from the live workloads
// and from the version record, a ConfigMap that outlives the GitLabCore.
// The snapshot is reused until the resource version of the record or of a Secret changes.
type keysSnapshot struct {
	// owner is the UID of the GitLabCore.
	owner types.UID
	// mounted names the Secrets from which the running pods have their keys.
	mounted keyNames
	secrets []KeySecret
	// listed is true if the version record has a list of Secrets.
	listed bool
	// neverServed is true if the version record shows a first installation that has not served yet.
	neverServed bool

	// recordVersion is the resource version of the version record.
	recordVersion string
	// secretVersions has the resource version of each Secret by name. The version of a missing Secret is empty.
	secretVersions map[string]string

	// digests has the digests of the current keys, by the name of their Secret. It is nil if no keys were compared.
	digests map[string][]string
	// stored has the digests that were recorded earlier. It is nil if digests is.
	stored *keyDigests
	// railsFields maps the digest of each current Rails key to its field, such as db_key_base.
	railsFields map[string]string
	// expired is true if the operator has tried to write the stored digests since the snapshot was taken.
	expired bool
}

// hasDigests reports whether there are keys to compare, so that the Secret with the stored digests matters.
func (s keysSnapshot) hasDigests() bool {
	for name, digests := range s.digests {
		if len(digests) > 0 || len(s.stored.Secrets[name]) > 0 {
			return true
		}
	}
	return false
}

// SecretUsers maps a changed Secret to the instances that keep keys or digests in it, or whose pods read it.
// A blocked instance is seldom requeued, so it needs this watch to notice a restored Secret.
func (g Guard) SecretUsers(_ context.Context, secret *metav1.PartialObjectMetadata) []reconcile.Request {
	var requests []reconcile.Request
	for instance, snapshot := range g.Cache.keys.All {
		if instance.Namespace != secret.Namespace {
			continue
		}

		_, holdsKeys := snapshot.secretVersions[secret.Name]
		holdsDigests := snapshot.hasDigests() && snapshot.stored.Secret.Name == secret.Name
		if holdsKeys || holdsDigests || g.Engine.Memory.ReadsSecret(snapshot.owner, secret.Name) {
			requests = append(requests, reconcile.Request{NamespacedName: instance})
		}
	}
	return requests
}

// observeKeys returns a current snapshot of the keys, from the cache if possible.
func (o Observer) observeKeys(ctx context.Context, inst Instance, inputs plan.Inputs) (keysSnapshot, error) {
	cacheKey := client.ObjectKeyFromObject(inst.Core)
	if cached := o.Cache.keys.Load(cacheKey); o.areKeysUnchanged(ctx, inst, cached) {
		return o.markCopiedSecrets(ctx, inst, inputs, cached)
	}

	snapshot, err := o.readKeys(ctx, inst, inputs)
	if err != nil {
		return keysSnapshot{}, err
	}

	o.Cache.keys.Store(cacheKey, snapshot)
	return o.markCopiedSecrets(ctx, inst, inputs, snapshot)
}

// areKeysUnchanged reports whether the record and the Secrets still have the resource versions of a snapshot.
func (o Observer) areKeysUnchanged(ctx context.Context, inst Instance, snapshot keysSnapshot) bool {
	// The digests of an earlier GitLabCore count only while the instance is being recovered.
	staleDigests := snapshot.stored != nil && snapshot.stored.inherited && !inst.Recovered
	if !snapshot.listed || snapshot.expired || staleDigests {
		return false
	}

	namespace := inst.Core.Namespace
	recordVersion := map[string]string{version.RecordName(inst.Core.Name): snapshot.recordVersion}
	if !release.HaveVersions(ctx, o.Cached, "ConfigMap", namespace, recordVersion) {
		return false
	}

	secretVersions := maps.Clone(snapshot.secretVersions)
	if snapshot.hasDigests() {
		secretVersions[snapshot.stored.Secret.Name] = snapshot.stored.Secret.ResourceVersion
	}
	return release.HaveVersions(ctx, o.Reader.SecretVersions, "Secret", namespace, secretVersions)
}

// readKeys reads the mounted and the recorded Secrets, and compares their keys with the stored digests.
func (o Observer) readKeys(ctx context.Context, inst Instance, inputs plan.Inputs) (keysSnapshot, error) {
	record, err := o.readVersionRecord(ctx, inst.Core)
	if err != nil {
		return keysSnapshot{}, err
	}

	database := plan.ParseDatabase(record.Data)
	mounted, err := o.mountedKeyNames(ctx, inst, inputs, database)
	if err != nil {
		return keysSnapshot{}, err
	}

	versions, _ := version.ParseRecord(record.Data) // A missing or invalid record shows no first installation.
	snapshot := keysSnapshot{
		owner:          inst.Core.UID,
		mounted:        mounted,
		listed:         database.Secrets != nil,
		neverServed:    versions.NeverServed(),
		recordVersion:  record.ResourceVersion,
		secretVersions: map[string]string{},
	}

	// Only keys are compared. The other recorded Secrets hold passwords and certificates, which users may rotate.
	recorded := keyNamesOf(database.Bindings)
	namesToCompare := slices.Concat(mounted.all(), recorded.all())
	keysToCompare := map[string][]string{}

	for _, name := range slices.Concat(mounted.all(), database.Secrets) {
		if len(snapshot.secrets) == maxKeySecrets {
			break
		}
		if _, alreadyRead := snapshot.secretVersions[name]; alreadyRead || !isSecretName(name) {
			continue
		}

		live, err := o.readKeySecret(ctx, inst, KeySecret{
			Name:     name,
			Rails:    name == mounted.rails,
			HostKeys: name == mounted.hostKeys,
			Unseal:   name == mounted.unseal || name == recorded.unseal,
			Recorded: slices.Contains(database.Secrets, name),
		})
		if err != nil {
			return keysSnapshot{}, err
		}

		snapshot.secrets = append(snapshot.secrets, live.KeySecret)
		snapshot.secretVersions[name] = live.resourceVersion
		if slices.Contains(namesToCompare, name) {
			keysToCompare[name] = live.keys
		}
	}

	err = o.compareKeys(ctx, inst, &snapshot, keysToCompare)
	return snapshot, err
}

// mountedKeyNames returns the key Secrets that the live workloads mount, so a disabled component has none.
// The Rails Secret matters even without workloads. Its name comes from the record, the workloads or the values.
func (o Observer) mountedKeyNames(
	ctx context.Context,
	inst Instance,
	inputs plan.Inputs,
	recorded plan.Database,
) (keyNames, error) {
	workloads, err := o.Reader.ListOwn(ctx, inst.Instance, nil, release.Deployments, release.StatefulSets)
	if err != nil {
		return keyNames{}, err
	}

	names := keyNamesOf(binding.Of(workloads, inst.Core.Namespace))
	if recordedName := recorded.Bindings.SecretOf(binding.RailsKeys); recordedName != "" {
		names.rails = recordedName
	}

	nothingRecorded := len(recorded.Bindings.Places) == 0
	if names.rails == "" && nothingRecorded && hasAllValues(inputs) {
		names.rails = keyNamesInValues(inputs).rails
	}

	return names, nil
}

// markCopiedSecrets marks each missing Secret that the user has only renamed, so that it does not count as lost.
// A Secret that exists with different keys stays lost, because pods could start with them before the change is applied.
func (o Observer) markCopiedSecrets(
	ctx context.Context,
	inst Instance,
	inputs plan.Inputs,
	snapshot keysSnapshot,
) (keysSnapshot, error) {
	if snapshot.stored == nil || !hasAllValues(inputs) {
		return snapshot, nil
	}

	snapshot.secrets = slices.Clone(snapshot.secrets) // The cache shares the original slice.
	for i, original := range snapshot.secrets {
		missing := original.Recorded && !original.Present
		namedByValues := original.Rails || original.HostKeys
		if !missing || !namedByValues {
			continue
		}

		copyName, err := o.findCopy(ctx, inst, original, keyNamesInValues(inputs), snapshot.stored)
		if err != nil {
			return snapshot, err
		}
		if copyName != "" {
			snapshot.secrets[i].Copied = true
			snapshot.secrets[i].Copy = copyName
		}
	}

	return snapshot, nil
}

// findCopy returns the name of the configured Secret if it can take the place of a missing Secret, or "".
func (o Observer) findCopy(
	ctx context.Context,
	inst Instance,
	original KeySecret,
	configured keyNames,
	stored *keyDigests,
) (string, error) {
	name := configured.hostKeys
	if original.Rails {
		name = configured.rails
	}
	if name == original.Name || !isSecretName(name) {
		return "", nil
	}

	candidate, err := o.readKeySecret(ctx, inst, KeySecret{Name: name, Rails: original.Rails})
	if err != nil {
		return "", err
	}
	if !candidate.Present {
		return "", nil
	}
	if original.HostKeys { // SSH host keys may be new, because no stored data depends on them.
		return name, nil
	}

	// Only the digests of the original can prove that the candidate is a copy.
	recorded := stored.Secrets[original.Name]
	if len(recorded) == 0 || hasOtherKeys(candidate.KeySecret, recorded, stored.digestAll(candidate.keys)) {
		return "", nil
	}
	return name, nil
}

// hasAllValues reports whether the inputs were read, and no source of values is missing.
func hasAllValues(inputs plan.Inputs) bool { return inputs.Resource != nil && !inputs.Incomplete() }
