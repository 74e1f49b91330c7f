package changechecks

import (
	"context"
	"fmt"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// checkInstallHooks warns when the pods of an upgraded release need an object or a key that only an install hook
// creates. Helm does not run that hook in an upgrade, so a chart that works on a new cluster leaves the pods of the
// running release waiting.
func checkInstallHooks(ctx context.Context, comparison *compare.Comparison) []Finding {
	var findings []Finding
	for _, release := range comparison.Head.Releases {
		if release.Upgrade == nil || comparison.Upgrades[release] == nil {
			continue
		}

		table := comparison.Head.Options.Cluster(release.Entry.Cluster).References()
		for _, node := range release.Objects {
			isInstallHook := isHookSkippedOnUpdate(node) && node.Hook().OnInstall
			if isInstallHook && !node.IsUnchanged() {
				findings = append(findings, checkInstallHook(ctx, comparison, table, node)...)
			}
		}
	}

	return findings
}

// checkInstallHook reports the first workload of the release that needs the new content of an install hook.
func checkInstallHook(
	ctx context.Context,
	comparison *compare.Comparison,
	table *references.Table,
	hook *compare.Node,
) []Finding {
	// The cluster may have an older form of the object, which is enough if it has the needed keys.
	var running []references.Provided
	if live := liveObjectInBase(hook); live != nil && live.Deletion() == nil {
		running = table.Provides(live.Unstructured, live.ID.Namespace)
	}

	for _, workload := range hook.Release.Objects {
		if isHookSkippedOnUpdate(workload) {
			continue
		}

		for _, need := range table.Needs(workload.Unstructured, workload.ID.Namespace) {
			if !makesPodsWaitFor(need, hook.ID) {
				continue
			}

			missing := describeMissingPart(need, running)
			if missing == "" {
				continue
			}

			fault := skippedHookFault(hook, workload, need, missing)
			edit := editCausingPaths(ctx, comparison, compare.ChangeOf(hook))
			return []Finding{objectFinding(hook, edit, fault, compare.CertainUnless("the cluster has it already"))}
		}
	}

	return nil
}

// describeMissingPart names the part of a needed object that the cluster does not have: "it" for the whole object,
// or the first missing key. It returns "" if nothing is missing.
func describeMissingPart(need references.Need, running []references.Provided) string {
	if !containsProvided(running, need.ID) {
		return "it"
	}
	if keys := need.MissingKeys(running); len(keys) > 0 {
		return fmt.Sprintf("its new key %q", keys[0].Value)
	}

	return ""
}

func skippedHookFault(hook, workload *compare.Node, need references.Need, missing string) finding.Fault {
	const format = "%s is an install hook, which this upgrade does not run, but %s needs %s, so %s"

	return finding.Fault{
		Code:    finding.ReferenceMissing,
		Message: fmt.Sprintf(format, hook, workload, missing, need.Effect),
		Remedy:  "make it a regular template",
		Fixes:   []finding.Fix{{Do: "add pre-upgrade to its annotation " + helm.AnnotationHook}},
	}
}

// isHookSkippedOnUpdate reports whether an object is a hook that an upgrade or a sync does not run.
func isHookSkippedOnUpdate(node *compare.Node) bool {
	return node.Role == deploy.Hook && !node.Hook().OnUpdate
}
