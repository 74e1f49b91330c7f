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
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Upgrades prints an upgrade plan for each GitLabCore, and reports whether the operator would refuse any of them.
// A plan lists every chart version on the way, with the values that the chart rejects and the objects that it changes.
//
// An empty from stands for the running version, and an empty to for the version that the spec selects.
func (c Planner) Upgrades(
	ctx context.Context,
	checker *Checker,
	targetOf func(cluster string) lint.Target,
	from, to string,
) (refused bool, err error) {
	output := &upgradeReport{}
	for _, entry := range c.validEntries() {
		req := lint.Request{
			Target:    targetOf(entry.Cluster),
			Object:    entry.Object,
			Resources: c.Snapshot.Cluster(entry.Cluster),
		}
		reviewed, err := checker.upgrade(ctx, req, from, to)
		if err != nil {
			return false, fmt.Errorf("%s: %w", entry.Resource, err)
		}
		output.add(entry, reviewed)
	}

	if c.BeforeOutput != nil {
		c.BeforeOutput()
	}
	err = c.writeUpgrades(output)
	if output.chartMissing {
		c.Logf("download the missing charts with --pull, or put them into the directory of --charts or HELM_CHARTS")
	}
	return output.refused, err
}

// upgradeReport collects the upgrade plans of all resources.
type upgradeReport struct {
	plans []upgradePlan
	// refused is true if at least one upgrade has an error.
	refused bool
	// chartMissing is true if a required chart was not found.
	chartMissing bool
	// notCompared lists the running versions whose chart was not found.
	notCompared []string
	// standIn is true if a plan used a chart for demos and tests, which only imitates the published chart.
	standIn bool
}

// upgradePlan is the plan for one GitLabCore, as --output json prints it. Fields may be added, but never changed.
type upgradePlan struct {
	File     string         `json:"file"`
	Line     int            `json:"line"`
	Resource *lint.Resource `json:"resource"`
	From     string         `json:"from"`
	To       string         `json:"to"`
	// RefusedBy is the first chart version that refuses the resource.
	RefusedBy string       `json:"refusedBy,omitempty"`
	Hops      []plannedHop `json:"hops"`
}

// plannedHop is the part of an upgrade that installs one chart version.
type plannedHop struct {
	// Chart is the version of the chart.
	Chart string `json:"chart"`
	// GitLab is the version of GitLab that runs after the hop.
	GitLab string `json:"gitlab"`
	// Results are the findings, such as values that the chart refuses or ignores.
	Results []report.Line `json:"results"`
	// ComparedWith is the earlier chart version that Objects refers to. It is empty if no renders could be compared.
	ComparedWith string `json:"comparedWith,omitempty"`
	// Objects are the objects that the hop adds, changes or removes.
	Objects []diff.Change `json:"objects"`
}

// add records the reviewed upgrade of a resource. If there is no valid upgrade path, the resource's entry gets the
// errors, and the report gets no plan.
func (r *upgradeReport) add(entry *lint.Entry, reviewed *upgrade) {
	if len(reviewed.faults) > 0 {
		entry.Add(reviewed.faults...)
	}
	if slices.ContainsFunc(reviewed.faults, isAboutMissingChart) {
		r.chartMissing = true
	}
	if finding.Refused(reviewed.faults) {
		r.refused = true
		return
	}

	if reviewed.running == nil && len(reviewed.hops) > 0 {
		r.chartMissing = true
		r.notCompared = append(r.notCompared, reviewed.from)
	}
	for _, hop := range reviewed.hops {
		if hop.Release.Chart.StandIn {
			r.standIn = true
		}
	}

	entryPlan := newUpgradePlan(entry, reviewed)
	if entryPlan.RefusedBy != "" {
		r.refused = true
	}
	r.plans = append(r.plans, entryPlan)
}

func isAboutMissingChart(fault finding.Fault) bool {
	return fault.Code == finding.VersionUnavailable || fault.Code == finding.UpgradePathBroken
}

