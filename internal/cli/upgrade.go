package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// kindInstance is the kind that is upgraded minor by minor.
const kindInstance = "GitLabCore"

func (c *command) upgradePlanCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "plan [flags] -f FILE", Short: "Print each chart an upgrade goes through, the values it refuses, and the objects that change", RunE: c.run(c.planUpgrades),
	}
	c.addFileFlag(cmd)
	c.addChartsFlag(cmd)
	c.addClusterFlags(cmd)
	c.addOutputFlag(cmd, outputText, outputJSON)
	cmd.Flags().StringVar(&c.from, "from", "", "chart `VERSION` that runs (default: status.version)")
	cmd.Flags().StringVar(&c.to, "to", "", "chart `VERSION` to upgrade to, or a minor such as 10.5 (default: what spec.version selects)")
	return cmd
}

// planUpgrades prints what an upgrade of each GitLabCore would meet.
func (c *command) planUpgrades(ctx context.Context, _ []string) (int, error) {
	in, err := c.load(ctx, c.files)
	if err != nil {
		return 0, err
	}
	out, instances := &upgradeReport{}, 0
	for _, d := range in.documents {
		if d.unreadable == nil && (d.GetKind() != kindInstance || !d.belongsToOperator(in.kinds)) {
			continue
		}
		instances++
		result, err := in.check(ctx, d, request{fieldsOnly: true})
		if err != nil {
			return 0, err
		}
		if valid := out.report.add(d, result); !valid {
			continue // It is not known what it asks for.
		}
		found, err := in.groups(d).find(d.GroupVersionKind()).upgrade(ctx, d.inNamespace(), c.from, c.to)
		if err != nil {
			return 0, fmt.Errorf("%s: %w", d.resource(), err)
		}
		out.add(d, found)
	}
	if instances == 0 {
		return 0, fmt.Errorf("no %s found in %s", kindInstance, strings.Join(c.files, ", "))
	}
	err = c.writeUpgrades(out)
	if out.missing {
		c.logf("put missing charts into the directory of --charts or HELM_CHARTS; to download them, add their versions to CHART_VERSIONS and run: task retrieve-charts")
	}
	return out.code(), err
}

// upgradeReport collects the plans of a run, and what keeps a resource from having one.
type upgradeReport struct {
	report  report
	plans   []upgradePlan
	refused bool
	// missing says that a chart was not found.
	missing bool
	// notCompared are running versions whose chart was not found.
	notCompared []string
}

// upgradePlan is the plan for one GitLabCore as --output json prints it. Fields may be added, never changed.
type upgradePlan struct {
	File     string    `json:"file"`
	Line     int       `json:"line"`
	Resource *resource `json:"resource"`
	From     string    `json:"from"`
	To       string    `json:"to"`
	// RefusedBy is the first chart that refuses the resource.
	RefusedBy string       `json:"refusedBy,omitempty"`
	Hops      []plannedHop `json:"hops"`
}

// plannedHop is one chart that the upgrade goes through.
type plannedHop struct {
	Chart  string `json:"chart"`
	GitLab string `json:"gitlab"`
	// Results are the values that the chart refuses or ignores.
	Results []result `json:"results"`
	// ComparedWith is the chart version that the objects are compared with, empty where nothing was rendered to compare.
	ComparedWith string         `json:"comparedWith,omitempty"`
	Objects      []objectChange `json:"objects"`
}

// add records the plan of a resource, or what keeps it from having one.
func (r *upgradeReport) add(d document, found *upgrade) {
	if len(found.faults) > 0 {
		r.report.record(d, d.locate(found.faults))
		r.missing = r.missing || slices.ContainsFunc(found.faults, func(f finding.Fault) bool {
			return f.Code == finding.VersionUnavailable || f.Code == finding.UpgradePathBroken
		})
		if (finding.Verdict{Faults: found.faults}).Refused() {
			r.refused = true
			return
		}
	}
	at := d.position("")
	plan := upgradePlan{File: at.file, Line: at.line, Resource: d.resource(), From: found.from, To: found.to, Hops: []plannedHop{}}
	before, version, known := found.running, found.from, knownWarnings(found.running)
	if before == nil && len(found.hops) > 0 {
		r.missing, r.notCompared = true, append(r.notCompared, found.from)
	}
	for _, hop := range found.hops {
		planned := plannedHop{Chart: hop.version, GitLab: strings.TrimPrefix(hop.appVersion, "v"), Objects: []objectChange{}}
		var results report
		if errors, _ := results.record(d, d.locate(known.added(hop.faults))); errors > 0 && plan.RefusedBy == "" {
			plan.RefusedBy, r.refused = hop.version, true
		}
		planned.Results = sorted(results.results)
		if hop.objects != nil {
			if before != nil && before.objects != nil {
				planned.ComparedWith, planned.Objects = version, append(planned.Objects, compareReleases(before, hop.reviewed)...)
			}
			before, version = hop.reviewed, hop.version
		}
		plan.Hops = append(plan.Hops, planned)
	}
	r.plans = append(r.plans, plan)
}

// warningsKnown are the warnings that the chart that runs gives as well, by code and field.
type warningsKnown map[string]bool

// knownWarnings leaves out the values that have no effect or were not checked: those are worth telling whatever runs.
func knownWarnings(running *reviewed) warningsKnown {
	known := warningsKnown{}
	if running != nil {
		for _, f := range running.faults {
			known[string(f.Code)+" "+f.Field] = f.Code != finding.ReferenceMissing && f.Code != finding.UnknownValue
		}
	}
	return known
}

// added returns the errors, and the warnings that are new. Objects that the Operator does not apply are among those compared.
func (k warningsKnown) added(faults []finding.Fault) []finding.Fault {
	return slices.DeleteFunc(slices.Clone(faults), func(f finding.Fault) bool {
		return f.Severity == finding.Warning && (f.Code == finding.ObjectSkipped || k[string(f.Code)+" "+f.Field])
	})
}

// code returns the exit code.
func (r *upgradeReport) code() int {
	if r.refused && !r.report.incomplete {
		return ExitFaults
	}
	return r.report.code()
}
