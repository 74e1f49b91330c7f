package compare

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// bump is a chart whose version changes.
type bump struct{ name, from, to string }

func (b bump) String() string { return b.name + " " + b.from + " -> " + b.to }

// bumps returns that of the chart and, for a chart that the repository holds, those of its dependencies.
func (u *upgrade) bumps() []bump {
	u.bumpOnce.Do(func() {
		if !u.chartChanged() {
			return
		}
		before, after := u.before.chartVersions(), u.after.chartVersions()
		for _, name := range slices.Sorted(maps.Keys(after)) {
			if before[name] != "" && before[name] != after[name] {
				u.versions = append(u.versions, bump{strings.TrimPrefix(name, "~"), before[name], after[name]})
			}
		}
	})
	return u.versions
}

// chartVersions prefixes dependencies with "~": they sort last, and a wrapper often has the name of the chart that it wraps.
func (r *release) chartVersions() map[string]string {
	out := map[string]string{r.Chart.Ref.Name: r.Chart.Ref.Version}
	if _, local := r.folder(); local {
		if loaded, err := r.Chart.Helm(); err == nil {
			for _, dependency := range loaded.Dependencies() {
				out["~"+dependency.Name()] = dependency.Metadata.Version
			}
		}
	}
	return out
}

func (u *upgrade) bumpText() string {
	texts := make([]string, len(u.bumps()))
	for i, b := range u.bumps() {
		texts[i] = b.String()
	}
	return strings.Join(texts, ", ")
}

// reportBump warns about what another chart does differently with the same values.
func (c *Comparison) reportBump(ctx context.Context, u *upgrade) {
	warn := func(code finding.Code, message, remedy string) {
		c.report(u.after.entry, u.chartEdit("", diff.Field{}), finding.Fault{Severity: finding.Warning, Code: code, Message: message, Remedy: remedy})
	}
	if skipped, serverSide := u.skippedCRDs(); len(skipped) > 0 {
		which := "which upgrades do not keep up to date"
		if serverSide == flux.Unknown {
			which += " before Flux 2.8"
		}
		warn(finding.CRDNotUpgraded, "CRDs change in the chart's crds folder, "+which+": "+listed(skipped), "set spec.upgrade.crds: CreateReplace")
	}
	if !u.chartChanged() {
		return
	}
	for _, b := range u.bumps() {
		from, fromErr := semver.NewVersion(b.from)
		if to, err := semver.NewVersion(b.to); fromErr == nil && err == nil && to.LessThan(from) {
			warn(finding.ChartDowngrade, fmt.Sprintf("chart %s is downgraded from %s to %s", b.name, b.from, b.to),
				"check that the older version can read the data and CRDs of the newer one")
		}
	}
	if changed := u.changedDefaults(ctx); len(changed) > 0 {
		warn(finding.DefaultChanged, "chart "+u.bumpText()+" changes defaults that this release uses: "+listed(changed),
			"set those that must not change in the release's values")
	}
	c.reportDropped(ctx, u)
}

// skippedCRDs names the changed CRDs that Flux may not apply. By default it creates them, which updates one only under server-side apply.
func (u *upgrade) skippedCRDs() (names []string, serverSide flux.Answer) {
	resource := u.after.resource
	policy := resource.text("spec", "upgrade", "crds")
	managedElsewhere := policy == "Skip" || resource.text("spec", "install", "crds") == "Skip" || resource.enabled("spec", "install", "skipCRDs")
	if u.after.Applier != chartcheck.Flux || policy == "CreateReplace" || managedElsewhere {
		return nil, flux.Unknown
	}
	tool := flux.HelmRelease{Resource: u.after.entry.Installer(), Version: resource.side.Options.Cluster(u.after.entry.Cluster).Flux}
	if serverSide = tool.UpgradesServerSide(); serverSide == flux.Yes {
		return nil, serverSide
	}
	for _, n := range u.after.objects {
		if n.role == crdsFolder && n.twin != nil && !reflect.DeepEqual(n.value("spec"), n.twin.value("spec")) {
			names = append(names, n.id.name)
		}
	}
	return names, serverSide
}

// changedDefaults describes the defaults that reach the output. Image versions are the point of a bump, and are left out.
func (u *upgrade) changedDefaults(ctx context.Context) []string {
	if len(u.bumps()) == 0 {
		return nil
	}
	if _, local := u.after.folder(); local && len(u.bumps()) == 1 && u.bumps()[0].to == u.after.Chart.Ref.Version {
		return nil // The change itself edits these defaults.
	}
	_, defaults := u.changedValues()
	defaults = slices.DeleteFunc(defaults, func(in input) bool {
		key := strings.ToLower(in.path[len(in.path)-1])
		return slices.ContainsFunc([]string{"tag", "digest", "sha", "version", "image"}, func(end string) bool { return strings.HasSuffix(key, end) })
	})
	budget := 4 * maxProbes
	effective := bisect(defaults, &budget, func(inputs []input) bool { return !u.revert(ctx, inputs).none() })
	out := make([]string, len(effective))
	for i, in := range effective {
		out[i] = fmt.Sprintf("%s (%s -> %s)", in.path, values.Masked(in.path, in.before), values.Masked(in.path, in.after))
	}
	return out
}

// bisect returns the items that pass a test on their own, within a budget of tests. A group passes if any of its items does.
func bisect[T any](items []T, budget *int, test func([]T) bool) []T {
	if *budget--; len(items) == 0 || *budget < 0 || !test(items) {
		return nil
	}
	if len(items) == 1 {
		return items
	}
	return slices.Concat(bisect(items[:len(items)/2], budget, test), bisect(items[len(items)/2:], budget, test))
}

func listed(names []string) string { return finding.List(names, 8) }
