package upgradesim

import (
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
	s := p.resolve()
	s.Core, s.Recovered, s.Path, s.ValuesChanged = p.core, p.recovered, p.path, p.valuesChanged()
	keys := p.readKeys()
	p.keys = storeddata.CheckKeys(*keys)
	s.Data = storeddata.Observation{Keys: keys, KeysVerdict: p.keys, ClaimsVerdict: storeddata.ClaimsVerdict{Outcome: outcome.Continue{}}}.Verdict()
	return s
}

// resolve finds the target, the path to it, and whether the instance can go to the requested version.
func (p *pass) resolve() decision.State {
	old := &p.core.Status
	p.status.TargetVersion, p.status.RejectedVersion = p.target(), ""
	if unreleased := p.unreleased(); unreleased != nil {
		p.findPath()
		return p.refuse("", outcome.Refuse{Reason: v2alpha1.ReasonVersionUnresolved, Message: unreleased.Error()})
	}
	if old.Version == p.status.TargetVersion {
		return p.refuseDowngrade()
	}
	if p.rejects && old.RanVersion() == old.Version {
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

func (p *pass) findPath() {
	old := &p.core.Status
	if old.Version == p.status.TargetVersion {
		return
	}
	p.path, _ = version.Path(old.Version, old.LastAttemptedVersion, p.status.TargetVersion, p.released)
	if !decision.ReplacesHop(old, p.path) {
		return
	}
	jobs := make([]decision.Job, len(p.jobs))
	for i, j := range p.jobs {
		jobs[i] = p.observeJob(j, j.step, false)
	}
	if !decision.MayReplaceHop(p.core, p.path[0], jobs) {
		p.path = slices.Insert(p.path, 0, old.RanVersion())
	}
}

// refuseDowngrade is for an instance that stays at its version, which it may do because a lower one is asked for.
func (p *pass) refuseDowngrade() decision.State {
	asked := p.core.Spec.Version
	if asked.Type != v2alpha1.VersionStatic || asked.Version == p.status.Version {
		return decision.State{Upgradeable: outcome.Continue{}}
	}
	return p.refuse(asked.Version, outcome.Refuse{Reason: v2alpha1.ReasonDowngradeRefused, Message: "chart " + asked.Version + " is a downgrade"})
}

func (p *pass) reject() decision.State {
	p.status.RejectedVersion, p.status.TargetVersion = p.status.TargetVersion, p.status.Version
	return p.refuse(p.status.RejectedVersion, outcome.Refuse{Reason: v2alpha1.ReasonPreflightRejected, Message: "the chart is rejected: " + rejection})
}

func (p *pass) refuse(asked string, why outcome.Refuse) decision.State {
	p.reason, p.message = string(why.Reason), why.Message
	s := decision.State{RequestedVersion: asked, Upgradeable: why}
	follows := p.core.Spec.Version.Type != v2alpha1.VersionStatic
	keepsRecorded := why.Reason == v2alpha1.ReasonPreflightRejected && (follows || p.workload("webservice").gone)
	if p.recovered && !keepsRecorded {
		s.Unresolved = decision.Ending{Stage: decision.Planning, Outcome: why}
	}
	return s
}

func (p *pass) readKeys() *storeddata.Keys {
	keys := &storeddata.Keys{Core: p.core, Now: p.now, Listed: p.recorded != nil}
	for _, name := range []string{railsSecret, hostKeys} {
		replaced := slices.Contains(p.replaced, name)
		keys.Secrets = append(keys.Secrets, storeddata.KeySecret{
			Name: name, Rails: name == railsSecret, HostKeys: name == hostKeys,
			Present: replaced || !slices.Contains(p.lost, name), OtherKeys: replaced, Recorded: slices.Contains(p.recorded, name),
			Copied: name == railsSecret && p.move.copied && !replaced && slices.Contains(p.lost, name), Copy: p.move.to,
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
