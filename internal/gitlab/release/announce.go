package release

import (
	"context"
	"slices"
	"strings"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/runtime/condition"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

// sourceRef is a ConfigMap or Secret that a resource takes its version or its values from.
type sourceRef struct{ kind, name string }

// Track watches the kinds that an instance has on record, also in a process that may not apply them
// for a while. If the reconcile annotation asks for it, it ends every back-off.
func (e *Engine) Track(inst Instance) {
	if e.Drift != nil {
		_ = e.Drift.Watch(inst.OldStatus.RenderedKinds) // Prepare tries again, and reports the error.
	}
	if inst.Requested() {
		e.Memory.ForceFullPass(inst.UID())
		e.Memory.hooksDone(inst.UID())
	}
}

// Announce withdraws the last verdict when the object behind versionRef or valuesFrom has changed.
// Such a change leaves the generation as it is, so Flux and Argo CD would take the old status for
// the answer to their commit. They look within milliseconds, which is why this comes first in a
// pass and reads only the cache. It returns the instance as it is stored then.
func (e *Engine) Announce(ctx context.Context, inst Instance, cached client.Reader) Instance {
	seen, err := sourceVersions(ctx, cached, inst.Object)
	if err != nil {
		return inst // The pass reads them again, and reports what goes wrong.
	}

	changed := e.Memory.changedSources(inst.UID(), seen)
	judged := inst.OldStatus.ObservedGeneration == inst.Object.GetGeneration() &&
		!apimeta.IsStatusConditionTrue(inst.OldStatus.Conditions, condition.Reconciling)
	if len(changed) == 0 || !judged || inst.Suspended() {
		return inst
	}

	after := inst.copyObject()
	status := after.GetReleaseStatus()
	status.Conditions = condition.Summarise(status.Conditions, inst.stamp(), condition.Summary{
		Outcome: outcome.Wait{
			Reason:  v2alpha1.ReasonRenderPending,
			Message: strings.Join(changed, " and ") + " changed, so the chart is rendered again",
		},
	})
	if _, err := reconciler.WriteStatus(ctx, e.Client, inst.Object, after); err != nil {
		logf.FromContext(ctx).V(1).Info("the status stays as it is until the end of the reconcile", "cause", err)
		return inst
	}

	inst.Object = after // OldStatus keeps the last verdict, so that no event is sent again for a refusal that stays.
	return inst
}

// sourceVersions returns the resource version of each source of a resource, empty for one that does not exist.
func sourceVersions(ctx context.Context, cached client.Reader, o plan.Object) (map[sourceRef]string, error) {
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()
	seen := map[sourceRef]string{}
	for _, s := range sourcesOf(o) {
		live := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: s.kind}}
		err := cached.Get(ctx, client.ObjectKey{Namespace: o.GetNamespace(), Name: s.name}, live)
		if client.IgnoreNotFound(err) != nil {
			return nil, err //nolint:wrapcheck // it is not shown
		}
		seen[s] = live.ResourceVersion
	}
	return seen, nil
}

func sourcesOf(o plan.Object) []sourceRef {
	var version *v2alpha1.VersionReference
	var valuesFrom []v2alpha1.ValuesReference
	switch o := o.(type) {
	case *v2alpha1.GitLabCore:
		version = o.Spec.Version.VersionRef
		if o.Spec.Chart != nil {
			valuesFrom = o.Spec.Chart.ValuesFrom
		}
	case *v2alpha1.Siphon:
		version = o.Spec.Version.VersionRef
	case *v2alpha1.Orbit:
		version = o.Spec.Version.VersionRef
	}

	var sources []sourceRef
	if version != nil {
		sources = append(sources, sourceRef{kind: string(v2alpha1.VersionReferenceConfigMap), name: version.Name})
	}

	for _, ref := range valuesFrom {
		sources = append(sources, sourceRef{kind: string(ref.Kind), name: ref.Name})
	}

	return sources
}

// changedSources records the sources of a resource, and names those that were different at the pass before.
func (m *Memory) changedSources(owner types.UID, seen map[sourceRef]string) []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	var changed []string
	for s, before := range m.sources[owner] {
		if now, still := seen[s]; still && now != before {
			changed = append(changed, s.kind+" "+s.name)
		}
	}
	m.sources[owner] = seen
	slices.Sort(changed)
	return changed
}
