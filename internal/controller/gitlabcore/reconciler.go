// Package gitlabcore reconciles GitLabCore resources in four phases, which pass values to each other:
//
//	observe (observe.go)          reads, with clients that cannot write
//	perform (reconciler.go)       takes the actions of decision.Run, and returns their results
//	newReport (status.go)         computes the status and the events, as a pure function
//	writeStatus (reconciler.go)   stores them
//
// Ready is decided by the function ready in release/status.go. decision/run.go lists every action that may restart a pod or delete an
// object. Beside those, only Engine.Finalize deletes, when the resource is deleted; Kubernetes then collects the objects that it owns.
package gitlabcore

import (
	"context"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/decision"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/release"
	"github.com/portcullis-operator/portcullis/internal/gitlab/storeddata"
	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
	"github.com/portcullis-operator/portcullis/internal/runtime/turns"
)

// Manager is the field manager of everything this reconciler applies.
const Manager = "gitlabcore-controller"

// Reconciler brings GitLabCore resources to what they ask for.
type Reconciler struct {
	// Cached reads the resources themselves.
	Cached client.Reader
	// Reviewer is the check the webhook makes too.
	Reviewer *admit.Reviewer
	// Engine performs plans.
	Engine *release.Engine
	// Accounts know the namespaces whose renders took long lately; nil knows of none.
	Accounts *turns.Accounts
	// Now is the clock.
	Now func() time.Time

	data       storeddata.Cache
	preflights memo.Latest[types.UID, preflight]
	edits      memo.Latest[types.UID, examinedEdit]
	// failures has the last finding of the Jobs before a hop. A retry names it, and no event repeats it.
	failures memo.Latest[types.UID, *decision.Failure]
}

type instance = storeddata.Instance

// Reconcile looks at one resource. It never waits for anything in the cluster: what is not ready yet is reconciled again
// when a watch wakes it, and after 30 seconds at the latest.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	core := &v2alpha1.GitLabCore{}
	if err := r.Cached.Get(ctx, req.NamespacedName, core); err != nil {
		if apierrors.IsNotFound(err) {
			r.data.Forget(req.NamespacedName)
			return ctrl.Result{}, nil
		}
		return ctrl.Result{}, fmt.Errorf("read GitLabCore %s: %w", req.NamespacedName, err)
	}
	if !core.DeletionTimestamp.IsZero() {
		r.preflights.Delete(core.UID)
		r.edits.Delete(core.UID)
		r.failures.Delete(core.UID)
		r.guard().SaveAtDeletion(ctx, core)
		owner := release.OwnerOf(plan.OfGitLabCore(core), v2alpha1.KindGitLabCore)
		_, result, err := r.Engine.Finalize(ctx, owner, core, v2alpha1.FinalizerGitLabCore, r.Now())
		return result, err
	}
	if again, err := reconciler.EnsureFinalizer(ctx, r.Engine.Client, core, v2alpha1.FinalizerGitLabCore); again || err != nil {
		return ctrl.Result{RequeueAfter: reconciler.FirstRetry}, err
	}
	stored := release.NewInstance(plan.OfGitLabCore(core), v2alpha1.KindGitLabCore, r.Now())
	if r.Engine.Memory.IsCacheBehind(stored) {
		return ctrl.Result{RequeueAfter: reconciler.FirstRetry}, nil
	}
	r.Engine.Track(stored)
	if stored.Requested() {
		r.preflights.Delete(core.UID)
		r.edits.Delete(core.UID)
	}
	stored = r.Engine.Announce(ctx, stored, r.Cached)

	observed := r.observer().observe(ctx, stored)
	done := r.perform(ctx, observed)
	return r.writeStatus(ctx, observed, done, newReport(observed, done))
}

func (r *Reconciler) guard() storeddata.Guard {
	return storeddata.Guard{Engine: r.Engine, Observer: storeddata.Observer{Reader: r.Engine.Reader(), Cached: r.Cached, Cache: &r.data}}
}

// results are the results of the actions. The field of an action that was not taken is zero.
type results struct {
	decision.Summary
	protection storeddata.Protection
	deployed   deployment
	upgraded   upgradeResult
	// remainingDrift is the result of the drift correction.
	remainingDrift outcome.Outcome
	inspection     release.Inspection
	patches        patchFacts
	notices        []metav1.Condition
	restart        release.RestartResult
}

