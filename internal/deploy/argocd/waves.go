package argocd

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// AnnotationWave orders the objects of one phase.
const AnnotationWave = "argocd.argoproj.io/sync-wave"

// wave is a step of a sync. Phase is an index into syncPhases.
type wave struct{ phase, number int }

func syncPhases() []string { return []string{"PreSync", "Sync", "PostSync"} }

func (w wave) String() string {
	return fmt.Sprintf("in wave %d of the %s phase", w.number, syncPhases()[w.phase])
}

// waveOf returns the first wave in which a successful sync applies an object, and false if there is none.
func waveOf(u *unstructured.Unstructured) (wave, bool) {
	number, err := strconv.Atoi(deploy.Annotation(u, AnnotationWave))
	if err != nil {
		number = helm.Weight(u)
	}
	phases := phasesOf(u)
	phase := slices.IndexFunc(syncPhases(), func(name string) bool { return phases.Has(name) })
	return wave{phase, number}, phase >= 0
}

func compareWaves(a, b wave) int {
	return cmp.Or(cmp.Compare(a.phase, b.phase), cmp.Compare(a.number, b.number))
}

// SyncedBefore reports whether a sync waits for one object of an Application before it applies another.
func SyncedBefore(first, second *unstructured.Unstructured) bool {
	a, syncsFirst := waveOf(first)
	b, syncsSecond := waveOf(second)
	return syncsFirst && syncsSecond && compareWaves(a, b) < 0
}

// Stages returns the first sync. Argo CD resolves all kinds before it applies anything, moves
// Namespaces and CRDs in front of their users, and waits for each wave but the last to be healthy.
// What a custom health check waits for is not known, except that one for Applications makes a wave
// wait for them.
func (a Application) Stages(objects []deploy.Object) deploy.Order {
	const skipDryRun = "SkipDryRunOnMissingResource=true"
	customHealth := a.Settings.CustomHealth
	shared := SyncOptions(a.Resource)
	order := deploy.Order{
		Remedy:         "give the needed object an earlier phase or a lower " + AnnotationWave,
		AwaitsChildren: customHealth[KindApplication.Name()],
	}
	definitions := deploy.Stage{Name: "with the CRDs and Namespaces"}
	dryRun := deploy.Stage{Name: "in the dry run"}
	waves := map[wave][]deploy.Object{}
	for _, o := range objects {
		switch w, synced := waveOf(o.Unstructured); {
		case values.Unknown(deploy.Annotation(o.Unstructured, AnnotationWave)),
			synced && deploy.IsNamespaceOrCRD(o.Unstructured):
			definitions.Objects = append(definitions.Objects, o)
		case !synced:
			order.Later = append(order.Later, o)
		default:
			waves[w] = append(waves[w], o)
			if !shared.Has(skipDryRun) && !ObjectOptions(o.Unstructured).Has(skipDryRun) {
				dryRun.Resolved = append(dryRun.Resolved, o)
			}
		}
	}

	order.Stages = []deploy.Stage{definitions, dryRun}
	awaits := func(u *unstructured.Unstructured) bool { return !customHealth[u.GetKind()] }
	for _, w := range slices.SortedFunc(maps.Keys(waves), compareWaves) {
		order.Stages = append(order.Stages, deploy.Stage{Name: w.String(), Objects: waves[w], Awaits: awaits})
	}

	return order
}
