package kind

import (
	"cmp"
	"context"
	"encoding/json"
	"net/url"
	"reflect"
	"strconv"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// replicationBody is a replication policy as Harbor has it. What the resource leaves open is nil.
type replicationBody struct {
	stamped

	ID          int64  `json:"id,omitempty"`
	Name        string `json:"name"`
	Description string `json:"description"`
	// Source and Destination have the id 0 where this Harbor is meant.
	Source        replicationSide     `json:"src_registry"`
	Destination   replicationSide     `json:"dest_registry"`
	DestNamespace string              `json:"dest_namespace"`
	ReplaceCount  *int64              `json:"dest_namespace_replace_count,omitempty"`
	Trigger       replicationTrigger  `json:"trigger"`
	Filters       []replicationFilter `json:"filters"`
	// Deletion is shown as replicate_deletion too, which Harbor does not read.
	Deletion    *bool  `json:"deletion,omitempty"`
	Override    *bool  `json:"override,omitempty"`
	Enabled     *bool  `json:"enabled,omitempty"`
	Speed       *int64 `json:"speed,omitempty"`
	CopyByChunk *bool  `json:"copy_by_chunk,omitempty"`
	Single      *bool  `json:"single_active_replication,omitempty"`
	// Options are for some types of registries. No resource sets them.
	Options any `json:"adapter_options,omitempty"`
}

type replicationSide struct {
	ID int64 `json:"id"`
}

type replicationTrigger struct {
	Type     string `json:"type"`
	Settings struct {
		Cron string `json:"cron"`
	} `json:"trigger_settings"`
}

type replicationFilter struct {
	Type       string `json:"type"`
	Value      any    `json:"value"`
	Decoration string `json:"decoration,omitempty"`
}

type replications struct {
	collection[replicationBody]
	fields[replicationBody]
}

func replicationPolicy() lifecycle.Registrable {
	return lifecycle.Kind[*v1alpha1.ReplicationPolicy, replicationBody]{
		Name: "ReplicationPolicy",
		New:  func() *v1alpha1.ReplicationPolicy { return &v1alpha1.ReplicationPolicy{} },
		List: func() client.ObjectList { return &v1alpha1.ReplicationPolicyList{} },
		Adapter: func(c *harborclient.Client) lifecycle.Adapter[*v1alpha1.ReplicationPolicy, replicationBody] {
			return replications{fields: replicationFields(), collection: collection[replicationBody]{
				harbor: c,
				path:   func(replicationBody) string { return "/replication/policies" },
				query:  func(want replicationBody) url.Values { return harborclient.Exactly("name", want.Name) },
				is:     func(entry, want replicationBody) bool { return entry.Name == want.Name },
				id:     func(entry replicationBody) string { return strconv.FormatInt(entry.ID, 10) },
			}}
		},
		Fingerprint: replicationBody.fingerprint,
		Identity:    func(o *v1alpha1.ReplicationPolicy) string { return o.HarborName() },
		Publish:     publishReplication,

		Automation:    replicationAutomation(),
		Disable:       disableReplication,
		DisabledState: disabledPolicyState,
	}
}

// Desired returns the policy that the resource asks for.
func (r replications) Desired(ctx context.Context, refs *lifecycle.References, o *v1alpha1.ReplicationPolicy) (replicationBody, outcome.Outcome) {
	if o.Spec.SourceRegistryRef != nil && o.Spec.DestinationRegistryRef != nil {
		return r.bothSides(ctx, refs, o)
	}
	want := replicationOf(o)
	field, ref, side := "spec.sourceRegistryRef", o.Spec.SourceRegistryRef, &want.Source
	if ref == nil {
		field, ref, side = "spec.destinationRegistryRef", o.Spec.DestinationRegistryRef, &want.Destination
	}
	id, wait := refs.Remote(ctx, field, *ref, registryParent(r.harbor))
	side.ID = number(id)
	return want, wait
}

// replicationOf is the policy without its registries.
func replicationOf(o *v1alpha1.ReplicationPolicy) replicationBody {
	enabled := o.Spec.Enabled == nil || *o.Spec.Enabled
	want := replicationBody{
		Name: o.HarborName(), Description: o.Spec.Description, DestNamespace: o.Spec.DestNamespace, ReplaceCount: cmp.Or(o.Spec.DestNamespaceReplaceCount, new(int64(-1))),
		Trigger: replicationTrigger{Type: "manual"}, Filters: []replicationFilter{},
		Deletion: o.Spec.ReplicateDeletion, Override: o.Spec.Override, Enabled: &enabled, CopyByChunk: o.Spec.CopyByChunk, Single: o.Spec.SingleActiveReplication,
	}
	if o.Spec.Speed != nil {
		speed := max(*o.Spec.Speed, 0) // Harbor keeps -1 as 0.
		want.Speed = &speed
	}
	if t := o.Spec.Trigger; t != nil {
		if want.Trigger.Type = t.Type; t.Type == "scheduled" && t.Settings != nil {
			want.Trigger.Settings.Cron = t.Settings.Cron
		}
	}
	for _, f := range o.Spec.Filters {
		filter := replicationFilter{Type: f.Type, Decoration: f.Decoration}
		if f.Type != "tag" && f.Type != "label" {
			filter.Decoration = "" // Harbor refuses one here, and always matches.
		}
		_ = json.Unmarshal(f.Value.Raw, &filter.Value) // The API server has parsed it.
		want.Filters = append(want.Filters, filter)
	}
	return want
}

// Update changes the policy. What is left out of the request would be lost.
func (r replications) Update(ctx context.Context, id string, live, want replicationBody) error {
	want.Trigger.Type = cmp.Or(want.Trigger.Type, "manual")
	return r.harbor.Put(ctx, "/replication/policies/"+id, over(live, want))
}

func replicationFields() fields[replicationBody] {
	return fields[replicationBody]{
		nameField(func(b replicationBody) string { return b.Name }),
		plain("description", func(b *replicationBody) *string { return &b.Description }),
		compared("sourceRegistryRef", func(b *replicationBody) *replicationSide { return &b.Source }, replicationSide.same, "destinationRegistryRef").
			shownAs(func(b replicationBody) string { return b.Source.describe() }),
		compared("destinationRegistryRef", func(b *replicationBody) *replicationSide { return &b.Destination }, replicationSide.same, "sourceRegistryRef").
			shownAs(func(b replicationBody) string { return b.Destination.describe() }),
		plain("destNamespace", func(b *replicationBody) *string { return &b.DestNamespace }),
		optional("destNamespaceReplaceCount", func(b *replicationBody) **int64 { return &b.ReplaceCount }),
		compared("trigger", func(b *replicationBody) *replicationTrigger { return &b.Trigger }, replicationTrigger.same).
			shownAs(func(b replicationBody) string { return describeSchedule(b.Trigger.Type, b.Trigger.Settings.Cron) }),
		compared("filters", func(b *replicationBody) *[]replicationFilter { return &b.Filters }, sameFilters).
			shownAs(describeFilters),
		optional("replicateDeletion", func(b *replicationBody) **bool { return &b.Deletion }),
		optional("override", func(b *replicationBody) **bool { return &b.Override }),
		optional("enabled", func(b *replicationBody) **bool { return &b.Enabled }),
		optional("copyByChunk", func(b *replicationBody) **bool { return &b.CopyByChunk }),
		optional("singleActiveReplication", func(b *replicationBody) **bool { return &b.Single }),
		optional("speed", func(b *replicationBody) **int64 { return &b.Speed }),
	}
}

func (s replicationSide) same(other replicationSide) bool { return s == other }

// same ignores a cron that is left over from an earlier schedule.
func (t replicationTrigger) same(other replicationTrigger) bool {
	return cmp.Or(t.Type, "manual") == cmp.Or(other.Type, "manual") && (t.Type != "scheduled" || t.Settings == other.Settings)
}

func sameFilters(live, want []replicationFilter) bool {
	return len(live)+len(want) == 0 || reflect.DeepEqual(live, want)
}
