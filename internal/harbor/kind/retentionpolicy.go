package kind

import (
	"cmp"
	"context"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

// retentions speaks of the retention policy of a project. The project knows the id of its policy, and there is no list.
type retentions struct {
	fields[retentionBody]

	harbor *harborclient.Client
}

func retentionPolicy() lifecycle.Registrable {
	return lifecycle.Kind[*v1alpha1.RetentionPolicy, retentionBody]{
		Name: "RetentionPolicy",
		New:  func() *v1alpha1.RetentionPolicy { return &v1alpha1.RetentionPolicy{} },
		List: func() client.ObjectList { return &v1alpha1.RetentionPolicyList{} },
		Adapter: func(c *harborclient.Client) lifecycle.Adapter[*v1alpha1.RetentionPolicy, retentionBody] {
			return retentions{fields: retentionFields(), harbor: c}
		},
		Identity:    func(*v1alpha1.RetentionPolicy) string { return "" },
		Fingerprint: retentionBody.fingerprint,
		BeforeWrite: checkRetentionChange,
		Preview:     previewRetention,
		Publish:     publishRetention,
		Safeguard:   deletionLimit{},
		Borrowed:    func(o *v1alpha1.RetentionPolicy) bool { return o.Status.PreviewOnly },
		Unfinished: func(o *v1alpha1.RetentionPolicy) bool {
			return o.Status.DryRun != nil && o.Status.DryRun.ExecutionID == 0
		},
		Undo:    undoTrial,
		Project: func(o *v1alpha1.RetentionPolicy) string { return o.Spec.ProjectRef.Name },

		Automation:       retentionAutomation(),
		Disable:          unscheduleRetention,
		DeletesIfRefused: true,
		DisabledState:    "without a schedule; a resource that adopts it again needs a trigger",
	}
}

// Desired returns the policy that the resource asks for.
func (retentions) Desired(ctx context.Context, refs *lifecycle.References, o *v1alpha1.RetentionPolicy) (retentionBody, outcome.Outcome) {
	rules, refused := retentionRules(o.Spec.Rules)
	project, wait := refs.Project(ctx, "spec.projectRef", o.Spec.ProjectRef, lifecycle.OwnNamespace)
	if refused.Stops() {
		wait = refused
	}
	o.Status.Held = nil // The check before a write sets it again.
	if own := o.Status.Ownership; own != nil && own.Fingerprint == "" && o.GetRemoteID() != "" {
		own.Fingerprint = unmarked // Without a fingerprint, the id alone would count.
	}
	if o.GetRemoteID() == "" {
		o.Status.PreviewOnly = o.Spec.DryRun
	}
	return retentionBody{
		Algorithm: "or", Rules: rules, Trigger: scheduled(cronOf(o)), Scope: retentionScopeBody{Level: "project", Ref: number(project.ID)},
		project: project.ID, projectName: project.Name, projectCreated: project.Fingerprint(), owner: string(o.UID), dryRun: o.Spec.DryRun,
		previewOnly: o.Spec.DryRun && o.Status.PreviewOnly,
		recorded:    recordedPolicies(o),
		proxyCache:  project.Resource != nil && project.Resource.Spec.RegistryRef != nil,

		resumesPaused: o.Spec.MaxDeletions != nil || valueOrZero(o.Status.AdoptedSchedule).Removed,
	}, wait
}

func cronOf(o *v1alpha1.RetentionPolicy) string {
	return cmp.Or(o.Spec.Trigger, &v1alpha1.RetentionTrigger{}).Settings.Cron
}

// Find reads the policy. Harbor answers for a deleted policy as it does in an outage; isStale tells the two apart.
func (r retentions) Find(ctx context.Context, id string, want retentionBody) (string, retentionBody, error) {
	var live retentionBody
	var failed error
	project, own, _ := strings.Cut(id, "/")
	if id != "" && cmp.Or(project, want.project) == want.project {
		if failed = r.harbor.GetObject(ctx, "/retentions/"+own, &live); !harborclient.Is(failed, harborclient.Unavailable) {
			if failed == nil && live.Scope.Ref != want.Scope.Ref {
				return "", live, harborclient.Missing("/retentions/" + own)
			}
			return want.project + "/" + own, live.asSeenBy(want), failed
		}
	}
	current, err := r.current(ctx, want.project)
	switch {
	case err != nil:
		return "", live, err
	case failed != nil:
		// A policy keeps running even if its project no longer names it, so Harbor must confirm that it is gone.
		if r.isStale(ctx, own, failed) {
			return "", live, harborclient.Missing("/retentions/" + own)
		}
		return "", live, failed
	case current == "", id != "":
		return "", live, harborclient.Missing("/retentions/" + own)
	}
	err = r.harbor.GetObject(ctx, "/retentions/"+current, &live)
	if r.isStale(ctx, current, err) {
		return "", live, staleIDError(current, want)
	}
	return want.project + "/" + current, live.asSeenBy(want), err
}

// Marked reports whether the resource created the policy.
func (retentions) Marked(live, want retentionBody) bool {
	return live.Trigger.Settings.Owner == want.owner
}

// Recognizes reports whether a policy is the recorded one. One without a marker is known by its rules: those on record, or else those of the spec.
func (r retentions) Recognizes(recorded string, live, want retentionBody) bool {
	return recorded == live.fingerprint() || r.Marked(live, want) ||
		recorded == unmarked && live.Trigger.Settings.Owner == "" && sameRules(live.Rules, want.Rules)
}

// current returns the id of the policy that a project has, empty for none.
func (r retentions) current(ctx context.Context, project string) (string, error) {
	var live projectBody
	err := r.harbor.GetObject(ctx, "/projects/"+project, &live)
	return live.Metadata["retention_id"], err
}

// Create makes the policy. A dry run needs one to exist, and gets one without rules, which deletes nothing.
func (r retentions) Create(ctx context.Context, want retentionBody) (string, error) {
	if err := r.CleanUp(ctx, want); err != nil {
		return "", err
	}

	if want.dryRun {
		want.Rules, want.Trigger = []retentionRuleBody{}, scheduled("")
	}
	want.Trigger.Settings.Owner = want.owner
	id, err := r.harbor.Post(ctx, "/retentions", want, nil)
	if err != nil {
		return "", err
	}
	return want.project + "/" + id, nil
}

// Diff names the fields that differ. A dry run wants nothing changed, except that its trial rules and a removed trigger are gone.
func (r retentions) Diff(live, want retentionBody) []string {
	var names []string
	if !want.dryRun {
		names = r.fields.Diff(live, want)
	} else if disarms(live, want) {
		names = []string{"trigger"}
	}
	if live.interrupted {
		names = append(names, "dryRun")
	}
	return names
}

// disarms reports whether Harbor has a schedule and none is wanted. A preview leaves the schedule of a policy that no resource has written.
func disarms(live, want retentionBody) bool {
	return live.Trigger.cron() != "" && want.Trigger.cron() == "" && (!want.previewOnly || live.Trigger.Settings.Owner != "")
}

// Update changes the policy and marks it.
func (r retentions) Update(ctx context.Context, id string, live, want retentionBody) error {
	if want.dryRun && disarms(live, want) {
		return restoreRetention(ctx, r.harbor, id, dropSchedule)
	}
	if want.dryRun {
		return restoreRetention(ctx, r.harbor, id, keepSchedule)
	}
	want.Trigger.Settings.Owner = want.owner
	want.Trigger.Settings.Revision = live.Trigger.Settings.Revision + 1
	return putRetention(ctx, r.harbor, id, live.Trigger, want)
}

// putRetention replaces a policy. Harbor fails to change a schedule that has no cron, and to set an empty one where there was no schedule:
// both go by way of a policy without a trigger.
func putRetention(ctx context.Context, harbor *harborclient.Client, id string, was retentionTriggerBody, want retentionBody) error {
	_, own, _ := strings.Cut(id, "/")
	if was.broken() || was.Kind != onSchedule && want.Trigger.cron() == "" {
		without := want
		without.Trigger.Kind, without.Trigger.Settings.Cron = "", new("")
		if err := harbor.Put(ctx, "/retentions/"+own, without); err != nil || want.Trigger.cron() == "" {
			return err
		}
	}
	return harbor.Put(ctx, "/retentions/"+own, want)
}

// Delete deletes the policy, and then its id in the project.
// Harbor calls it a bad request if the policy does not exist.
func (r retentions) Delete(ctx context.Context, id string) error {
	project, own, _ := strings.Cut(id, "/")
	err := r.harbor.Delete(ctx, "/retentions/"+own)
	if err == nil {
		return r.removeStaleID(ctx, project, []string{own})
	}
	if !harborclient.Is(err, harborclient.Invalid) {
		return err
	}
	if current, failed := r.current(ctx, project); failed == nil && current != own {
		return nil
	}
	return err
}

func retentionFields() fields[retentionBody] {
	return fields[retentionBody]{
		compared("rules", func(b *retentionBody) *[]retentionRuleBody { return &b.Rules }, sameRules).
			shownAs(describeRules),
		compared("trigger", func(b *retentionBody) *retentionTriggerBody { return &b.Trigger }, func(live, want retentionTriggerBody) bool {
			return !live.broken() && live.cron() == want.cron() && live.Settings.Paused == ""
		}).shownAs(describeTrigger),
	}
}

// Preserve keeps the marker of an adopted policy, and a schedule that is not named.
func (retentions) Preserve(live, want retentionBody, named lifecycle.Fields) retentionBody {
	want.owner = cmp.Or(live.Trigger.Settings.Owner, want.owner)
	if !named.Has("trigger") {
		want.Trigger = scheduled(live.adoptedCron())
		if !want.hasSchedule() {
			want.Trigger.Settings.Stopped = live.Trigger.Settings.Stopped
		}
	}
	return want
}