// perform takes the actions in the order of decision.Run. No other phase changes the release.
func (r *Reconciler) perform(ctx context.Context, observed observation) results {
	guard := r.guard()
	done := results{deployed: deployment{inst: observed.inst}}
	claimsAtRisk := func() []string { return slices.Concat(observed.data.ClaimsVerdict.AtRisk, done.deployed.claimsAtRisk) }
	usesClaimAtRisk := func(o *unstructured.Unstructured) bool { return storeddata.TouchesClaim(o, claimsAtRisk()) }
	done.Summary = decision.Run(observed.state(), decision.Actions{
		PatchJobs: func() { r.Engine.PatchJobs(ctx, observed.target.jobPatches) },
		ProtectKeys: func() (_ *metav1.Condition, o outcome.Outcome) {
			done.protection, o = guard.ProtectKeys(ctx, observed.inst, observed.data)
			if done.protection.RerunHooks {
				done.deployed.inst.Instance = observed.inst.WithoutHookRun()
			}
			return done.protection.Condition, o
		},
		RecordClaims: func() error { return guard.RecordClaims(ctx, observed.inst, observed.data) },
		ApplyVersion: func() decision.Ending {
			done.deployed = r.applyVersion(ctx, done.deployed.inst, observed.request())
			return done.deployed.result.Ending
		},
		Upgrade: func() decision.Ending {
			done.deployed, done.upgraded = r.upgrade(ctx, done.deployed.inst, observed)
			return done.deployed.result.Ending
		},
		DeleteOtherHooks: func() error {
			return guard.DeleteHooks(ctx, observed.inst, storeddata.HookSelection{Except: done.deployed.result.Hooks})
		},
		CorrectDrift: func(upkeep decision.Upkeep, end decision.Ending) {
			if inst := done.deployed.inst; inst.Ran() && inst.RecordRead {
				done.remainingDrift = r.Engine.CorrectDrift(ctx, inst.Instance, release.DriftRequest{
					Upkeep: upkeep, Stopped: end.Outcome, Pending: done.deployed.result.Hooks.Pending, AtRisk: usesClaimAtRisk,
					AwaitsCopy: observed.data.Verdict().AwaitsCopy != nil,
				})
			}
		},
		Inspect: func(end decision.Ending) {
			done.inspection = guard.Reader.Inspect(ctx, done.deployed.inst.Instance, done.deployed.endAt(end).result, claimsAtRisk())
			done.notices = guard.Reader.Notices(ctx, done.deployed.inst.Instance)
			done.patches = readPatches(r.Reviewer.Facts, observed.inst.Core, done.deployed.status(observed.target.version))
		},
		Restart: func(action decision.Restart) {
			done.restart = r.Engine.RestartPods(ctx, observed.inst.Instance, release.RestartRequest{
				Action: action, Policy: observed.inst.Core.Spec.OnSecretChange, Status: done.deployed.status(observed.target.version),
				CheckedKeys: done.protection.CheckedKeys, AtRisk: usesClaimAtRisk, Inspection: done.inspection,
				Inputs: observed.target.requested,
			})
		},
	})
	return done
}

// writeStatus stores the status, and then sends the events and copies the version into the record.
func (r *Reconciler) writeStatus(
	ctx context.Context, observed observation, done results, report report,
) (ctrl.Result, error) {
	inst := done.deployed.inst
	written, result, err := r.Engine.WriteStatus(ctx, inst.Instance, report.evidence, report.after)
	if done.upgraded.Holds() || done.HeldValues != nil {
		result.RequeueAfter = min(result.RequeueAfter, reconciler.Interval) // A failed preflight is tried again.
	}
	if !written {
		return result, err
	}
	logRefusedVersion(ctx, inst, report)
	for _, e := range report.events {
		r.Engine.Events.Eventf(report.after, nil, e.eventType, e.reason, e.action, "%s", e.message)
	}
	if done.upgraded.Holds() {
		r.failures.Store(inst.UID(), done.upgraded.Failure)
	}
	if inst.RecordRead || inst.Suspended() {
		if unsaved := r.guard().SaveRecord(ctx, report.after); unsaved != nil && err == nil {
			return ctrl.Result{}, unsaved
		}
	}
	if report.evidence.WebserviceServes() {
		if unsaved := r.guard().RecordServing(ctx, inst, observed.data); unsaved != nil && err == nil {
			return ctrl.Result{}, unsaved
		}
	}
	return result, err
}
