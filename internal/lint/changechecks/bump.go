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
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
)

// chartBumps warns about what another chart does differently with the same values.
func chartBumps(ctx context.Context, c *compare.Comparison) []Finding {
	var lock sync.Mutex
	found := map[*compare.ReleaseNode][]Finding{}
	c.ForEachUpgrade(ctx, func(u *compare.Upgrade) {
		own := chartBump(ctx, c, u)
		lock.Lock()
		defer lock.Unlock()
		found[u.After] = own
	})
	var out []Finding
	for _, r := range c.Head.Releases {
		out = append(out, found[r]...)
	}
	return out
}

func chartBump(ctx context.Context, c *compare.Comparison, u *compare.Upgrade) (out []Finding) {
	warn := func(code finding.Code, message string, fix finding.Fix) {
		f := finding.Fault{Severity: finding.Warning, Code: code, Message: message}.WithFix(fix)
		out = append(out, findingAtEdit(u.After.Entry, u.ChartEdit("", diff.Field{}), f).covering(u.After.Resource))
	}
	if skipped := skippedCRDs(u.After); len(skipped) > 0 {
		which := "which upgrades do not keep up to date"
		remedy := "set spec.upgrade.crds: CreateReplace"
		if isUpgradedByHelmCommand(u.After) {
			remedy = `apply these CRDs before the upgrade ("helm show crds" prints them)`
		} else if u.After.Resource.HelmRelease().UpgradesCRDs() == flux.Unknown {
			which += " before Flux 2.8"
		}
		warn(finding.CRDNotUpgraded, "CRDs change in the chart's crds folder, "+which+": "+joinNames(skipped),
			finding.Fix{Do: remedy})
	}

	// A GitLabCore that follows releases stays on its minor, which its review says.
	follows := isGitLabCore(u.After) && u.After.Resource.StringAt("spec", "version", "type") != "Static"
	if !u.ChartChanged() || (follows && versioning.Older(u.After.Chart.Ref.Version, u.Before.Chart.Ref.Version)) {
		return out
	}

	for _, b := range u.Bumps() {
		if versioning.Older(b.To, b.From) {
			warn(finding.ChartDowngrade, fmt.Sprintf("chart %s is downgraded from %s to %s", b.Name, b.From, b.To),
				finding.Fix{Do: "check that the older version can read the data and CRDs of the newer one"})
		}
	}

	if defaults := u.ChangedDefaults(ctx); len(defaults) > 0 {
		changed := make([]string, len(defaults))
		for i, in := range defaults {
			changed[i] = fmt.Sprintf(
				"%s (%s -> %s)",
				in.Path,
				c.FieldMasker().Value(in.Path, in.Before),
				c.FieldMasker().Value(in.Path, in.After),
			)
		}
		warn(finding.DefaultChanged, "chart "+u.BumpText()+" changes defaults that this release uses: "+joinNames(changed),
			finding.Fix{When: "to keep an old default", Do: "set it in the release's values"})
	}

	for _, dropped := range u.DroppedValues(ctx) {
		f := finding.Fault{
			Severity: finding.Warning,
			Code:     finding.ValueDropped,
			Remedy:   "move the value to the key that replaces it (see the chart's upgrade notes), or remove it if none does",
			Message: "worked before and has no effect now (chart " + cmp.Or(
				u.BumpText(),
				u.After.Chart.Ref.String(),
			) + ")",
		}.At(dropped.Origin)
		if dropped.MovedTo != nil {
			f.Remedy = "it is probably " + dropped.MovedTo.String() + " now, so move the value there"
		}
		if dropped.StillRead {
			f.Remedy = "the chart still has this key, so check whether the upgrade turns its feature off"
		}
		out = append(out, Finding{Fault: f, Entry: u.After.Entry}.covering(u.After.Resource))
	}

	return out
}

// skippedCRDs names the changed CRDs that Flux may not apply, unless the release says that they are managed elsewhere.
func skippedCRDs(r *compare.ReleaseNode) (names []string) {
	resource := r.Resource
	managedElsewhere := resource.StringAt("spec", "upgrade", "crds") == "Skip" ||
		resource.StringAt("spec", "install", "crds") == "Skip" ||
		resource.IsTrueAt("spec", "install", "skipCRDs")
	upgraded := r.Applier == chartcheck.Flux && resource.HelmRelease().UpgradesCRDs() == flux.Yes
	if !r.Applier.RunsHelm() || managedElsewhere || upgraded {
		return nil
	}

	for _, n := range r.Objects {
		if n.Role != deploy.CRDFolder {
			continue
		}
		notCreated := n.InOtherRevision == nil && isUpgradedByHelmCommand(r) // Flux creates a new one, and Helm does not.
		if notCreated || (n.InOtherRevision != nil && n.SpecChanged()) {
			names = append(names, n.ID.Name)
		}
	}

	return names
}
