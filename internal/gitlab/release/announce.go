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

// sourceRef names a source: a ConfigMap or Secret that a resource refers to in versionRef or valuesFrom.
type sourceRef struct {
	kind string
	name string
}

// Track starts the drift watches for the kinds in the status, since a restarted operator may apply
// nothing for a while. It also ends every back-off if the user has requested a reconcile by annotation.
func (e *Engine) Track(inst Instance) {
	if e.Drift != nil {
		_ = e.Drift.Watch(inst.OldStatus.RenderedKinds) // Prepare tries again, and reports the error.
	}

	if inst.Requested() {
		e.Memory.ForceFullPass(inst.UID())
		e.Memory.hooksDone(inst.UID())
		if e.RetryDownloads != nil {
			e.RetryDownloads()
		}
	}
}

// Announce marks a resource as reconciling when one of its sources has changed, and returns the
// instance with the resource as it is then stored.
//
// Editing a source does not raise the resource's generation, so Flux and Argo CD would take the old
// status for the result of their commit. They read it within milliseconds, which is why Announce comes
// first in a reconcile and reads only from the cache.
func (e *Engine) Announce(ctx context.Context, inst Instance, cached client.Reader) Instance {
	versions, err := readSourceVersions(ctx, cached, inst.Object)
	if err != nil {
		return inst // The reconcile reads the sources again, and reports the error then.
	}

	changed := e.Memory.updateSources(inst.UID(), versions)
	statusLooksFinal := inst.OldStatus.ObservedGeneration == inst.Object.GetGeneration() &&
		!apimeta.IsStatusConditionTrue(inst.OldStatus.Conditions, condition.Reconciling)
	if len(changed) == 0 || !statusLooksFinal || inst.Suspended() {
		return inst
	}

	summary := condition.Summary{Outcome: outcome.Wait{
		Reason:  v2alpha1.ReasonRenderPending,
		Message: strings.Join(changed, " and ") + " changed, so the chart is rendered again",
	}}
	updated := inst.copyObject()
	status := updated.GetReleaseStatus()
	status.Conditions = condition.Summarise(status.Conditions, inst.conditionStamp(), summary)

	if _, err := reconciler.WriteStatus(ctx, e.Client, inst.Object, updated); err != nil {
		logf.FromContext(ctx).V(1).Info("the status stays as it is until the end of the reconcile", "cause", err)
		return inst
	}

	// OldStatus keeps the previous conditions, so that a lasting refusal does not get a second event.
	inst.Object = updated
	return inst
}

// readSourceVersions returns the resource version of each source. A missing source has an empty version.
func readSourceVersions(ctx context.Context, cached client.Reader, resource plan.Object) (map[sourceRef]string, error) {
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()

	versions := map[sourceRef]string{}
	for _, ref := range sourcesOf(resource) {
		live := &metav1.PartialObjectMetadata{APIVersion: "v1", Kind: ref.kind}
		err := cached.Get(ctx, client.ObjectKey{Namespace: resource.GetNamespace(), Name: ref.name}, live)
		if client.IgnoreNotFound(err) != nil {
			return nil, err //nolint:wrapcheck // the caller does not report the error
		}
		versions[ref] = live.ResourceVersion
	}

	return versions, nil
}

// sourcesOf returns the sources in the spec of a resource. Only a GitLabCore has valuesFrom.
func sourcesOf(resource plan.Object) []sourceRef {
	var versionRef *v2alpha1.VersionReference
	var valuesFrom []v2alpha1.ValuesReference
	switch resource := resource.(type) {
	case *v2alpha1.GitLabCore:
		versionRef = resource.Spec.Version.VersionRef
		if resource.Spec.Chart != nil {
			valuesFrom = resource.Spec.Chart.ValuesFrom
		}
	case *v2alpha1.Siphon:
		versionRef = resource.Spec.Version.VersionRef
	case *v2alpha1.Orbit:
		versionRef = resource.Spec.Version.VersionRef
	}

	var sources []sourceRef
	if versionRef != nil {
		sources = append(sources, sourceRef{kind: string(v2alpha1.VersionReferenceConfigMap), name: versionRef.Name})
	}
	for _, ref := range valuesFrom {
		sources = append(sources, sourceRef{kind: string(ref.Kind), name: ref.Name})
	}

	return sources
}

// updateSources stores the resource versions of a resource's sources. It returns the sources that have
// changed since the previous reconcile, each as "Kind name".
func (m *Memory) updateSources(owner types.UID, versions map[sourceRef]string) (changed []string) {
	m.mu.Lock()
	defer m.mu.Unlock()

	for ref, previous := range m.sources[owner] {
		if current, stillUsed := versions[ref]; stillUsed && current != previous {
			changed = append(changed, ref.kind+" "+ref.name)
		}
	}
	m.sources[owner] = versions

	slices.Sort(changed)
	return changed
}
