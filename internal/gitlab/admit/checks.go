package admit

import (
	"context"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
)

// check is one validation of a GitLab resource. The webhook, the reconcilers and the CLI all run the same table of
// checks, so that they reach the same verdict.
type check struct {
	name string
	// run returns the check's findings. An error aborts the whole review.
	run func(context.Context, *subject) ([]finding.Fault, error)
	// needs is the stage that the subject must reach before the check runs.
	needs stage
	// checksFields marks a check of the resource's own fields. If it refuses a field, the chart's findings about that
	// field are dropped as duplicates.
	checksFields bool
	// ratchets lowers an error to a warning if the stored resource has it too, like CRD validation ratcheting.
	ratchets bool
	// holds decides when the check's errors block a change to a running release. The default is whenNew.
	holds holding
}

// stage says how far a subject has been prepared. Each stage includes the earlier stages.
type stage int

const (
	// decoded means that only the resource itself is available.
	decoded stage = iota
	// gathered means that the referenced objects have been read and the target version is resolved.
	gathered
	// composed means that the values are merged and checked against the chart's schema.
	// Loading a chart can take seconds.
	composed
	// rendered means that the chart's objects are available, unless the values are refused or the render failed.
	rendered
)

// holding says when an error blocks the reconciler from changing a running release.
type holding int

const (
	// whenNew blocks if the record of the last apply shows that the release did not have the error then.
	whenNew holding = iota
	// unlessTolerated is like whenNew, but also blocks if there is no record of the last apply.
	unlessTolerated
	// always blocks on every error. It suits checks that compare with the running release, whose errors are all new.
	always
	// byPolicyStatus leaves the decision to status.policies, which also records when a policy was added.
	byPolicyStatus
	// byAPIServer leaves the decision to the API server, which gets the object before anything else is applied.
	byAPIServer
)

// The names of the checks whose findings are read by later checks.
const (
	definitionCheck    = "definition"
	rulesCheck         = "rules"
	valuesCheck        = "values"
	gitLabVersionCheck = "GitLab version"
	renderCheck        = "render"
	changeCheck        = "change"
)

// checks returns all checks in the order in which they run. A review can time out, so checks that can refuse without a
// render come first. The upgrade path, which renders several charts, comes last.
func checks() []check {
	return []check{
		{name: definitionCheck, run: checkDefinition, needs: decoded, checksFields: true},
		{name: rulesCheck, run: checkRules, needs: gathered, checksFields: true, ratchets: true},
		{name: valuesCheck, run: checkValues, needs: composed, ratchets: true},
		{name: "database", run: checkDatabase, needs: composed, ratchets: true, holds: always},
		{name: gitLabVersionCheck, run: checkGitLabVersion, needs: composed, ratchets: true, holds: unlessTolerated},
		{name: "hand-over", run: checkHandOver, needs: composed, holds: always},
		{name: renderCheck, run: checkRender, needs: rendered, ratchets: true},
		{name: "declared secrets", run: checkDeclaredSecrets, needs: rendered, ratchets: true, holds: byAPIServer},
		{name: "surroundings", run: checkSurroundings, needs: rendered, ratchets: true},
		{name: "policies", run: checkPolicies, needs: rendered, ratchets: true, holds: byPolicyStatus},
		{name: "hazards", run: checkHazards, needs: rendered, holds: always},
		{name: changeCheck, run: checkChange, needs: rendered, holds: always},
		{name: "addresses", run: checkAddresses, needs: rendered},
		{name: "patch", run: checkPatch, needs: composed},
		{name: "lowered minor", run: checkLoweredMinor, needs: composed},
		{name: "rollback", run: checkRollback, needs: rendered},
		{name: "external Gitaly", run: checkExternalGitaly, needs: composed},
		{name: "stored defaults", run: checkStoredDefaults, needs: composed},
		{name: "postponed", run: checkPostponed, needs: composed},
		{name: "paused pods", run: checkPausedPods, needs: rendered},
		{name: "path", run: checkPath, needs: rendered, ratchets: true},
	}
}

// run runs every check and collects the findings in one Review.
func (s *subject) run(ctx context.Context) (Review, error) {
	var verdict, fieldVerdict finding.Verdict
	errorsByHolding := map[holding][]finding.Fault{}

	for _, check := range checks() {
		// A kind without a chart, such as GitLabSecrets, is only checked against its CRD.
		if s.resource == nil && check.name != definitionCheck {
			continue
		}

		faults, err := s.runCheck(ctx, check)
		if err != nil {
			return Review{}, err
		}
		s.faultsByCheck[check.name] = faults

		if check.checksFields {
			fieldVerdict.Add(faults...)
		} else {
			faults = withoutRepeatedFieldErrors(fieldVerdict, faults)
		}

		verdict.Add(faults...)
		if err := s.recordCertainErrors(ctx, check, faults); err != nil {
			return Review{}, err
		}

		checkErrors := finding.Verdict{Faults: faults}.Errors()
		errorsByHolding[check.holds] = append(errorsByHolding[check.holds], checkErrors...)
	}

	if s.stored != nil && s.stored.Tools.Unfinished.Load() {
		s.Tools.MarkUnfinished()
	}

	verdict.Faults = withoutRepeatedRemovals(verdict.Faults)
	verdict.Faults = finding.WithoutRepeatedRenderErrors(verdict.Faults)
	verdict.Faults = s.plan.WithLostKeys(ctx, s.Tools, verdict.Faults)
	verdict.Faults = gitlabchart.WithoutRepeatedImageGlobals(verdict.Faults)
	verdict.Faults = gitlabchart.WithoutRepeatedMemoryLimits(verdict.Faults)

	return Review{
		Verdict:       verdict,
		Plan:          s.plan,
		History:       s.history,
		errors:        errorsByHolding,
		unread:        s.unread,
		untraced:      s.Tools.Untraced.Load(),
		breaksOwnRule: s.breaksOwnRule(),
		invalid:       finding.Refused(s.faultsByCheck[definitionCheck]),
	}, nil
}

// runCheck prepares the subject as far as the check needs, and returns the check's findings after ratcheting.
func (s *subject) runCheck(ctx context.Context, check check) ([]finding.Fault, error) {
	if err := s.prepare(ctx, check.needs); err != nil {
		return nil, err
	}

	faults, err := check.run(ctx, s)
	if err != nil {
		return nil, err
	}

	if check.ratchets && finding.Refused(faults) {
		faults = s.ratchet(ctx, check, faults)
	}
	return s.spareRunningRelease(ctx, check, faults)
}

// ratchet runs the check on the stored resource too, and lowers the errors that both have to warnings.
// If the stored resource cannot be checked, all errors stay, and recordCertainErrors decides whether they count.
func (s *subject) ratchet(ctx context.Context, check check, faults []finding.Fault) []finding.Fault {
	stored := s.storedSubject(ctx, check.needs)
	if stored == nil {
		return faults
	}

	storedFaults, err := check.run(ctx, stored)
	if err != nil {
		stored.recordReadError(err)
		return faults
	}

	ratcheted := finding.Ratchet(storedFaults, faults)

	// The errors of the two resources may differ only in how far they were traced to their values.
	errorsDiffer := finding.Refused(storedFaults) && finding.Refused(ratcheted)
	if errorsDiffer && s.Tools.Untraced.Load() {
		stored.Tools.MarkUnfinished()
	}
	return ratcheted
}
