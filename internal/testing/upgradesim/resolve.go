package upgradesim

import (
	"cmp"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/storeddata"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// read returns the state as the reconciler would find it.
func (p *pass) read() decision.State {
	state := p.resolve()
	state.Core = p.core
	state.RequestedVersion = cmp.Or(p.core.Spec.Version.Version, state.RequestedVersion)
	state.Recovered = p.recovered
	state.Path = p.path
	state.ValuesChanged = p.valuesChanged()
	state.Comparison = p.comparison()
	keys := p.readKeys()
	p.keys = storeddata.CheckKeys(*keys)
	noClaims := storeddata.ClaimsVerdict{Outcome: outcome.Continue{}}
	state.Data = storeddata.Observation{Keys: keys, KeysVerdict: p.keys, ClaimsVerdict: noClaims}.Verdict()
	return state
}

// resolve finds the target, the path to it, and whether the instance can go to the requested version.
func (p *pass) resolve() decision.State {
	stored := &p.core.Status
	p.status.TargetVersion = p.target()
	p.status.RejectedVersion = ""
	if unreleased := p.unreleased(); unreleased != nil {
		p.findPath()
		return p.refuse("", outcome.Refuse{Reason: v2alpha1.ReasonVersionUnresolved, Message: unreleased.Error()})
	}
	if stored.Version == p.status.TargetVersion {
		return p.refuseDowngrade()
	}
	if p.rejects && stored.RanVersion() == stored.Version {
		return p.reject()
	}

	p.findPath()
	return decision.State{Upgradeable: outcome.Continue{}}
}

// unreleased says why the instance follows a major or a minor that has no chart. It is nil for any other.
func (m *Model) unreleased() error {
	if m.core.Spec.Version.Type == v2alpha1.VersionStatic {
		return nil
	}

	_, err := version.Follow(m.core.Spec.Version, m.released, version.RunningOf(&m.core.Status))
	return err
}

// findPath sets the charts on the way to the target. A hop that has begun comes first, unless it may be replaced.
func (p *pass) findPath() {
	stored := &p.core.Status
	if stored.Version == p.status.TargetVersion {
		return
	}

	p.path, _ = version.Path(stored.Version, stored.LastAttemptedVersion, p.status.TargetVersion, p.released)
	if !decision.ReplacesHop(stored, p.path) {
		return
	}

	jobs := make([]decision.Job, len(p.jobs))
	for i, j := range p.jobs {
		jobs[i] = p.observeJob(j, j.step, false)
	}
	if !decision.MayReplaceHop(p.core, p.path[0], jobs) {
		p.path = slices.Insert(p.path, 0, stored.RanVersion())
	}
}

// refuseDowngrade is for an instance that stays at its version, which it may do because a lower one is asked for.
func (p *pass) refuseDowngrade() decision.State {
	asked := p.core.Spec.Version
	if asked.Type != v2alpha1.VersionStatic || asked.Version == p.status.Version {
		return decision.State{Upgradeable: outcome.Continue{}}
	}

	message := "chart " + asked.Version + " is a downgrade"
	return p.refuse(asked.Version, outcome.Refuse{Reason: v2alpha1.ReasonDowngradeRefused, Message: message})
}

// reject keeps the running version, because the cluster refuses the objects of the target.
func (p *pass) reject() decision.State {
	p.status.RejectedVersion = p.status.TargetVersion
	p.status.TargetVersion = p.status.Version
	why := outcome.Refuse{Reason: v2alpha1.ReasonPreflightRejected, Message: "the chart is rejected: " + rejection}
	return p.refuse(p.status.RejectedVersion, why)
}

// refuse returns the state of an instance that cannot go to the version that is asked for.
func (p *pass) refuse(asked string, why outcome.Refuse) decision.State {
	p.reason, p.message = string(why.Reason), why.Message
	state := decision.State{RequestedVersion: asked, Upgradeable: why}
	follows := p.core.Spec.Version.Type != v2alpha1.VersionStatic
	keepsRecorded := why.Reason == v2alpha1.ReasonPreflightRejected && (follows || p.workload("webservice").gone)
	if p.recovered && !keepsRecorded {
		state.Unresolved = decision.Ending{Stage: decision.Planning, Outcome: why}
	}
	return state
}

// readKeys returns the Secrets with keys as the operator would find them.
func (p *pass) readKeys() *storeddata.Keys {
	keys := &storeddata.Keys{Core: p.core, Now: p.now, Listed: p.recorded != nil}
	for _, name := range []string{railsSecret, hostKeys} {
		replaced := slices.Contains(p.replaced, name)
		keys.Secrets = append(keys.Secrets, storeddata.KeySecret{
			Name:      name,
			Rails:     name == railsSecret,
			HostKeys:  name == hostKeys,
			Present:   replaced || !slices.Contains(p.lost, name),
			OtherKeys: replaced,
			Recorded:  slices.Contains(p.recorded, name),
			Copied:    name == railsSecret && p.move.copied && !replaced && slices.Contains(p.lost, name),
			Copy:      p.move.to,
		})
	}
	return keys
}

// protectKeys records the keys, and deletes the hooks that could replace a lost Secret or have to run again.
func (p *pass) protectKeys() (*metav1.Condition, outcome.Outcome) {
	verdict := p.keys
	if len(verdict.GivenUp) > 0 {
		p.write(func() { p.keysAreBack(func(name string) bool { return slices.Contains(verdict.GivenUp, name) }) })
	}
	if !slices.Equal(p.recorded, verdict.Known) {
		p.write(func() { p.recordLost, p.recorded = false, verdict.Known })
	}
	if verdict.Regenerate {
		p.status.HooksGeneration = 0
	}

	obsolete := func(j job) bool {
		return j.app == appHook && (verdict.Regenerate || verdict.Outcome.Stops() && j.state == readiness.Running)
	}

	p.deleteJobs(obsolete)
	return verdict.Condition, outcome.Continue{}
}