// newUpgradePlan turns the reviews of an upgrade's chart versions into a printable plan.
func newUpgradePlan(entry *lint.Entry, reviewed *upgrade) upgradePlan {
	position := entry.Document.Position("")
	result := upgradePlan{
		File:     position.File,
		Line:     position.Line,
		Resource: entry.Resource,
		From:     reviewed.from,
		To:       reviewed.to,
		Hops:     []plannedHop{},
	}

	// Each hop is compared with the last version before it that could be rendered.
	previous := hopReview{version: reviewed.from, Outcome: reviewed.running}
	for _, hop := range reviewed.hops {
		// A copy of the entry locates the hop's findings in the file, and keeps them out of the resource's own.
		hopEntry := *entry
		hopEntry.Findings = nil
		hopEntry.Add(withoutRedundantWarnings(hop.Faults, reviewed.running)...)
		if hopEntry.HasError() && result.RefusedBy == "" {
			result.RefusedBy = hop.version
		}

		result.Hops = append(result.Hops, newPlannedHop(previous, hop, report.Lines(&hopEntry)))
		if hop.isRendered() {
			previous = hop
		}
	}

	return result
}

func newPlannedHop(previous, hop hopReview, findings []report.Line) plannedHop {
	result := plannedHop{
		Chart:   hop.version,
		GitLab:  hop.gitLabVersion(),
		Results: findings,
		Objects: []diff.Change{}, // The JSON output has [] instead of null.
	}

	if previous.isRendered() && hop.isRendered() {
		result.ComparedWith = previous.version
		result.Objects = append(result.Objects, compareReleases(previous.Release, hop.Release)...)
	}
	return result
}

func (h hopReview) isRendered() bool {
	return h.Outcome != nil && h.Release.Rendered != nil
}

// gitLabVersion returns the GitLab version after the hop. It prefers the rendered image, which the values can pin.
func (h hopReview) gitLabVersion() string {
	rendered := h.Release.Rendered
	if rendered == nil {
		return strings.TrimPrefix(h.Release.Chart.AppVersion, "v")
	}
	return cmp.Or(gitlabchart.ServedGitLab(rendered.Objects), rendered.AppVersion)
}

// withoutRedundantWarnings drops the warnings that tell the user nothing about the upgrade, mainly the ones that
// the running chart gives too. running is nil if that chart was not found.
func withoutRedundantWarnings(faults []finding.Fault, running *lint.Outcome) []finding.Fault {
	// Values that were not checked, have no effect or pin old images matter for any upgrade.
	alwaysShown := []finding.Code{finding.ReferenceMissing, finding.UnknownValue, finding.ImagesHeldBack}

	return slices.DeleteFunc(slices.Clone(faults), func(fault finding.Fault) bool {
		if fault.Severity != finding.Warning || slices.Contains(alwaysShown, fault.Code) {
			return false
		}
		if fault.Code == finding.ObjectSkipped {
			return true // The comparison of the objects covers the ones that the operator does not apply.
		}
		return running != nil && containsFault(running.Faults, fault)
	})
}

// compareReleases returns the differences between the objects of two rendered releases, with secret values masked.
func compareReleases(before, after *lint.Release) []diff.Change {
	oldManifest := before.Manifest()
	newManifest := after.Manifest()
	changes := diff.Objects(withoutHooks(oldManifest.Objects), withoutHooks(newManifest.Objects), isNeverPruned)

	// An administrator provisions objects such as RBAC, so the operator never deletes them.
	alwaysKept := func(*unstructured.Unstructured) bool { return true }
	oldProvisioned := withoutHooks(oldManifest.Provisioned)
	newProvisioned := withoutHooks(newManifest.Provisioned)
	for _, change := range diff.Objects(oldProvisioned, newProvisioned, alwaysKept) {
		change.ByAdministrator = true
		changes = append(changes, change)
	}

	maskChanges(changes, before.Effective.Secrets())
	maskChanges(changes, after.Effective.Secrets())

	slices.SortStableFunc(changes, func(a, b diff.Change) int {
		return cmp.Or(cmp.Compare(a.Change, b.Change), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
	})
	return changes
}

// maskChanges hides the secret values that a chart has copied into the names of objects or fields.
func maskChanges(changes []diff.Change, secrets values.Redactor) {
	for i := range changes {
		change := &changes[i]
		change.Name = secrets.Clean(change.Name)
		for j, field := range change.Fields {
			change.Fields[j] = secrets.Clean(field)
		}
	}
}

func isNeverPruned(obj *unstructured.Unstructured) bool {
	_, neverPruned := object.NeverPruned(obj)
	return neverPruned
}

// withoutHooks drops the Helm hooks, which run with every version and are therefore not a change.
func withoutHooks(objects []lint.Staged) []*unstructured.Unstructured {
	isHook := func(staged lint.Staged) bool { return staged.Stage != "" }
	return lint.Objects(slices.DeleteFunc(objects, isHook))
}
