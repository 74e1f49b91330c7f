package kind

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harbor/connection"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
)

const (
	// dryRunPollInterval is how often a running dry run is checked.
	dryRunPollInterval = 3 * time.Second
	// maxArtifacts is the most artifacts that a list in the status names.
	maxArtifacts = 100
	// maxArtifactNameLength is the length to which each of those names is truncated.
	maxArtifactNameLength = 512
	// executionMissing stands in for the status of a run that Harbor no longer lists.
	executionMissing = "Missing"
)

type retentionScope = lifecycle.Scope[*v1alpha1.RetentionPolicy, retentionBody]

// executionBody is one run of a retention policy in Harbor's API.
type executionBody struct {
	ID     int64  `json:"id,omitempty"`
	DryRun bool   `json:"dry_run"`
	Status string `json:"status,omitempty"`
	// Trigger is "Schedule" for a run that was not started by hand.
	Trigger string `json:"trigger,omitempty"`
}

// taskBody is the part of a run that handles one repository.
type taskBody struct {
	ID         int64  `json:"id"`
	Repository string `json:"repository"`
	Total      int64  `json:"total"`
	Retained   int64  `json:"retained"`
}

// publishDryRun implements spec.dryRun of a RetentionPolicy. It starts one dry run in Harbor per generation,
// polls it in later reconciles, and puts the artifacts that the rules would delete into status.dryRun.
func publishDryRun(ctx context.Context, scope *retentionScope, id string, live, want retentionBody) outcome.Outcome {
	policy := scope.Object
	status := &policy.Status
	if !want.dryRun {
		status.DryRun = nil
		status.PreviewOnly = false
		return outcome.Continue{}
	}

	// PreviewOnly keeps a policy that existed before the resource from being deleted with it.
	writtenByResource := live.Trigger.Settings.Owner == string(policy.UID)
	if writtenByResource {
		status.PreviewOnly = false
	}

	if status.DryRun == nil || status.DryRun.ObservedGeneration != policy.Generation {
		status.DryRun = &v1alpha1.RetentionDryRun{ObservedGeneration: policy.Generation}
	}
	if status.DryRun.Result != nil {
		return outcome.Continue{}
	}

	if result := scope.References.Verify(ctx); result.Stops() {
		return result
	}
	if status.DryRun.ExecutionID == 0 {
		if result := startDryRun(ctx, scope, id, live, want); result.Stops() {
			return result
		}
	}

	return pollDryRun(ctx, scope, id)
}

// startDryRun starts a dry run of the desired rules, and notes the id of the run in the status.
func startDryRun(ctx context.Context, scope *retentionScope, id string, live, want retentionBody) outcome.Outcome {
	// The run briefly replaces the rules in Harbor. Save the status first: a run without an id tells the finalizer
	// that the original rules may have to be restored.
	if result := scope.Record(ctx); result.Stops() {
		return result
	}

	executionID, err := startTrial(ctx, scope.Harbor.Client, id, live, want.Rules)
	if err != nil {
		return connection.Outcome(err)
	}

	scope.Object.Status.DryRun.ExecutionID = number(executionID)
	return outcome.Continue{}
}

// pollDryRun checks the dry run once. It stores the result of a finished run, and requeues for a running one.
func pollDryRun(ctx context.Context, scope *retentionScope, id string) outcome.Outcome {
	run := scope.Object.Status.DryRun
	state, err := readDryRunState(ctx, scope.Harbor.Client, id, run.ExecutionID)
	if err != nil {
		return connection.Outcome(err)
	}

	switch state {
	case "Success":
		tasksPath := fmt.Sprintf("%s/%d/tasks", executionsPath(id), run.ExecutionID)
		run.Result, err = readDryRunResult(ctx, scope.Harbor.Client, tasksPath)
		if err != nil {
			return connection.Outcome(err)
		}

		scope.Tell(v1alpha1.EventDryRunFinished, "the rules would delete %d of %d artifacts; see status.dryRun",
			run.Result.WouldDelete, run.Result.Total)
		return outcome.Continue{}

	case "Error", "Stopped", executionMissing:
		message := fmt.Sprintf("dry run %d has status %s in Harbor; "+
			"read its log there, and change spec.reconcileNonce to run it again", run.ExecutionID, state)
		return outcome.Refuse{Reason: v1alpha1.ReasonDryRunFailed, Message: message}

	default:
		return outcome.Wait{
			Reason:  v1alpha1.ReasonDryRunRunning,
			Message: fmt.Sprintf("waiting for dry run %d in Harbor", run.ExecutionID),
			After:   dryRunPollInterval,
		}
	}
}

// readDryRunState returns Harbor's status of a dry run, or executionMissing.
func readDryRunState(ctx context.Context, harbor *harborclient.Client, id string, executionID int64) (string, error) {
	executions, err := harborclient.List[executionBody](ctx, harbor, executionsPath(id), nil)
	if err != nil {
		return "", err
	}

	for _, execution := range executions {
		if execution.ID == executionID && execution.DryRun {
			return execution.Status, nil
		}
	}

	return executionMissing, nil
}

// readDryRunResult adds up the tasks of a finished dry run, and names up to maxArtifacts deleted artifacts.
func readDryRunResult(
	ctx context.Context, harbor *harborclient.Client, tasksPath string,
) (*v1alpha1.RetentionResult, error) {
	tasks, err := harborclient.List[taskBody](ctx, harbor, tasksPath, nil)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(tasks, func(a, b taskBody) int { return cmp.Compare(a.Repository, b.Repository) })

	result := &v1alpha1.RetentionResult{}
	for _, task := range tasks {
		deleted := task.Total - task.Retained
		result.Total += task.Total
		result.WouldDelete += deleted

		room := maxArtifacts - len(result.Artifacts)
		if deleted == 0 || room <= 0 {
			continue
		}

		// Only the log has the names. It may be too large or already removed, but the counts are valid without it.
		log, _ := harbor.GetText(ctx, fmt.Sprintf("%s/%d", tasksPath, task.ID))
		names := parseDeletedArtifacts(task.Repository, log)
		if len(names) == 0 {
			names = []string{fmt.Sprintf("%.255s (%d artifacts; the log could not be read)", task.Repository, deleted)}
		}
		result.Artifacts = append(result.Artifacts, names[:min(len(names), room)]...)
	}

	return result, nil
}

// parseDeletedArtifacts returns the sorted names of the artifacts that the table in a task's log marks as deleted:
//
//	|  Digest  | Tag  | Kind  | ... | Retention |
//	| sha256:3 | prod | image | ... | DEL       |
//	| sha256:1 | v1   | image | ... | RETAIN    |
func parseDeletedArtifacts(repository, log string) []string {
	const minColumns = 3 // Digest, Tag and Retention.

	var names []string
	for line := range strings.Lines(log) {
		cells := strings.Split(strings.Trim(line, "| \r\n"), "|")
		if len(cells) < minColumns {
			continue
		}

		digest := strings.TrimSpace(cells[0])
		tags := strings.TrimSpace(cells[1])
		verdict := strings.TrimSpace(cells[len(cells)-1])
		if verdict == "DEL" {
			names = append(names, artifactName(repository, digest, tags))
		}
	}

	slices.Sort(names)
	return names
}

// artifactName returns the name of an artifact in a status: "web:v1,latest", or "web@sha256:..." if it has no tags.
func artifactName(repository, digest, tags string) string {
	name := repository + "@" + digest
	if tags != "" {
		name = repository + ":" + tags
	}
	return fmt.Sprintf("%.*s", maxArtifactNameLength, name)
}
