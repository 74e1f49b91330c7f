//go:build bridge

package offline

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/report"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// Upgrades prints what an upgrade of each GitLabCore would meet, and reports whether one is refused.
func (c Planner) Upgrades(
	ctx context.Context,
	k *Checker,
	target func(cluster string) lint.Target,
	from, to string,
) (refused bool, err error) {
	out := &upgradeReport{}
	for _, e := range c.valid() {
		found, err := k.upgrade(ctx, lint.Request{
			Target:    target(e.Cluster),
			Object:    e.Object,
			Resources: c.Snapshot.Cluster(e.Cluster),
		}, from, to)
		if err != nil {
			return false, fmt.Errorf("%s: %w", e.Resource, err)
		}
		out.add(e, found)
	}

	err = c.writeUpgrades(out)
	if out.missing {
		c.Logf("download the missing charts with --pull, or put them into the directory of --charts or HELM_CHARTS")
	}

	return out.refused, err
}

// upgradeReport collects the plans of a run, and what keeps a resource from having one.
type upgradeReport struct {
	plans   []upgradePlan
	refused bool
	// missing says that a chart was not found.
	missing bool
	// notCompared are running versions whose chart was not found.
	notCompared []string
	// standIn says that a chart on the way only imitates the published one.
	standIn bool
}

// upgradePlan is the plan for one GitLabCore as --output json prints it. Fields may be added, never changed.
type upgradePlan struct {
	File     string         `json:"file"`
	Line     int            `json:"line"`
	Resource *lint.Resource `json:"resource"`
	From     string         `json:"from"`
	To       string         `json:"to"`
	// RefusedBy is the first chart that refuses the resource.
	RefusedBy string       `json:"refusedBy,omitempty"`
	Hops      []plannedHop `json:"hops"`
}

// plannedHop is one chart that the upgrade goes through.
type plannedHop struct {
	Chart  string `json:"chart"`
	GitLab string `json:"gitlab"`
	// Results are the values that the chart refuses or ignores.
	Results []report.Line `json:"results"`
	// ComparedWith is the chart version that the objects are compared with, empty where nothing was
	// rendered to compare.
	ComparedWith string        `json:"comparedWith,omitempty"`
	Objects      []diff.Change `json:"objects"`
}

// add records the plan of a resource, or what keeps it from having one.
func (r *upgradeReport) add(e *lint.Entry, found *upgrade) {
	if len(found.faults) > 0 {
		e.Add(found.faults...)
		r.missing = r.missing || slices.ContainsFunc(found.faults, func(f finding.Fault) bool {
			return f.Code == finding.VersionUnavailable || f.Code == finding.UpgradePathBroken
		})
		if finding.Refused(found.faults) {
			r.refused = true
			return
		}
	}

	at := e.Document.Position("")
	plan := upgradePlan{
		File:     at.File,
		Line:     at.Line,
		Resource: e.Resource,
		From:     found.from,
		To:       found.to,
		Hops:     []plannedHop{},
	}
	before := found.running
	version := found.from
	known := knownWarnings(found.running)
	if before == nil && len(found.hops) > 0 {
		r.missing, r.notCompared = true, append(r.notCompared, found.from)
	}

	for _, hop := range found.hops {
		planned := plannedHop{
			Chart:   hop.version,
			GitLab:  strings.TrimPrefix(hop.Release.Chart.AppVersion, "v"),
			Objects: []diff.Change{},
		}
		r.standIn = r.standIn || hop.Release.Chart.StandIn
		atHop := *e
		atHop.Findings = nil
		atHop.Add(known.added(hop.Faults)...)
		if atHop.HasError() && plan.RefusedBy == "" {
			plan.RefusedBy = hop.version
			r.refused = true
		}

		planned.Results = report.Lines(&atHop)
		if hop.Release.Rendered != nil {
			planned.GitLab = cmp.Or(
				gitlabchart.ServedGitLab(hop.Release.Rendered.Objects),
				hop.Release.Rendered.AppVersion,
			)
			if before != nil && before.Release.Rendered != nil {
				planned.ComparedWith, planned.Objects = version, append(
					planned.Objects,
					compareReleases(before.Release, hop.Release)...)
			}
			before = hop.Outcome
			version = hop.version
		}

		plan.Hops = append(plan.Hops, planned)
	}

	r.plans = append(r.plans, plan)
}

// warningsKnown are the warnings that the chart that runs gives as well, by code and field.
type warningsKnown map[string]bool

// knownWarnings leaves out the values that have no effect, were not checked or hold the images
// back: those are worth telling whatever runs.
func knownWarnings(running *lint.Outcome) warningsKnown {
	known := warningsKnown{}
	if running != nil {
		for _, f := range running.Faults {
			known[string(f.Code)+" "+f.Field] = f.Code != finding.ReferenceMissing && f.Code != finding.UnknownValue &&
				f.Code != finding.ImagesHeldBack
		}
	}
	return known
}

// added returns the errors, and the warnings that are new. Objects that the Operator does not apply
// are among those compared.
func (k warningsKnown) added(faults []finding.Fault) []finding.Fault {
	return slices.DeleteFunc(slices.Clone(faults), func(f finding.Fault) bool {
		return f.Severity == finding.Warning && (f.Code == finding.ObjectSkipped || k[string(f.Code)+" "+f.Field])
	})
}

// compareReleases returns how the objects of one render differ from those of another. Hooks run
// with every version, so they are left out. Names and fields may repeat a secret, which is masked.
func compareReleases(before, after *lint.Release) []diff.Change {
	a := before.Manifest()
	b := after.Manifest()
	out := diff.Objects(withoutHooks(a.Objects), withoutHooks(b.Objects), func(u *unstructured.Unstructured) bool {
		_, stays := object.NeverPruned(u)
		return stays
	})
	for _, c := range diff.Objects(withoutHooks(a.Provisioned), withoutHooks(b.Provisioned), func(*unstructured.Unstructured) bool {
		return true
	}) {
		c.ByAdministrator = true
		out = append(out, c)
	}

	older := before.Effective.Secrets()
	newer := after.Effective.Secrets()
	clean := func(text string) string { return newer.Clean(older.Clean(text)) }
	for i, c := range out {
		out[i].Name = clean(c.Name)
		for j, field := range c.Fields {
			c.Fields[j] = clean(field)
		}
	}

	slices.SortStableFunc(out, func(a, b diff.Change) int {
		return cmp.Or(cmp.Compare(a.Change, b.Change), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
	})
	return out
}

func withoutHooks(staged []lint.Staged) []*unstructured.Unstructured {
	return lint.Objects(slices.DeleteFunc(staged, func(s lint.Staged) bool { return s.Stage != "" }))
}
