package admit

import (
	"context"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// check is one row of the table that every way in runs.
type check struct {
	name string
	// run returns the findings. The error says that the review cannot go on.
	run func(context.Context, *subject) ([]finding.Fault, error)
	// needs is what must be known of the subject before it runs.
	needs stage
	// ofFields says that it judges the resource's own fields. What the chart says about the same
	// field is then left out.
	ofFields bool
	// ratchets turns an error into a warning where the stored resource has it too.
	ratchets bool
	holds    holding
}

// stage is how much is known of a subject.
type stage int

const (
	// decoded has the object alone.
	decoded stage = iota
	// gathered has the facts and the target version.
	gathered
	// composed has the values, checked against the chart's schema. To load a chart can take seconds.
	composed
	// rendered has the objects, unless the values are refused or the render fails.
	rendered
)

// holding says when an error of a check keeps the reconciler from changing a release that runs.
type holding int

const (
	// whenNew holds an error that the release is known not to have had when it was last applied.
	whenNew holding = iota
	// unlessTolerated also holds it where that is not known.
	unlessTolerated
	// always is for a check that compares with what runs, and so finds only what a change does.
	always
	// byPolicyStatus leaves it to status.policies, which also knows when a policy came.
	byPolicyStatus
	// byAPIServer leaves it to the API server, which is asked before anything else is applied.
	byAPIServer
)

// The checks whose findings other checks go by.
const (
	definitionCheck = "definition"
	rulesCheck      = "rules"
	valuesCheck     = "values"
	renderCheck     = "render"
	changeCheck     = "change"

	gitLabVersionCheck = "GitLab version"
)

// checks returns the table. The checks that can refuse without a render come first and the path
// last, since time may run out.
func checks() []check {
	return []check{
		{name: definitionCheck, run: checkDefinition, needs: decoded, ofFields: true},
		{name: rulesCheck, run: checkRules, needs: gathered, ofFields: true, ratchets: true},
		{name: valuesCheck, run: checkValues, needs: composed, ratchets: true},
		{name: "database", run: checkDatabase, needs: composed, ratchets: true, holds: always},
		{name: gitLabVersionCheck, run: checkGitLabVersion, needs: composed, ratchets: true, holds: unlessTolerated},
		{name: "hand-over", run: checkHandOver, needs: composed, holds: always},
		{name: renderCheck, run: checkRender, needs: rendered, ratchets: true},
		{name: "declared secrets", run: checkDeclaredSecrets, needs: rendered, ratchets: true, holds: byAPIServer},
		{name: "surroundings", run: checkSurroundings, needs: rendered},
		{name: "policies", run: checkPolicies, needs: rendered, ratchets: true, holds: byPolicyStatus},
		{name: "hazards", run: checkHazards, needs: rendered, holds: always},
		{name: changeCheck, run: checkChange, needs: rendered, holds: always},
		{name: "addresses", run: checkAddresses, needs: rendered},
		{name: "patch", run: checkPatch, needs: composed},
		{name: "lowered minor", run: checkLoweredMinor, needs: composed},
		{name: "rollback", run: checkRollback, needs: rendered},
		{name: "external Gitaly", run: checkExternalGitaly, needs: composed},
		{name: "postponed", run: checkPostponed, needs: composed},
		{name: "path", run: checkPath, needs: rendered, ratchets: true},
	}
}

// run makes every check, and puts their findings together.
func (s *subject) run(ctx context.Context) (Review, error) {
	var verdict, ofFields finding.Verdict
	errors := map[holding][]finding.Fault{}
	for _, c := range checks() {
		if s.resource == nil && c.name != definitionCheck {
			continue // A kind without a chart.
		}

		found, err := s.check(ctx, c)
		if err != nil {
			return Review{}, err
		}
		if c.ratchets && finding.Refused(found) {
			found = s.ratchet(ctx, c, found)
		}

		s.found[c.name] = found
		if c.ofFields {
			ofFields.Add(found...)
		} else {
			found = withoutRepeats(ofFields, found)
		}

		verdict.Add(found...)
		s.noteCertain(ctx, c, found)
		errors[c.holds] = append(errors[c.holds], finding.Verdict{Faults: found}.Errors()...)
	}

	verdict.Faults = s.plan.WithLostKeys(ctx, s.Tools, withoutRefusedGaps(verdict.Faults))
	return Review{
		Verdict:       verdict,
		Plan:          s.plan,
		History:       s.history,
		errors:        errors,
		unread:        s.unread,
		breaksOwnRule: s.breaksOwnRule(),
		invalid:       finding.Refused(s.found[definitionCheck]),
		unrenderable:  finding.Refused(slices.Concat(s.found[valuesCheck], s.found[renderCheck])),
	}, nil
}

// check makes one check, after the work that it needs.
func (s *subject) check(ctx context.Context, c check) ([]finding.Fault, error) {
	err := s.reach(ctx, c.needs)
	if err != nil {
		return nil, err
	}
	return c.run(ctx, s)
}

// ratchet lets the errors pass that the stored resource has as well. Where that cannot be checked
// in time, nothing is known of their age, and they stand.
func (s *subject) ratchet(ctx context.Context, c check, found []finding.Fault) []finding.Fault {
	previous := s.previous(ctx, c.needs)
	if previous == nil {
		return found
	}
	before, err := c.run(ctx, previous)
	if err != nil {
		return found
	}
	return finding.Ratchet(before, found)
}
