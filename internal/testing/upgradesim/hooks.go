package upgradesim

import (
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

const (
	hookName    = "instance-hook"
	hookTimeout = 10 * time.Minute
	// hookRetry stands for the back-off after a failed hook, which is shorter than any wait of a history.
	hookRetry = 5 * time.Minute
)

// hookPause is the back-off of a failed run of the hooks. A restart forgets it.
type hookPause struct {
	token string
	until time.Time
}

func (j job) runningHook() bool { return j.app == appHook && j.state == readiness.Running }

// finishMove makes the new Rails Secret the one that the instance has.
func (p *pass) finishMove() {
	if p.move.to != "" {
		p.checkMoveAllowed("pods get the new Secret")
		p.keysAreBack(func(name string) bool { return name == railsSecret })
		p.move = keyMove{}
	}
}

// runHook takes the hook as far as it goes. It runs once for each generation, version and set of values.
func (p *pass) runHook(version string) outcome.Outcome {
	values, _ := p.digests()
	run := decision.HookRun{Generation: p.core.Generation, Version: version, Values: values}
	done := run.Done(&p.core.Status.ReleaseStatus) && !p.keys.Regenerate
	if done || !p.history.Hook {
		p.status.HooksVersion = version
		return outcome.Continue{}
	}

	token := version + "/" + strconv.FormatInt(p.core.Generation, 10) + "/" + values
	p.hookToken = token
	reported := p.initializedReason() == v2alpha1.ReasonHooksFailed
	if reported && p.pause.token == token && p.now.Before(p.pause.until) {
		message := "Job " + hookName + " failed; it runs again at " + p.pause.until.Format(time.TimeOnly)
		return outcome.Wait{Reason: v2alpha1.ReasonHooksFailed, Message: message}
	}

	at := slices.IndexFunc(p.jobs, func(j job) bool { return j.app == appHook && j.spec == token })
	if at < 0 {
		return p.startHook(token)
	}

	hook := p.jobs[at]
	late := !p.history.Replayable && p.now.Sub(hook.at) >= hookTimeout
	// A hook that is late without a visible cause is left to finish.
	runsOn := hook.state == readiness.Running && hook.pod != NoImage
	switch {
	case hook.state == readiness.Complete:
		run.Record(&p.status.ReleaseStatus)
		p.pause = hookPause{}
		return outcome.Continue{}
	case hook.state == readiness.Running && !late:
		return outcome.Wait{Reason: v2alpha1.ReasonHooksRunning, Message: hook.message()}
	case runsOn:
	case reported:
		return p.startHook(token)
	default:
		p.pause = hookPause{token: token, until: p.now.Add(hookRetry)}
	}
	return outcome.Fail{Reason: v2alpha1.ReasonHooksFailed, Err: errors.New(hook.message())}
}

// startHook replaces the hook's Job with a new one for the run that the token identifies.
func (p *pass) startHook(token string) outcome.Outcome {
	p.checkKeysKept("a hook starts")
	p.checkMoveAllowed("a hook starts")
	hook := job{name: hookName, app: appHook, spec: token, values: p.values, at: p.now}
	p.write(func() {
		p.jobs = slices.DeleteFunc(p.jobs, func(j job) bool { return j.app == appHook })
		p.jobs = append(p.jobs, hook)
	})
	return outcome.Wait{Reason: v2alpha1.ReasonHooksRunning, Message: hook.message()}
}
