package argocd

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// AnnotationWave orders the objects of one phase.
const AnnotationWave = "argocd.argoproj.io/sync-wave"

// wave is a step of a sync. Phase is an index into phases.
type wave struct{ phase, number int }

func phases() []string { return []string{"PreSync", "Sync", "PostSync"} }

func (w wave) String() string {
	return fmt.Sprintf("in wave %d of the %s phase", w.number, phases()[w.phase])
}

// waveOf returns the first wave in which a successful sync applies an object, and false if there is none.
func waveOf(u *unstructured.Unstructured) (wave, bool) {
	annotation := func(key string) string { return values.StringAt(u.Object, "metadata", "annotations", key) }
	number, err := strconv.Atoi(annotation(AnnotationWave))
	if err != nil {
		number, _ = strconv.Atoi(annotation("helm.sh/hook-weight")) // Argo CD takes 0 for a weight that is not a number.
	}
	words := func(text string) []string {
		return strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' })
	}
	types := words(annotation("argocd.argoproj.io/hook"))
	if helm := annotation("helm.sh/hook"); len(types) == 0 && helm != "crd-install" {
		types = words(strings.NewReplacer("pre-install", "PreSync", "pre-upgrade", "PreSync", "post-install", "PostSync", "post-upgrade", "PostSync").Replace(helm))
	}
	if len(types) == 0 {
		types = []string{"Sync"}
	}
	phase := slices.IndexFunc(phases(), func(name string) bool { return slices.Contains(types, name) })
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

// Plan returns the first sync of an Application. Argo CD resolves all kinds before it applies anything, moves Namespaces and CRDs in
// front of their users, and waits for each wave but the last to be healthy. What the checks in customHealth wait for is not
// known, except that one for Applications makes a wave wait for them.
func Plan(o *lint.Owner, customHealth map[string]bool) lint.Plan {
	options, _ := o.Spec("syncPolicy", "syncOptions").([]any)
	plan := lint.Plan{Remedy: "give it an earlier phase or a lower " + AnnotationWave, AwaitsChildren: customHealth["Application"]}
	if slices.Contains(options, "CreateNamespace=true") {
		plan.Namespaces = []string{lint.DestinationOf(o.Object.Unstructured).Namespace}
	}
	const skipDryRun = "SkipDryRunOnMissingResource=true"
	definitions, resolution := lint.Stage{Name: "with the CRDs and Namespaces"}, lint.Stage{Name: "in the dry run"}
	waves := map[wave][]lint.Object{}
	for _, applied := range o.Objects {
		annotation := func(key string) string { return values.StringAt(applied.Object, "metadata", "annotations", key) }
		switch w, synced := waveOf(applied.Unstructured); {
		case values.Unknown(annotation(AnnotationWave)), synced && lint.IsNamespaceOrCRD(applied.Unstructured):
			definitions.Objects = append(definitions.Objects, applied)
		case !synced:
			plan.Later = append(plan.Later, applied)
		default:
			waves[w] = append(waves[w], applied)
			if !slices.Contains(options, skipDryRun) && !strings.Contains(annotation(object.AnnotationSyncOptions), skipDryRun) {
				resolution.Resolved = append(resolution.Resolved, applied)
			}
		}
	}
	plan.Stages = []lint.Stage{definitions, resolution}
	awaits := func(u *unstructured.Unstructured) bool { return !customHealth[u.GetKind()] }
	for _, w := range slices.SortedFunc(maps.Keys(waves), compareWaves) {
		plan.Stages = append(plan.Stages, lint.Stage{Name: w.String(), Objects: waves[w], Awaits: awaits})
	}
	return plan
}

// CustomHealth returns the kinds whose health check the settings of Argo CD in a cluster replace.
func CustomHealth(c *lint.Cluster) map[string]bool {
	kinds := map[string]bool{}
	for _, at := range c.Sites {
		for _, o := range at.Objects {
			if o.GetName() != "argocd-cm" {
				continue
			}
			data, _ := o.Object["data"].(map[string]any)
			if strings.Contains(values.StringAt(data, "resource.customizations"), "argoproj.io/Application:") {
				kinds["Application"] = true
			}
			for key := range data {
				if kind, found := strings.CutPrefix(key, "resource.customizations.health."); found {
					kinds[kind[strings.LastIndex(kind, "_")+1:]] = true
				}
			}
		}
	}
	return kinds
}
