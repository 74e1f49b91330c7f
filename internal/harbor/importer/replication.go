package importer

import (
	"context"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// registry is a remote registry as Harbor's API returns it. Replication policies and proxy caches refer to it.
type registry struct {
	object

	Type     v1alpha1.RegistryType `json:"type"`
	URL      string                `json:"url"`
	Insecure bool                  `json:"insecure"`
	CA       string                `json:"ca_certificate"`
}

// prepareRegistries reserves a name for each registry. Its Registry is generated only when it is first needed.
func (b *builder) prepareRegistries(ctx context.Context, registries []registry) {
	b.registries = lazyImports{}
	for _, registry := range registries {
		id := b.reserveName("Registry", registry.Name)
		b.registries[registry.ID] = sync.OnceValue(func() *v1alpha1.ResourceReference {
			return b.addRegistry(ctx, id, registry)
		})
	}
}

// addRegistry generates a Registry without credentials. It returns a reference to it, or nil if it is omitted.
func (b *builder) addRegistry(ctx context.Context, id resourceID, registry registry) *v1alpha1.ResourceReference {
	spec := v1alpha1.RegistrySpec{
		OwnedSpec:   b.adoptionSpec(),
		Name:        id.specName,
		Type:        registry.Type,
		URL:         registry.URL,
		Description: registry.Description,
		Insecure:    registry.Insecure,
	}

	// Harbor also stores a private key that was pasted with the certificate. It must not end up in a manifest.
	if !strings.Contains(registry.CA, "PRIVATE KEY") {
		spec.CACertificate = registry.CA
	}

	return b.addResource(ctx, id, &spec)
}

// replication is a replication policy as Harbor's API returns it.
type replication struct {
	object

	Source        object                       `json:"src_registry"`
	Destination   object                       `json:"dest_registry"`
	DestNamespace string                       `json:"dest_namespace"`
	ReplaceCount  *int64                       `json:"dest_namespace_replace_count"`
	Trigger       replicationTrigger           `json:"trigger"`
	Filters       []v1alpha1.ReplicationFilter `json:"filters"`
	Deletion      bool                         `json:"deletion"`
	Override      bool                         `json:"override"`
	Enabled       bool                         `json:"enabled"`
	Speed         int64                        `json:"speed"`
	CopyByChunk   bool                         `json:"copy_by_chunk"`
	SingleActive  bool                         `json:"single_active_replication"`
}

// replicationTrigger says whether a replication starts manually, on an event or on a schedule.
type replicationTrigger struct {
	Type     string                     `json:"type"`
	Settings v1alpha1.RetentionSettings `json:"trigger_settings"`
}

// addReplication generates a ReplicationPolicy, and imports the Registry that it refers to.
func (b *builder) addReplication(ctx context.Context, policy replication) {
	id := b.reserveName("ReplicationPolicy", policy.Name)

	// One side of a replication is this Harbor itself, which has no Registry.
	sourceRef := b.registries.ensureImported(policy.Source.ID)
	destinationRef := b.registries.ensureImported(policy.Destination.ID)
	if sourceRef == nil && destinationRef == nil {
		b.omit(id, "its registry is not imported")
		return
	}

	b.addResource(ctx, id, &v1alpha1.ReplicationPolicySpec{
		OwnedSpec:                 b.adoptionSpec(),
		Name:                      id.specName,
		Description:               policy.Description,
		Enabled:                   &policy.Enabled,
		Override:                  &policy.Override,
		SourceRegistryRef:         sourceRef,
		DestinationRegistryRef:    destinationRef,
		DestNamespace:             policy.DestNamespace,
		DestNamespaceReplaceCount: policy.ReplaceCount,
		Trigger:                   policy.Trigger.toSpec(),
		Filters:                   policy.Filters,
		ReplicateDeletion:         nilIfZero(policy.Deletion),
		Speed:                     nilIfZero(max(policy.Speed, 0)),
		CopyByChunk:               nilIfZero(policy.CopyByChunk),
		SingleActiveReplication:   nilIfZero(policy.SingleActive),
	})
}

// toSpec converts the trigger to spec.trigger. It returns nil to leave the trigger in Harbor as it is.
func (t replicationTrigger) toSpec() *v1alpha1.ReplicationTrigger {
	// A trigger that used to be scheduled may still have its cron expression, which spec.trigger would clear.
	hasLeftoverCron := t.Type != "scheduled" && t.Settings.Cron != ""
	if t.Type == "" || hasLeftoverCron {
		return nil
	}

	return &v1alpha1.ReplicationTrigger{Type: t.Type, Settings: nilIfZero(t.Settings)}
}
