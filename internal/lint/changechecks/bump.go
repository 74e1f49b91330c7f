package changechecks

import (
	"cmp"
	"context"
	"fmt"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// checkChartBumps warns of the side effects of another chart version: CRDs that are not upgraded, a downgrade,
// changed defaults, and values that no longer have an effect.
func checkChartBumps(ctx context.Context, comparison *compare.Comparison) []Finding {
	var lock sync.Mutex
	byRelease := map[*compare.ReleaseNode][]Finding{}
	comparison.ForEachUpgrade(ctx, func(upgrade *compare.Upgrade) {
		findings := checkChartBump(ctx, comparison, upgrade)

		lock.Lock()
		defer lock.Unlock()
		byRelease[upgrade.After] = findings
	})

	// The upgrades were checked in parallel, so this restores the order of the releases.
	var findings []Finding
	for _, release := range comparison.Head.Releases {
		findings = append(findings, byRelease[release]...)
	}

	return findings
}

// checkChartBump returns the warnings for one release.
func checkChartBump(ctx context.Context, comparison *compare.Comparison, upgrade *compare.Upgrade) []Finding {
	var findings []Finding
	if names := skippedCRDNames(upgrade.After); len(names) > 0 {
		findings = append(findings, reportSkippedCRDs(upgrade, names))
	}

	if !upgrade.ChartChanged() || isDowngradeIgnoredByOperator(upgrade) {
		return findings
	}

	for _, bump := range upgrade.Bumps() {
		if versioning.Older(bump.To, bump.From) {
			findings = append(findings, reportDowngrade(upgrade, bump))
		}
	}

	if defaults := upgrade.ChangedDefaults(ctx); len(defaults) > 0 {
		findings = append(findings, reportChangedDefaults(comparison, upgrade, defaults))
	}

	for _, dropped := range upgrade.DroppedValues(ctx) {
		findings = append(findings, reportDroppedValue(upgrade, dropped))
	}

	return findings
}

// isDowngradeIgnoredByOperator reports whether a GitLabCore that follows releases selects an older chart.
// Such a GitLabCore stays on its minor version, and its webhook says so.
func isDowngradeIgnoredByOperator(upgrade *compare.Upgrade) bool {
	release := upgrade.After
	followsReleases := isGitLabCore(release) && release.Resource.StringAt("spec", "version", "type") != "Static"
	return followsReleases && versioning.Older(release.Chart.Ref.Version, upgrade.Before.Chart.Ref.Version)
}

// skippedCRDNames returns the new or changed CRDs of the chart's crds folder that the upgrade may not apply.
// It returns nil for a release that skips CRDs explicitly, because they are then managed elsewhere.
func skippedCRDNames(release *compare.ReleaseNode) []string {
	resource := release.Resource
	managedElsewhere := resource.StringAt("spec", "upgrade", "crds") == "Skip" ||
		resource.StringAt("spec", "install", "crds") == "Skip" ||
		resource.IsTrueAt("spec", "install", "skipCRDs")
	upgradesCRDs := release.Applier == chartcheck.Flux && resource.HelmRelease().UpgradesCRDs() == flux.Yes
	if !release.Applier.RunsHelm() || managedElsewhere || upgradesCRDs {
		return nil
	}

	var names []string
	for _, node := range release.Objects {
		if node.Role != deploy.CRDFolder {
			continue
		}

		// Flux creates a new CRD in an upgrade, but "helm upgrade" does not.
		notCreated := node.InOtherRevision == nil && isUpgradedByHelmCommand(release)
		notUpdated := node.InOtherRevision != nil && node.SpecChanged()
		if notCreated || notUpdated {
			names = append(names, node.ID.Name)
		}
	}

	return names
}

func reportSkippedCRDs(upgrade *compare.Upgrade, names []string) Finding {
	message := "CRDs change in the chart's crds folder, which upgrades do not keep up to date"
	fix := finding.Fix{Do: "set spec.upgrade.crds: CreateReplace"}
	if isUpgradedByHelmCommand(upgrade.After) {
		fix.Do = `apply these CRDs before the upgrade ("helm show crds" prints them)`
	} else if upgrade.After.Resource.HelmRelease().UpgradesCRDs() == flux.Unknown {
		message += " before Flux 2.8"
	}

	return chartWarning(upgrade, finding.CRDNotUpgraded, message+": "+joinNames(names), fix)
}

func reportDowngrade(upgrade *compare.Upgrade, bump compare.ChartBump) Finding {
	message := fmt.Sprintf("chart %s is downgraded from %s to %s", bump.Name, bump.From, bump.To)
	fix := finding.Fix{Do: "check that the older version can read the data and CRDs of the newer one"}
	return chartWarning(upgrade, finding.ChartDowngrade, message, fix)
}

func reportChangedDefaults(comparison *compare.Comparison, upgrade *compare.Upgrade, defaults []compare.Input) Finding {
	descriptions := make([]string, len(defaults))
	for i, changed := range defaults {
		before := comparison.FieldMasker().Value(changed.Path, changed.Before)
		after := comparison.FieldMasker().Value(changed.Path, changed.After)
		descriptions[i] = fmt.Sprintf("%s (%s -> %s)", changed.Path, before, after)
	}

	message := "chart " + upgrade.BumpText() + " changes defaults that this release uses: " + joinNames(descriptions)
	fix := finding.Fix{When: "to keep an old default", Do: "set it in the release's values"}
	return chartWarning(upgrade, finding.DefaultChanged, message, fix)
}

// reportDroppedValue returns a warning at a value that has an effect in the old chart and none in the new chart.
func reportDroppedValue(upgrade *compare.Upgrade, dropped compare.DroppedValue) Finding {
	var remedy string
	switch {
	case dropped.StillRead:
		remedy = "the chart still has this key, so check whether the upgrade turns its feature off"
	case dropped.MovedTo != nil:
		remedy = "it is probably " + dropped.MovedTo.String() + " now, so move the value there"
	default:
		remedy = "move the value to the key that replaces it (see the chart's upgrade notes), or remove it if none does"
	}

	release := upgrade.After
	chart := cmp.Or(upgrade.BumpText(), release.Chart.Ref.String())
	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.ValueDropped,
		Message:  "worked before and has no effect now (chart " + chart + ")",
		Remedy:   remedy,
	}
	return Finding{Fault: fault.At(dropped.Origin), Entry: release.Entry}.covering(release.Resource)
}

// chartWarning returns a warning at the line that selects the chart of a release.
func chartWarning(upgrade *compare.Upgrade, code finding.Code, message string, fix finding.Fix) Finding {
	fault := finding.Fault{Severity: finding.Warning, Code: code, Message: message}.WithFix(fix)
	return findingAtEdit(upgrade.After.Entry, chartVersionEdit(upgrade), fault).covering(upgrade.After.Resource)
}
