package storeddata

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

const (
	// railsKeysFile is the key of the Rails Secret that the pods mount and the chart's hook fills.
	railsKeysFile = "secrets.yml"
	// maxKeySecrets bounds the reads that a record can cause.
	maxKeySecrets = 32
)

// seenKeys is one look at the keys of an instance, with the resource versions of its record and of each Secret.
type seenKeys struct {
	owner types.UID
	// mounted are the Secrets that the running pods have their keys from.
	mounted  keyNames
	secrets  []KeySecret
	listed   bool
	record   string
	versions map[string]string
	// digests are those of the keys in each Secret that is compared, and stored the earlier ones.
	// Both are nil where none is.
	digests map[string][]string
	stored  *keyDigests
	// fields names the field of each digest of a Rails key.
	fields map[string]string
	// expired says that the stored digests were written since.
	expired bool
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

// SecretUsers returns the instances that have their keys in a Secret, or whose pods read it. A
// refused instance is seldom reconciled by itself.
func (g Guard) SecretUsers(_ context.Context, secret *metav1.PartialObjectMetadata) []reconcile.Request {
	var out []reconcile.Request
	for instance, seen := range g.Cache.keys.All {
		if instance.Namespace != secret.Namespace {
			continue
		}
		_, hasKeys := seen.versions[secret.Name]
		holdsDigests := seen.hasDigests() && seen.stored.Secret.Name == secret.Name
		if hasKeys || holdsDigests || g.Engine.Memory.ReadsSecret(seen.owner, secret.Name) {
			out = append(out, reconcile.Request{NamespacedName: instance})
		}
	}
	return out
}

func (o Observer) observeKeys(ctx context.Context, inst Instance, in plan.Inputs) (seenKeys, error) {
	instance := client.ObjectKeyFromObject(inst.Core)
	seen := o.Cache.keys.Load(instance)
	if !o.keysUnchanged(ctx, inst, seen) {
		var err error
		if seen, err = o.readKeys(ctx, inst, in); err != nil {
			return seenKeys{}, err
		}
		o.Cache.keys.Store(instance, seen)
	}
	return o.withCopies(ctx, inst, in, seen)
}

// keysUnchanged asks the caches whether the record and the Secrets are as they were read.
func (o Observer) keysUnchanged(ctx context.Context, inst Instance, seen seenKeys) bool {
	staleDigests := seen.stored != nil && seen.stored.inherited && !inst.Recovered
	if !seen.listed || seen.expired || staleDigests {
		return false
	}
	secrets := maps.Clone(seen.versions)
	if seen.hasDigests() {
		secrets[seen.stored.Secret.Name] = seen.stored.Secret.ResourceVersion
	}
	return release.HaveVersions(
		ctx,
		o.Cached,
		"ConfigMap",
		inst.Core.Namespace,
		map[string]string{version.RecordName(inst.Core.Name): seen.record},
	) &&
		release.HaveVersions(ctx, o.Reader.SecretVersions, "Secret", inst.Core.Namespace, secrets)
}

func (o Observer) readKeys(ctx context.Context, inst Instance, in plan.Inputs) (seenKeys, error) {
	record, err := o.Reader.ReadRecord(ctx, inst.Core.Namespace, version.RecordName(inst.Core.Name))
	if err != nil {
		return seenKeys{}, err
	}

	database := plan.ParseDatabase(record.Data)
	names, err := o.keySecretNames(ctx, inst, in, database)
	if err != nil {
		return seenKeys{}, err
	}

	seen := seenKeys{
		owner:    inst.Core.UID,
		mounted:  names,
		listed:   database.Secrets != nil,
		record:   record.ResourceVersion,
		versions: map[string]string{},
	}
	// Other Secrets on the record hold passwords and certificates, which are rotated.
	compared := slices.Concat(names.all(), keyNamesOf(database.Bindings).all())
	keys := map[string][]string{}
	for _, name := range slices.Concat(names.all(), database.Secrets) {
		if _, read := seen.versions[name]; read || !isSecretName(name) || len(seen.secrets) == maxKeySecrets {
			continue
		}

		secret, content, resourceVersion, err := o.readKeySecret(ctx, inst, KeySecret{
			Name:     name,
			Rails:    name == names.rails,
			HostKeys: name == names.hostKeys,
			Recorded: slices.Contains(database.Secrets, name),
			Unseal:   name == names.unseal || name == keyNamesOf(database.Bindings).unseal,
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

	err = o.compareKeys(ctx, inst, &seen, keys)
	return seen, err
}

// keyNames are the Secrets that pods mount their keys from. Each is empty for none.
type keyNames struct{ rails, hostKeys, unseal string }

func keyNamesOf(set binding.Set) keyNames {
	return keyNames{
		rails:    set.SecretOf(binding.RailsKeys),
		hostKeys: set.SecretOf(binding.HostKeys),
		unseal:   set.SecretOf(binding.UnsealKey),
	}
}

// keyNamesIn returns the Secrets that the values name for the Rails keys and the host keys. No
// value names that of the unseal key.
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

// keySecretNames returns those of the live workloads, so none of a component that is switched off.
// The Rails Secret counts without them too: the record names it, or else the values.
func (o Observer) keySecretNames(
	ctx context.Context,
	inst Instance,
	in plan.Inputs,
	recorded plan.Database,
) (keyNames, error) {
	workloads, err := o.Reader.ListOwn(ctx, inst.Instance, nil, release.Deployments, release.StatefulSets)
	if err != nil {
		return keyNames{}, err
	}
	names := keyNamesOf(binding.Of(workloads, inst.Core.Namespace))
	names.rails = cmp.Or(recorded.Bindings.SecretOf(binding.RailsKeys), names.rails)
	if names.rails == "" && len(recorded.Bindings.Places) == 0 && in.Resource != nil && !in.Incomplete() {
		names.rails = keyNamesIn(in).rails
	}
	return names, nil
}

// withCopies marks the missing Secrets whose keys are in the Secret that the values name instead.
// One with other keys stays lost, since pods could start with those before the change is applied.
func (o Observer) withCopies(ctx context.Context, inst Instance, in plan.Inputs, seen seenKeys) (seenKeys, error) {
	if seen.stored == nil || in.Resource == nil || in.Incomplete() {
		return seen, nil
	}

	seen.secrets = slices.Clone(seen.secrets) // The original stays in the cache.
	for i, old := range seen.secrets {
		if old.Present || !old.Recorded || (!old.Rails && !old.HostKeys) {
			continue
		}

		names := keyNamesIn(in)
		successor := KeySecret{Name: names.hostKeys}
		if old.Rails {
			successor = KeySecret{Name: names.rails, Rails: true}
		}
		if successor.Name == old.Name || !isSecretName(successor.Name) {
			continue
		}

		successor, keys, _, err := o.readKeySecret(ctx, inst, successor)
		if err != nil {
			return seen, err
		}

		// Without digests nothing shows that it is a copy. Host keys may be new ones.
		recorded := seen.stored.Secrets[old.Name]
		sameKeys := len(recorded) > 0 && !hasOtherKeys(successor, recorded, seen.stored.Of(keys))
		if successor.Present && (sameKeys || old.HostKeys) {
			seen.secrets[i].Copied, seen.secrets[i].Copy = true, successor.Name
		}
	}

	return seen, nil
}

func isSecretName(name string) bool { return len(validation.IsDNS1123Subdomain(name)) == 0 }

// withGenerator adds the GitLabSecrets of the release. It counts only if it declares every missing
// Secret, and so reports the whole loss.
func (o Observer) withGenerator(ctx context.Context, inst Instance, keys Keys) (*Keys, error) {
	missing := slices.DeleteFunc(slices.Clone(keys.Secrets), func(s KeySecret) bool {
		return s.Present || s.Copied || !s.Recorded
	})
	generated := slices.Contains(
		inst.OldStatus.RenderedKinds,
		object.KindKey(v2alpha1.GroupVersion.WithKind(v2alpha1.KindGitLabSecrets)),
	)
	replaced := slices.ContainsFunc(keys.Secrets, func(s KeySecret) bool { return s.OtherKeys && !s.HostKeys })
	if !generated || inst.OldStatus.HooksVersion == "" || (len(missing) == 0 && !replaced) {
		return &keys, nil
	}

	var list v2alpha1.GitLabSecretsList
	if err := o.Reader.Live.List(ctx, &list, client.InNamespace(inst.Core.Namespace)); err != nil {
		return nil, fmt.Errorf("list the GitLabSecrets of the release: %w", err)
	}

	at := slices.IndexFunc(list.Items, func(s v2alpha1.GitLabSecrets) bool {
		return metav1.IsControlledBy(&s, inst.Core) && s.DeletionTimestamp.IsZero()
	})
	if at < 0 {
		keys.GeneratorDeleted = true
		return &keys, nil
	}

	generator := &list.Items[at]
	keys.GeneratorCreated = generator.CreationTimestamp.Time
	declared := persistentIn(&generator.Spec)
	if replaced || slices.ContainsFunc(missing, func(s KeySecret) bool { return !slices.Contains(declared, s.Name) }) {
		return &keys, nil
	}

	keys.Generator, keys.GeneratorReports = generator.Name, WaitForSecrets(generator).Stops()
	return &keys, nil
}

// WaitForSecrets waits until a GitLabSecrets is ready for the generation it has now. What it said of an earlier one
// counts for nothing, and one that is being deleted has no say any more.
func WaitForSecrets(secrets *v2alpha1.GitLabSecrets) outcome.Outcome {
	wait := outcome.Wait{Reason: v2alpha1.ReasonWaitingForSecrets, After: reconciler.Interval}
	ready := apimeta.FindStatusCondition(secrets.Status.Conditions, v2alpha1.ConditionReady)
	switch {
	case !secrets.DeletionTimestamp.IsZero():
		wait.Message = fmt.Sprintf("GitLabSecrets %s is being deleted; it is recreated afterwards", secrets.Name)
	case ready == nil:
		wait.Message = fmt.Sprintf("GitLabSecrets %s has not generated its Secrets yet", secrets.Name)
	case ready.ObservedGeneration != secrets.Generation:
		wait.Message = fmt.Sprintf("GitLabSecrets %s changed and is not reconciled yet; before: %s: %s",
			secrets.Name, ready.Reason, ready.Message)
	case ready.Status != metav1.ConditionTrue:
		wait.Message = fmt.Sprintf("GitLabSecrets %s is not ready: %s: %s", secrets.Name, ready.Reason, ready.Message)
	default:
		return outcome.Continue{}
	}

	return wait
}
