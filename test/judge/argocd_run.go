package judge

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

var ownFinalizer = regexp.MustCompile(`argoproj\.io|foregroundDeletion|orphan`)

// refreshAnnotation returns the annotation that makes Argo CD compare an object with Git.
func refreshAnnotation(o object) string {
	if o.kind() == applicationSetKind {
		return "argocd.argoproj.io/application-set-refresh"
	}
	return "argocd.argoproj.io/refresh"
}

// readArgo lists the ApplicationSets and Applications of a trial.
func readArgo(ctx context.Context, reader client.Reader, t *trial) ([]object, error) {
	sets, err := list(ctx, reader, argoVersion, applicationSetKind, t.namespaces)
	if err != nil {
		return nil, err
	}
	applications, err := list(ctx, reader, argoVersion, applicationKind, t.namespaces)
	return append(sets, applications...), err
}

// argoRun follows one commit. Argo CD has no observedGeneration, so the run asks for a refresh, as a Git webhook does:
// Argo CD removes that annotation only after it has compared the spec with Git and has started the sync that is due.
type argoRun struct {
	*trial
	// seen has the progress of each object when it was refreshed last.
	seen map[string]string
}

// progress changes when an object gets another spec or has synced.
func progress(o object) string {
	return fmt.Sprint(
		o.at("metadata", "uid"),
		o.at("spec"),
		o.at("status", "operationState", "startedAt"),
		o.at("status", "operationState", "syncResult"),
	)
}

// converge refreshes what is new or has changed, until nothing has.
func (r *argoRun) converge(ctx context.Context) error {
	const maxRounds = 30
	for range maxRounds {
		if err := r.settle(ctx, r.pending); err != nil {
			return err
		}
		live, err := readArgo(ctx, r.cluster, r.trial)
		refreshed := false
		for _, o := range live {
			if r.seen[o.id()] != progress(o) {
				r.seen[o.id()] = progress(o)
				refreshed = true
				request := map[string]string{applicationKind: "normal", applicationSetKind: "true"}[o.kind()]
				err = errors.Join(err, annotate(ctx, r.cluster, o, refreshAnnotation(o), request))
			}
		}
		if err != nil || !refreshed {
			return err
		}
	}

	r.awaited = append(r.awaited, "the Applications keep changing")
	return nil
}

// pending names an object on which a controller works. It ends a sync that waits for its next retry, which takes
// minutes and holds a new spec back; finish makes up for the retries.
func (r *argoRun) pending(ctx context.Context, reader client.Reader) (string, error) {
	live, err := readArgo(ctx, reader, r.trial)
	if err != nil {
		return "", err
	}

	waiting := ""
	for _, o := range live {
		state := o.part("status", "operationState")
		switch {
		case o.at("operation") != nil:
			waiting = o.id() + " syncs: " + state.text("message")
			if state.text("phase") == "Running" && strings.Contains(state.text("message"), "Retrying attempt") {
				err = errors.Join(err, r.terminate(ctx, o))
			}
		case o.deleting():
			// No controller of this cluster removes the finalizer of a third party.
			hasOwnFinalizer := ownFinalizer.MatchString(fmt.Sprint(o.at("metadata", "finalizers")))
			if o.condition("DeletionError") == nil && hasOwnFinalizer {
				waiting = o.id() + " is being deleted"
			}
		case o.annotation(refreshAnnotation(o)) != "" && o.condition("ErrorOccurred").text("status") != "True":
			waiting = o.id() + " refreshes"
		}
	}
	return waiting, err
}

// terminate ends the running sync of an Application, unless the Application has changed since it was read.
func (r *argoRun) terminate(ctx context.Context, o object) error {
	err := patch(ctx, r.cluster, o, object{
		"metadata": object{"resourceVersion": o.at("metadata", "resourceVersion")},
		"status":   object{"operationState": object{"phase": "Terminating"}},
	})
	if apierrors.IsConflict(err) {
		return nil
	}
	return err
}

// finish syncs what failed once more, and presses Sync, without Prune, for what is not automated.
func (r *argoRun) finish(ctx context.Context) error {
	if r.noManualSync {
		return r.converge(ctx)
	}

	synced := map[string]bool{}
	for {
		if err := r.converge(ctx); err != nil {
			return err
		}
		live, err := readArgo(ctx, r.cluster, r.trial)
		before := len(synced)
		for _, o := range live {
			outOfSync := o.text("status", "sync", "status") == "OutOfSync"
			manual := o.at("spec", "syncPolicy", "automated") == nil && outOfSync
			if o.kind() != applicationKind || synced[o.id()] || !manual && !syncFailed(o) {
				continue
			}
			synced[o.id()] = true
			err = errors.Join(err, r.sync(ctx, o, o.at("spec", "syncPolicy", "automated", "prune") == true))
		}
		if err != nil || len(synced) == before {
			return err
		}
	}
}

// awaitCache waits until Argo CD has seen the objects that it created. On a busy machine its cache lags, and a sync in
// that time prunes nothing. Some objects are never in sync, so the wait may end without a result.
func (r *argoRun) awaitCache(ctx context.Context) error {
	start := time.Now()
	return r.settle(ctx, func(ctx context.Context, reader client.Reader) (string, error) {
		live, err := readArgo(ctx, reader, r.trial)
		behind := slices.ContainsFunc(live, func(o object) bool {
			succeeded := o.text("status", "operationState", "phase") == "Succeeded"
			return succeeded && o.text("status", "sync", "status") == "OutOfSync"
		})
		if behind && time.Since(start) < patience/2 {
			return "the cache of Argo CD", err
		}
		return "", err
	})
}

// sync starts a sync as Argo CD's API does. That clears the last state too, since the controller merges the new one
// into it.
func (r *argoRun) sync(ctx context.Context, o object, prune bool) error {
	sync := object{"prune": prune, "syncOptions": o.at("spec", "syncPolicy", "syncOptions")}
	change := object{"operation": object{"sync": sync}, "status": object{"operationState": nil}}
	return patch(ctx, r.cluster, o, change)
}

// syncApplications syncs every Application, whether or not it is out of sync.
func (t *trial) syncApplications(ctx context.Context) error {
	applications, err := list(ctx, t.cluster, argoVersion, applicationKind, t.namespaces)
	if err != nil {
		return err
	}

	run := &argoRun{trial: t, seen: map[string]string{}}
	for _, application := range applications {
		if err := run.sync(ctx, application, false); err != nil {
			return err
		}
	}

	return run.converge(ctx)
}
