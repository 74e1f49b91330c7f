package changechecks

import (
	"context"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// installHooks finds the pods of an upgraded release that need what only an install hook creates,
// and the running release does not have.
func installHooks(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, r := range c.Head.Releases {
		if r.Upgrade == nil || c.Upgrades[r] == nil {
			continue
		}
		table := c.Head.Options.Cluster(r.Entry.Cluster).References()
		for _, n := range r.Objects {
			if h := n.Hook(); n.Role == deploy.Hook && h.OnInstall && !h.OnUpdate && !n.IsUnchanged() {
				out = append(out, skippedHook(ctx, c, table, n)...)
			}
		}
	}
	return out
}

func skippedHook(ctx context.Context, c *compare.Comparison, table *references.Table, hook *compare.Node) []Finding {
	var running []references.Provided
	if old := liveObjectInBase(hook); old != nil && old.Deletion() == nil {
		running = table.Provides(old.Unstructured, old.ID.Namespace)
	}

	for _, user := range hook.Release.Objects {
		if user.Role == deploy.Hook && !user.Hook().OnUpdate {
			continue
		}

		for _, need := range table.Needs(user.Unstructured, user.ID.Namespace) {
			if need.ID != hook.ID || need.Optional || need.Effect != references.PodsWait {
				continue
			}

			what := "it"
			if slices.ContainsFunc(running, func(p references.Provided) bool { return p.ID == need.ID }) {
				missing := need.MissingKeys(running)
				if len(missing) == 0 {
					continue
				}
				what = fmt.Sprintf("its new key %q", missing[0].Value)
			}

			return []Finding{objectFinding(hook, editCausingPaths(ctx, c, compare.ChangeOf(hook)), finding.Fault{
				Code: finding.ReferenceMissing,
				Message: fmt.Sprintf("%s is an install hook, which this upgrade does not run, but %s needs %s, so %s",
					hook, user, what, need.Effect),
				Remedy: "make it a regular template",
				Fixes:  []finding.Fix{{Do: "add pre-upgrade to its annotation " + helm.AnnotationHook}},
			}, compare.CertainUnless("the cluster has it already"))}
		}
	}

	return nil
}
