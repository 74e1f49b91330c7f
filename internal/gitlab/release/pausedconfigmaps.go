package release

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// pauses reports whether the update pauses a Deployment, which then goes on creating pods from its old template.
func (u workloadUpdate) pauses() bool { return readiness.Paused(u.rendered) }

// keepForPausedPods adds the ConfigMaps of the paused Deployments to kept, as they were before the pause.
//
// Only the connections to PostgreSQL and Redis follow the values. A failed migration can pause the Deployments for
// days, and their pods have to reach a server that has moved meanwhile.
//
// It returns the originals of the ConfigMaps that it has changed. The next apply starts from those again, so that
// an edit that was corrected since leaves no trace.
func (h configMapHistory) keepForPausedPods(
	ctx context.Context, facts mountFacts, kept map[string]*unstructured.Unstructured,
) (originals []*unstructured.Unstructured, err error) {
	oldPods, err := h.reader.listPods(ctx, h.inst)
	if err != nil {
		return nil, err
	}

	for _, name := range h.namesForPausedPods(facts) {
		rendered := facts.renderedConfigMaps[name]
		original, err := h.original(ctx, name, rendered)
		if err != nil {
			return nil, err
		}
		if original == nil {
			continue
		}

		kept[name] = original
		if newer := cmp.Or(rendered, facts.successorOf(original)); newer != nil {
			secrets := podSecrets{
				oldPods: podSpecsReading(name, oldPods),
				newPods: podSpecsReading(newer.GetName(), facts.paused),
			}
			kept[name] = withServerAddresses(original, newer, secrets)
		}
		if !haveSameContent(kept[name], original) {
			originals = append(originals, original)
		}
	}
	return originals, nil
}

// original returns a ConfigMap as it was before the pause, or else as lastApplied does.
func (h configMapHistory) original(
	ctx context.Context, name string, rendered *unstructured.Unstructured,
) (*unstructured.Unstructured, error) {
	if original := h.beforePause[name]; original != nil {
		return original, nil
	}
	return h.lastApplied(ctx, name, rendered)
}

// namesForPausedPods returns the ConfigMaps that only paused Deployments read. A shared ConfigMap is left out,
// because the upgrade waits for its other readers, such as the migrations Job.
func (h configMapHistory) namesForPausedPods(facts mountFacts) []string {
	// After the first apply, a paused Deployment has the new template, which may not name every old ConfigMap.
	names := slices.Collect(maps.Keys(h.remembered))
	names = slices.AppendSeq(names, maps.Keys(h.storedAsKept))
	for _, update := range facts.updates {
		if update.pauses() {
			names = append(names, configMapNames(update.live)...)
		}
	}
	for _, deployment := range facts.retiring {
		names = append(names, configMapNames(deployment)...)
	}

	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool {
		return slices.ContainsFunc(facts.unpaused, func(obj *unstructured.Unstructured) bool {
			return slices.Contains(configMapNames(obj), name)
		})
	})
}

// successorOf returns the rendered ConfigMap that takes the place of one that is no longer rendered, or nil.
// Workhorse's ConfigMap is named after its Deployment, so it gets another name when webservice is split.
func (f mountFacts) successorOf(configMap *unstructured.Unstructured) *unstructured.Unstructured {
	hasWorkhorseSettings := func(obj *unstructured.Unstructured) bool {
		return values.StringAt(obj.Object, "data", layout.WorkhorseSettings) != ""
	}
	if !hasWorkhorseSettings(configMap) {
		return nil
	}

	for _, name := range slices.Sorted(maps.Keys(f.renderedConfigMaps)) {
		if rendered := f.renderedConfigMaps[name]; hasWorkhorseSettings(rendered) {
			return rendered
		}
	}
	return nil
}

// withServerAddresses returns a ConfigMap with the addresses from its rendered version.
func withServerAddresses(
	configMap, rendered *unstructured.Unstructured, secrets podSecrets,
) *unstructured.Unstructured {
	result := configMap.DeepCopy()
	files, _ := result.Object["data"].(map[string]any)
	for name, content := range files {
		if text, isText := content.(string); isText {
			newerText := values.StringAt(rendered.Object, "data", name)
			files[name] = layout.WithServerAddresses(name, text, newerText, secrets.mayDifferAt)
		}
	}
	return result
}
