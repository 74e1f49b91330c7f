package judge

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/test/flux"
)

// Plan is what a person does who follows the advice on a change.
type Plan struct {
	// Advice are the words that it follows.
	Advice []string
	// First is a commit before the change, or nil. Final is the change.
	First, Final flux.Files
	// Before and After are the commands around the merge of the change. After waits for a failure, and Finally does
	// not.
	Before, After, Finally []string
	// AtStart are the commands that turn off automated sync before the first commit. That commit gets no manual sync.
	AtStart []string
	// SyncAtEnd asks for one more sync of every Application, which shows what the next sync would delete.
	SyncAtEnd bool
	// Ignores are the entries of .portcullis.yaml that the advice gives for its commits.
	Ignores []string
	// warnings tell of resources that stay without their files, and so fail whatever the plan does for the data.
	warnings []Finding
}

// Digest identifies the steps, so that a kept outcome outlasts another wording.
func (p Plan) Digest() string {
	steps := fmt.Appendf(nil, "%q %q %q %q", p.First, p.Final, p.Before, slices.Concat(p.After, p.Finally))
	if p.SyncAtEnd || len(p.AtStart) > 0 {
		steps = fmt.Appendf(steps, " %q %t", p.AtStart, p.SyncAtEnd)
	}

	return fmt.Sprintf("%.8x", sha256.Sum256(steps))
}

// ErrUnknownAdvice says that a finding offers a remedy which the suite does not run.
var ErrUnknownAdvice = errors.New("the suite cannot follow this advice")

var (
	acceptance  = regexp.MustCompile(`; to accept the loss, .*`)
	alternative = regexp.MustCompile(`[,;] or `)
	// advisedIgnore captures the ignore that the commits of a remedy need.
	advisedIgnore = regexp.MustCompile(`for these steps only, add this to "ignores" in \S+ (\{.*?\})`)
	// stepNumber starts a step of a procedure.
	stepNumber = regexp.MustCompile(`(^|[:;] )\(\d+\) `)
	// trimmings are the purpose before a remedy, and the explanation after it.
	trimmings = regexp.MustCompile(`^(to \w+ (it|them)|\w+ it by hand)?(, |\n)|(; |, because | \(a sync wave ).*`)
	// needsNoRun matches the advice to take the edit back, which leads to the old revision, to tell the command more,
	// and to restore or move data.
	needsNoRun = regexp.MustCompile(`^(keep|revert|mount|correct|list the clusters|(restore|move) the data) `)
)

// Advises says whether a finding is about what a change does to a running cluster. Other remedies correct a mistake in
// a file.
func (f Finding) Advises() bool {
	codes := []finding.Code{finding.DataLoss, finding.UpdateRefused, finding.RecreatedOnSync}
	return f.Remedy != "" && slices.Contains(codes, finding.Code(f.Code))
}

// remedies returns the alternatives of a finding that make the change, with a line for each step.
func (f Finding) remedies() []string {
	var found []string
	for _, text := range alternative.Split(acceptance.ReplaceAllString(f.Remedy, ""), -1) {
		text = stepNumber.ReplaceAllString(text, "\n")
		text = trimmings.ReplaceAllString(text, "")
		if f.Advises() && !needsNoRun.MatchString(text) {
			found = append(found, text)
		}
	}
	return found
}

// Plans returns the ways to follow the findings on a change: the first remedy of each, then the second, and so on.
// Complete is false if a finding offers no way to make the change, so that no plan can succeed.
func Plans(s Scenario, findings []Finding) (plans []Plan, complete bool, err error) {
	planCount := 0
	for _, f := range findings {
		planCount = max(planCount, len(f.remedies()))
	}

	for n := range planCount {
		d := &draft{Scenario: s, First: maps.Clone(s.Old), Final: maps.Clone(s.New)}
		for _, f := range findings {
			if f.Code == string(finding.SpecNotApplied) {
				d.warnings = append(d.warnings, f)
			}
			if remedies := f.remedies(); len(remedies) > 0 {
				err = errors.Join(err, d.follow(f, remedies[min(n, len(remedies)-1)]))
			}
		}
		if maps.Equal(d.First, s.Old) {
			d.First = nil
		}
		plans = append(plans, d.Plan)
	}

	complete = !slices.ContainsFunc(findings, func(f Finding) bool {
		return (f.Severity == "error" || f.Advises()) && len(f.remedies()) == 0
	})
	return plans, complete, err
}

// draft is a plan in the making.
type draft struct {
	Scenario
	Plan
	// finding is the one whose remedy is being added.
	finding Finding
}

// follow adds the steps of a remedy, clause by clause.
func (d *draft) follow(f Finding, remedy string) error {
	d.finding = f
	if ignore := advisedIgnore.FindStringSubmatch(f.Remedy); ignore != nil {
		d.Ignores = append(d.Ignores, strings.Replace(ignore[1], "REASON", "the options are being removed", 1))
	}
	if !slices.Contains(d.Advice, remedy) {
		d.Advice = append(d.Advice, remedy)
	}

	for rest := remedy; rest != ""; {
		at := slices.IndexFunc(clauses, func(c clause) bool { return c.form.MatchString(rest) })
		if at < 0 {
			return fmt.Errorf("%q: %w", rest, ErrUnknownAdvice)
		}
		match := clauses[at].form.FindStringSubmatch(rest)
		if !clauses[at].add(d, match) {
			return fmt.Errorf("%q has nothing to act on in these files: %w", match[0], ErrUnknownAdvice)
		}
		rest = strings.TrimPrefix(strings.TrimLeft(rest[len(match[0]):], ", \n"), "and ")
	}
	return nil
}

// Faults returns why the outcome of a plan is not the change applied, with its workloads running on their data. Built
// are the objects of the final revision.
func (p Plan) Faults(s Scenario, o *Outcome, built []map[string]any) []string {
	faults := slices.DeleteFunc(slices.Clone(o.New.Failures), func(failure string) bool {
		return slices.ContainsFunc(p.warnings, func(f Finding) bool { return f.explains(s, failure) })
	})

	for _, id := range o.Lost {
		faults = append(faults, id+" is lost")
	}

	for _, id := range o.Unmounted {
		faults = append(faults, id+" is no longer mounted")
	}

	for _, fields := range built {
		if id := object(fields).id(); slices.Contains(o.Stopped, id) {
			faults = append(faults, id+" stays deleted")
		}
	}

	s.New = p.Final
	if len(o.New.Applied) > 0 && !s.DependsOnHistory() {
		built = slices.DeleteFunc(slices.Clone(built), func(fields map[string]any) bool {
			return AppliedByHand(fields, o.New, p.Final)
		})
		faults = append(faults, Differences(built, o.New.Applied)...)
	}
	return faults
}
