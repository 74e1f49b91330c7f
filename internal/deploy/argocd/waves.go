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

// wave is one step of a sync. A sync runs phase by phase, and within a phase in the order of the waves' numbers.
type wave struct {
	// phase is an index into syncPhases.
	phase  int
	number int
}

func syncPhases() []string { return []string{"PreSync", "Sync", "PostSync"} }

func (w wave) String() string {
	return fmt.Sprintf("in wave %d of the %s phase", w.number, syncPhases()[w.phase])
}

// waveOf returns the first wave that applies an object. synced is false if a successful sync never applies it.
func waveOf(obj *unstructured.Unstructured) (first wave, synced bool) {
	number, err := strconv.Atoi(deploy.Annotation(obj, AnnotationWave))
	if err != nil {
		number = helm.Weight(obj) // Argo CD falls back on Helm's hook weight.
	}

	phases := phasesOf(obj)
	phase := slices.IndexFunc(syncPhases(), func(name string) bool { return phases.Has(name) })
	return wave{phase: phase, number: number}, phase >= 0
}

func compareWaves(a, b wave) int {
	return cmp.Or(cmp.Compare(a.phase, b.phase), cmp.Compare(a.number, b.number))
}

// SyncedBefore reports whether a sync applies the first object in an earlier wave than the second.
func SyncedBefore(first, second *unstructured.Unstructured) bool {
	firstWave, firstIsSynced := waveOf(first)
	secondWave, secondIsSynced := waveOf(second)
	return firstIsSynced && secondIsSynced && compareWaves(firstWave, secondWave) < 0
}

// Stages returns the order of the Application's first sync. Argo CD moves Namespaces and CRDs ahead of the objects
// that need them, and resolves the kinds of the other objects in a dry run. It then applies the waves, and waits for
// each to be healthy before the next.
func (a Application) Stages(objects []deploy.Object) deploy.Order {
	const skipDryRun = "SkipDryRunOnMissingResource=true"
	skipsAllDryRuns := SyncOptions(a.Resource).Has(skipDryRun)

	definitions := deploy.Stage{Name: "with the CRDs and Namespaces"}
	dryRun := deploy.Stage{Name: "in the dry run"}
	objectsByWave := map[wave][]deploy.Object{}
	var notSynced []deploy.Object

	for _, obj := range objects {
		objectWave, synced := waveOf(obj.Unstructured)
		switch {
		case values.Unknown(deploy.Annotation(obj.Unstructured, AnnotationWave)):
			// An unknown wave counts as the earliest, so that the object is never reported as too late.
			definitions.Objects = append(definitions.Objects, obj)
		case !synced:
			notSynced = append(notSynced, obj)
		case deploy.IsNamespaceOrCRD(obj.Unstructured):
			definitions.Objects = append(definitions.Objects, obj)
		default:
			objectsByWave[objectWave] = append(objectsByWave[objectWave], obj)
			if !skipsAllDryRuns && !ObjectOptions(obj.Unstructured).Has(skipDryRun) {
				dryRun.Resolved = append(dryRun.Resolved, obj)
			}
		}
	}

	return deploy.Order{
		Stages: append([]deploy.Stage{definitions, dryRun}, a.waveStages(objectsByWave)...),
		Later:  notSynced,
		Remedy: "give the needed object an earlier phase or a lower " + AnnotationWave,
		// An Application has no health by default, so a wave waits for it only with a custom health check.
		AwaitsChildren: a.Settings.CustomHealth[KindApplication.Name()],
	}
}

func (a Application) waveStages(objectsByWave map[wave][]deploy.Object) []deploy.Stage {
	// A custom health check may accept anything, so only the built-in checks are known to wait.
	hasBuiltInHealth := func(obj *unstructured.Unstructured) bool { return !a.Settings.CustomHealth[obj.GetKind()] }

	stages := make([]deploy.Stage, 0, len(objectsByWave))
	for _, w := range slices.SortedFunc(maps.Keys(objectsByWave), compareWaves) {
		stages = append(stages, deploy.Stage{Name: w.String(), Objects: objectsByWave[w], Awaits: hasBuiltInHealth})
	}
	return stages
}
