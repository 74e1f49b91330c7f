package upgradesim

import (
	"slices"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// resolve finds the target and the path to it. Its outcome stops where nothing is applied because of the version.
func (p *pass) resolve() outcome.Outcome {
	old := &p.core.Status
	p.status.TargetVersion, p.status.RejectedVersion = p.target(), ""
	if old.Version == p.status.TargetVersion {
		return p.refuseDowngrade()
	}
	if p.rejects && old.RanVersion() == old.Version {
		return p.reject()
	}
	p.path, _ = version.Path(old.Version, old.LastAttemptedVersion, p.status.TargetVersion, p.released)
	if !decision.ReplacesHop(old, p.path) {
		return outcome.Continue{}
	}
	jobs := make([]decision.Job, len(p.jobs))
	for i, j := range p.jobs {
		jobs[i] = p.observeJob(j, j.step)
	}
	if !decision.MayReplaceHop(p.core, p.path[0], jobs) {
		p.path = slices.Insert(p.path, 0, old.RanVersion())
	}
	return outcome.Continue{}
}

// refuseDowngrade is for an instance that stays at its version, which it may do because a lower one is asked for.
func (p *pass) refuseDowngrade() outcome.Outcome {
	asked := p.core.Spec.Version
	if asked.Type != v2alpha1.VersionStatic || asked.Version == p.status.Version {
		return outcome.Continue{}
	}
	return p.refuse(asked.Version, outcome.Refuse{Reason: v2alpha1.ReasonDowngradeRefused, Message: "chart " + asked.Version + " is a downgrade"})
}

func (p *pass) reject() outcome.Outcome {
	p.status.RejectedVersion, p.status.TargetVersion = p.status.TargetVersion, p.status.Version
	return p.refuse(p.status.RejectedVersion, outcome.Refuse{Reason: v2alpha1.ReasonPreflightRejected, Message: "the chart is rejected: " + rejection})
}

func (p *pass) refuse(asked string, why outcome.Refuse) outcome.Outcome {
	p.reason, p.message = string(why.Reason), why.Message
	if p.recovered && p.core.Spec.Version.Type == v2alpha1.VersionStatic {
		return why
	}
	held, o := decision.HoldValues(decision.Refusal{Core: p.core, Version: asked, Why: why, ValuesChanged: p.valuesChanged()})
	if refused, ok := o.(outcome.Refuse); ok {
		p.message = refused.Message
		p.conditions = append(p.conditions, *held)
	}
	return o
}

// guardLoss stops the pass while a Secret is lost, and deletes the hooks that could replace it or have to run again.
func (p *pass) guardLoss() outcome.Outcome {
	keys := decision.Keys{Core: p.core, Now: p.now, Listed: p.recorded != nil}
	for _, name := range []string{railsSecret, hostKeys} {
		keys.Secrets = append(keys.Secrets, decision.KeySecret{
			Name: name, Rails: name == railsSecret, HostKeys: name == hostKeys,
			Present: !slices.Contains(p.lost, name), Recorded: slices.Contains(p.recorded, name),
		})
	}
	verdict := decision.CheckKeys(keys)
	if verdict.Condition != nil {
		p.conditions = append(p.conditions, *verdict.Condition)
	}
	if !slices.Equal(p.recorded, verdict.Known) {
		p.write(func() { p.recordLost, p.recorded = false, verdict.Known })
	}
	p.regenerates = verdict.Regenerate
	if p.regenerates {
		p.status.HooksGeneration = 0
	}
	obsolete := func(j job) bool {
		return j.app == appHook && (verdict.Regenerate || verdict.Outcome.Stops() && j.state == readiness.Running)
	}
	if slices.ContainsFunc(p.jobs, obsolete) {
		p.write(func() { p.jobs = slices.DeleteFunc(p.jobs, obsolete) })
	}
	return verdict.Outcome
}
