package gitlabcore

import (
	"context"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// state is what a reconcile reads before it changes anything. Only this file writes it.
type state struct {
	decision.State

	// gathered are the inputs of the requested version, nil where they could not be read.
	gathered *plan.Inputs
	// inputs are those of the chart that the reconcile works on: the first on the way to target.
	inputs plan.Inputs
	// target is the version to go to: the requested one, or the running one where that cannot be deployed.
	target string
	// rejected is the version that the preflight refused, empty for none.
	rejected string
	// keys are the Secrets behind State.Keys, and keysErr says why they could not be read.
	keys    seenKeys
	keysErr error
	// claims are behind State.Claims, and claimsErr says why they could not be read.
	claims    seenClaims
	claimsErr error
}

// read finds the version that ran, the version to work on with its inputs, and the keys.
func (r *Reconciler) read(ctx context.Context, p *pass) state {
	s := state{rejected: p.stored.Status.RejectedVersion}
	if p.Suspended {
		s.Unresolved.Outcome = release.Suspension()
	} else {
		s.Unresolved = r.recoverVersion(ctx, p)
	}
	s.Core, s.Recovered = p.core, p.recovered
	if !s.Unresolved.Stops() {
		s.Unresolved = r.readTarget(ctx, p, &s)
	}
	// A lost Secret or claim is reported whatever else stops the reconcile.
	switch {
	case s.Core.Status.RanVersion() != "":
		s.claims, s.claimsErr = r.observeClaims(ctx, p)
		s.Claims = s.claims.Claims
		if s.keys, s.keysErr = r.observeKeys(ctx, p, s.inputs); s.keysErr == nil && len(s.keys.secrets) > 0 {
			s.Keys, s.keysErr = r.withGenerator(ctx, p, decision.Keys{Core: s.Core, Now: p.Now, Secrets: s.keys.secrets, Listed: s.keys.listed})
		}
	case p.recordRead: // A record that was deleted to start afresh takes its losses along.
		s.Keys = &decision.Keys{Core: s.Core}
	}
	return s
}

func readFailed(err error) decision.Ending {
	return decision.Ending{Outcome: outcome.Fail{Reason: v2alpha1.ReasonDiscoveryFailed, Err: err}}
}

// readTarget finds the target and the charts on the way. A running instance stays at its version if it cannot go to the requested one.
func (r *Reconciler) readTarget(ctx context.Context, p *pass, s *state) decision.Ending {
	if end := r.readRequested(ctx, p, s); end.Stops() {
		return end
	}
	in := s.inputs
	s.inputs = plan.Inputs{}
	var err error
	if s.Upgradeable.Stops() && s.Core.Status.RanVersion() != "" {
		if in, err = in.At(r.Reviewer.Facts, keptVersion(s.Core, in)); err != nil {
			return decision.Ending{Outcome: outcome.Fail{Reason: v2alpha1.ReasonChartUnavailable, Err: err}}
		}
	}
	if s.rejected = ""; isRejection(s.Upgradeable) {
		s.rejected = s.Asked
	}
	if in, err = r.finishHopFirst(ctx, p, in); err != nil {
		return readFailed(err)
	}
	s.target = in.Target
	for _, hop := range in.Path {
		s.Path = append(s.Path, hop.Version)
	}
	if len(in.Path) > 0 {
		in = in.AtHop(in.Path[0])
	}
	s.inputs, s.Incomplete = in, in.Incomplete()
	s.ValuesChanged = s.Upgradeable.Stops() && valuesChanged(s.Core, in)
	return decision.Ending{}
}

// readRequested gathers the inputs of the requested version, and finds out whether the instance can go there.
func (r *Reconciler) readRequested(ctx context.Context, p *pass, s *state) decision.Ending {
	in, err := plan.Gather(ctx, r.Reviewer.Facts, plan.OfGitLabCore(s.Core), r.Reviewer.Settings)
	if err != nil {
		return readFailed(err)
	}
	s.gathered, s.inputs, s.Asked = &in, in, in.Target
	// Without all values no chart can be checked, and the reconcile stops at missingInput.
	if s.Upgradeable = r.checkVersion(in); !s.Upgradeable.Stops() && !in.Incomplete() {
		o := r.checkPath(ctx, p, in)
		if _, failed := o.(outcome.Fail); failed {
			s.Upgradeable = nil
			return decision.Ending{Outcome: o}
		}
		if s.Upgradeable = o; !o.Stops() {
			s.Upgradeable = r.preflight(ctx, p, in)
		}
		if _, waits := s.Upgradeable.(outcome.Wait); waits && s.Core.Status.Upgrade != nil {
			return decision.Ending{Outcome: s.Upgradeable} // Between two hops the upgrade keeps its target.
		}
	}
	if !s.Recovered || !s.Upgradeable.Stops() || staysReady(s.Core, s.Upgradeable, decision.Action{}) {
		return decision.Ending{}
	}
	starts, err := r.startsRecorded(ctx, p, in.Target)
	switch {
	case err != nil:
		return readFailed(err)
	case !starts:
		return decision.Ending{Stage: decision.Planning, Outcome: s.Upgradeable}
	}
	return decision.Ending{}
}

// keptVersion is used when the requested version is unavailable: the running version or, if the request is not known, the last target.
func keptVersion(core *v2alpha1.GitLabCore, in plan.Inputs) string {
	if in.VersionErr != nil && core.Status.Upgrading() {
		return core.Status.TargetVersion
	}
	return core.Status.RanVersion()
}

// valuesChanged takes the inputs of the running version.
func valuesChanged(core *v2alpha1.GitLabCore, running plan.Inputs) bool {
	return decision.ValuesChanged(core, running.MergedDigest(), running.WrittenDigest())
}
