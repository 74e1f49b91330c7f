package importer

import (
	"context"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

type registry struct {
	object

	Type     v1alpha1.RegistryType `json:"type"`
	URL      string                `json:"url"`
	Insecure bool                  `json:"insecure"`
	CA       string                `json:"ca_certificate"`
}

func (b *builder) offerRegistries(ctx context.Context, registries []registry) {
	b.registries = onDemand{}
	for _, r := range registries {
		id := b.identify("Registry", nil, r.Name)
		spec := v1alpha1.RegistrySpec{
			OwnedSpec:   b.adopting(),
			Name:        id.specName,
			Type:        r.Type,
			URL:         r.URL,
			Description: r.Description,
			Insecure:    r.Insecure,
		}
		if !strings.Contains(r.CA, "PRIVATE KEY") { // Harbor stores whatever was pasted beside the certificate.
			spec.CACertificate = r.CA
		}
		b.registries[r.ID] = sync.OnceValue(func() *v1alpha1.ResourceReference { return b.add(ctx, id, &spec) })
	}
}

type replication struct {
	object

	Source        object `json:"src_registry"`
	Destination   object `json:"dest_registry"`
	DestNamespace string `json:"dest_namespace"`
	ReplaceCount  *int64 `json:"dest_namespace_replace_count"`
	Trigger       struct {
		Type     string                     `json:"type"`
		Settings v1alpha1.RetentionSettings `json:"trigger_settings"`
	} `json:"trigger"`
	Filters      []v1alpha1.ReplicationFilter `json:"filters"`
	Deletion     bool                         `json:"deletion"`
	Override     bool                         `json:"override"`
	Enabled      bool                         `json:"enabled"`
	Speed        int64                        `json:"speed"`
	CopyByChunk  bool                         `json:"copy_by_chunk"`
	SingleActive bool                         `json:"single_active_replication"`
}

func (b *builder) addReplication(ctx context.Context, r replication) {
	id := b.identify("ReplicationPolicy", nil, r.Name)
	spec := v1alpha1.ReplicationPolicySpec{
		OwnedSpec:                 b.adopting(),
		Name:                      id.specName,
		Description:               r.Description,
		Enabled:                   &r.Enabled,
		Override:                  &r.Override,
		SourceRegistryRef:         b.registries.reference(r.Source.ID),
		DestinationRegistryRef:    b.registries.reference(r.Destination.ID),
		DestNamespace:             r.DestNamespace,
		DestNamespaceReplaceCount: r.ReplaceCount,
		Filters:                   r.Filters,
		ReplicateDeletion:         unlessZero(r.Deletion),
		Speed:                     unlessZero(max(r.Speed, 0)),
		CopyByChunk:               unlessZero(r.CopyByChunk),
		SingleActiveReplication:   unlessZero(r.SingleActive),
	}
	if spec.SourceRegistryRef == nil && spec.DestinationRegistryRef == nil {
		b.omit(id, "its registry is not imported")
		return
	}
	// A trigger that once was scheduled may still carry its cron, which naming the trigger would clear.
	if t := r.Trigger; t.Type == "scheduled" || (t.Type != "" && t.Settings.Cron == "") {
		spec.Trigger = &v1alpha1.ReplicationTrigger{Type: t.Type, Settings: unlessZero(t.Settings)}
	}

	b.add(ctx, id, &spec)
}
