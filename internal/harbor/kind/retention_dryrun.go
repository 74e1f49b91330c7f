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
	// dryRunPoll is how often a running dry run is checked.
	dryRunPoll = 3 * time.Second
	// maxArtifacts and maxArtifactName bound what a status lists.
	maxArtifacts    = 100
	maxArtifactName = 512
)

type retentionScope = lifecycle.Scope[*v1alpha1.RetentionPolicy, retentionBody]

// executionBody is one run of a retention policy.
type executionBody struct {
	ID     int64  `json:"id,omitempty"`
	DryRun bool   `json:"dry_run"`
	Status string `json:"status,omitempty"`
	// Trigger is Schedule for a run that no person started.
	Trigger string `json:"trigger,omitempty"`
}

// taskBody is the part of a run for one repository.
type taskBody struct {
	ID         int64  `json:"id"`
	Repository string `json:"repository"`
	Total      int64  `json:"total"`
	Retained   int64  `json:"retained"`
}

// publishDryRun starts Harbor's dry run once per generation and reports its result.
func publishDryRun(ctx context.Context, s *retentionScope, id string, live, want retentionBody) outcome.Outcome {
	status := &s.Object.Status
	if !want.dryRun {
		status.DryRun = nil
		status.PreviewOnly = false
		return outcome.Continue{}
	}

	status.PreviewOnly = status.PreviewOnly && live.Trigger.Settings.Owner != string(s.Object.UID)
	if status.DryRun == nil || status.DryRun.ObservedGeneration != s.Object.Generation {
		status.DryRun = &v1alpha1.RetentionDryRun{ObservedGeneration: s.Object.Generation}
	}
	if status.DryRun.Result != nil {
		return outcome.Continue{}
	}
	if o := s.References.Verify(ctx); o.Stops() {
		return o
	}
	if status.DryRun.ExecutionID == 0 {
		// While the status has a run without an id, deleting the resource first looks for trial rules.
		if o := s.Record(ctx); o.Stops() {
			return o
		}
		execution, err := startTrial(ctx, s.Harbor.Client, id, live, want.Rules)
		if err != nil {
			return connection.Outcome(err)
		}
		status.DryRun.ExecutionID = number(execution)
	}

	_, own, _ := strings.Cut(id, "/")
	return awaitDryRun(ctx, s, "/retentions/"+own+"/executions")
}

func awaitDryRun(ctx context.Context, s *retentionScope, at string) outcome.Outcome {
	run := s.Object.Status.DryRun
	executions, err := harborclient.List[executionBody](ctx, s.Harbor.Client, at, nil)
	if err != nil {
		return connection.Outcome(err)
	}

	state := "Missing"
	i := slices.IndexFunc(executions, func(e executionBody) bool { return e.ID == run.ExecutionID && e.DryRun })
	if i >= 0 {
		state = executions[i].Status
	}

	switch state {
	case "Error", "Stopped", "Missing":
		return outcome.Refuse{
			Reason: v1alpha1.ReasonDryRunFailed,
			Message: fmt.Sprintf(
				"dry run %d has status %s in Harbor; read its log there, and change spec.reconcileNonce to run it again",
				run.ExecutionID,
				state,
			),
		}
	case "Success":
		run.Result, err = dryRunResult(ctx, s.Harbor.Client, fmt.Sprintf("%s/%d/tasks", at, run.ExecutionID))
		if err == nil {
			s.Tell(
				v1alpha1.EventDryRunFinished,
				"the rules would delete %d of %d artifacts; see status.dryRun",
				run.Result.WouldDelete,
				run.Result.Total,
			)
		}
		return connection.Outcome(err)
	}

	return outcome.Wait{
		Reason:  v1alpha1.ReasonDryRunRunning,
		Message: fmt.Sprintf("waiting for dry run %d in Harbor", run.ExecutionID),
		After:   dryRunPoll,
	}
}

func dryRunResult(ctx context.Context, harbor *harborclient.Client, at string) (*v1alpha1.RetentionResult, error) {
	tasks, err := harborclient.List[taskBody](ctx, harbor, at, nil)
	if err != nil {
		return nil, err
	}

	slices.SortFunc(tasks, func(a, b taskBody) int { return cmp.Compare(a.Repository, b.Repository) })
	result := &v1alpha1.RetentionResult{}
	for _, task := range tasks {
		result.Total += task.Total
		result.WouldDelete += task.Total - task.Retained
		if task.Total == task.Retained || len(result.Artifacts) >= maxArtifacts {
			continue
		}
		// Only the log has the names. It may be too large or already removed; the counts hold without it.
		log, _ := harbor.GetText(ctx, fmt.Sprintf("%s/%d", at, task.ID))
		names := deletedIn(task.Repository, log)
		if len(names) == 0 {
			names = []string{
				fmt.Sprintf(
					"%.255s (%d artifacts; the log could not be read)",
					task.Repository,
					task.Total-task.Retained,
				),
			}
		}
		result.Artifacts = append(result.Artifacts, names[:min(len(names), maxArtifacts-len(result.Artifacts))]...)
	}

	return result, nil
}

// deletedIn reads the table in the log of a task. A row starts with digest and tags, and ends with the verdict.
func deletedIn(repository, log string) []string {
	var names []string
	for line := range strings.Lines(log) {
		cells := strings.Split(strings.Trim(line, "| \r\n"), "|")
		if len(cells) < 3 || strings.TrimSpace(cells[len(cells)-1]) != "DEL" {
			continue
		}
		names = append(names, artifactName(repository, strings.TrimSpace(cells[0]), strings.TrimSpace(cells[1])))
	}
	slices.Sort(names)
	return names
}

// artifactName is how a status names an artifact.
func artifactName(repository, digest, tags string) string {
	name := repository + "@" + digest
	if tags != "" {
		name = repository + ":" + tags
	}
	return fmt.Sprintf("%.*s", maxArtifactName, name)
}
