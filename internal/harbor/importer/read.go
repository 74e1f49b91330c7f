package importer

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/parallel"
)

// maxConcurrentProjects is the number of projects whose contents are read in parallel. It exceeds the client's limit
// of requests, because a reader that waits for another reader's check of the login sends none.
const maxConcurrentProjects = 2 * harborclient.MaxInFlight

// snapshot holds the objects that were read from Harbor, before they are converted to resources.
type snapshot struct {
	projects        []project
	registries      []registry
	groups          []group
	users           []user
	robots          []robot
	labels          []label
	replications    []replication
	scanners        []scanner
	settings        settings
	allowlist       v1alpha1.CVEAllowlist
	gcSchedule      schedule
	purgeSchedule   schedule
	scanAllSchedule schedule

	// readAt is the time of the last response by Harbor's clock, or zero if Harbor did not send it.
	readAt time.Time
	// readErrors has a message for each request that Harbor answered with an error.
	readErrors []string
}

// reader reads as much of Harbor as the account is allowed to see. It is safe for concurrent use.
type reader struct {
	client *harborclient.Client
	// abort cancels all remaining requests and fails the import.
	abort context.CancelCauseFunc
	// progress is Options.Progress.
	progress func(total int)

	// mu guards readErrors.
	mu         sync.Mutex
	readErrors []string
}

// readSnapshot logs in to Harbor and reads the objects that the options select.
func readSnapshot(ctx context.Context, options Options) (*snapshot, error) {
	client, err := Connect(ctx, options)
	if err != nil {
		return nil, err
	}

	ctx, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	r := &reader{client: client, abort: abort, progress: options.Progress}

	projects, err := r.readProjects(ctx, options.Projects)
	if err != nil {
		return nil, err
	}

	harbor := &snapshot{projects: projects}
	importsAll := len(options.Projects) == 0
	if importsAll || slices.ContainsFunc(projects, needsRegistry) {
		harbor.registries = listSorted[registry](ctx, r, "registries", "/registries", nil)
	}
	if importsAll || slices.ContainsFunc(projects, needsGroups) {
		harbor.groups = listSorted[group](ctx, r, "user groups", "/usergroups", nil)
	}
	if importsAll {
		r.readSystemObjects(ctx, harbor)
	}

	if err := context.Cause(ctx); err != nil {
		return nil, fmt.Errorf("read Harbor: %w", err)
	}

	harbor.readAt = client.Date()
	harbor.readErrors = slices.Sorted(slices.Values(r.readErrors))
	return harbor, nil
}

func needsRegistry(p project) bool {
	return p.selected && p.isProxyCache()
}

func needsGroups(p project) bool {
	return slices.ContainsFunc(p.members, member.isGroup)
}

// readProjects lists all visible projects, and reads the contents of those in selection.
// An empty selection stands for all projects.
func (r *reader) readProjects(ctx context.Context, selection []string) ([]project, error) {
	projects, err := harborclient.List[project](ctx, r.client, "/projects", nil)
	if err != nil {
		return nil, fmt.Errorf("list projects: %w", err)
	}

	for _, name := range selection {
		if !slices.ContainsFunc(projects, func(p project) bool { return p.Name == name }) {
			return nil, fmt.Errorf("project %q does not exist, or this account may not see it", name)
		}
	}

	sortByName(projects)

	var selected []*project
	for i := range projects {
		project := &projects[i]
		project.selected = len(selection) == 0 || slices.Contains(selection, project.Name)
		if project.selected {
			selected = append(selected, project)
		}
	}

	// The only possible error is a cancellation, whose cause readSnapshot reports.
	_ = parallel.Limited(ctx, maxConcurrentProjects, len(selected), func(ctx context.Context, i int) error {
		r.readProjectContents(ctx, selected[i])
		if r.progress != nil {
			r.progress(len(selected))
		}
		return nil
	})

	return projects, nil
}

// readProjectContents fills in the members, accounts, policies and settings of a project.
func (r *reader) readProjectContents(ctx context.Context, project *project) {
	id := strconv.FormatInt(project.ID, 10)
	path := "/projects/" + id
	ofProject := fmt.Sprintf(" of project %q", project.Name)

	robotQuery := url.Values{"q": {"Level=project,ProjectID=" + id}}
	labelQuery := url.Values{"scope": {"p"}, "project_id": {id}}
	quotaQuery := url.Values{"reference": {"project"}, "reference_id": {id}}

	project.members = listSorted[member](ctx, r, "members"+ofProject, path+"/members", nil)
	project.robots = listSorted[robot](ctx, r, "robots"+ofProject, "/robots", robotQuery)
	project.labels = listSorted[label](ctx, r, "labels"+ofProject, "/labels", labelQuery)
	project.webhooks = listSorted[webhook](ctx, r, "webhooks"+ofProject, path+"/webhook/policies", nil)
	project.immutableRules = listSorted[immutableRule](ctx, r,
		"immutable tag rules"+ofProject, path+"/immutabletagrules", nil)

	err := r.client.Get(ctx, path+"/scanner", &project.scanner)
	r.recordError("scanner"+ofProject, err)

	project.quotas, err = harborclient.List[quota](ctx, r.client, "/quotas", quotaQuery)
	r.recordError("quota"+ofProject, err)

	if policyID := project.Metadata["retention_id"]; policyID != "" {
		err = r.readRetention(ctx, policyID, &project.retention)
		r.recordError("retention policy"+ofProject, err)
	}
}

// readRetention reads a retention policy. A deleted policy is not an error, because before Harbor 2.14 a project
// keeps the ID of its deleted policy.
func (r *reader) readRetention(ctx context.Context, id string, policy *retention) error {
	err := r.client.Get(ctx, "/retentions/"+url.PathEscape(id), policy)
	if !harborclient.Is(err, harborclient.Unavailable) {
		return err
	}

	// Harbor answers 500 for a deleted policy. If the second request fails too, report the first error.
	if isDeleted, _ := r.client.RetentionPolicyDeleted(ctx, id); isDeleted {
		return nil
	}

	return err
}

// readSystemObjects reads the settings, accounts, policies and schedules that belong to no project.
func (r *reader) readSystemObjects(ctx context.Context, harbor *snapshot) {
	err := r.client.Get(ctx, "/configurations", &harbor.settings)
	r.recordError("settings and users", err)

	// In every other mode, the users belong to an identity provider.
	if harbor.settings.stringValue("auth_mode") == "db_auth" {
		harbor.users = listSorted[user](ctx, r, "users", "/users", nil)
	}

	err = r.client.Get(ctx, "/system/CVEAllowlist", &harbor.allowlist)
	r.recordError("system CVE allowlist", err)

	harbor.robots = listSorted[robot](ctx, r, "system robots", "/robots", nil)
	harbor.labels = listSorted[label](ctx, r, "global labels", "/labels", url.Values{"scope": {"g"}})
	harbor.replications = listSorted[replication](ctx, r, "replication policies", "/replication/policies", nil)
	harbor.scanners = listSorted[scanner](ctx, r, "scanners", "/scanners", nil)

	harbor.gcSchedule = r.readSchedule(ctx, "gc")
	harbor.purgeSchedule = r.readSchedule(ctx, "purgeaudit")
	harbor.scanAllSchedule = r.readSchedule(ctx, "scanAll")
}

// readSchedule reads the schedule of a system job. The schedule is empty if this Harbor does not have the job.
func (r *reader) readSchedule(ctx context.Context, job string) schedule {
	var result schedule
	err := r.client.Get(ctx, "/system/"+job+"/schedule", &result)

	// An old Harbor has no purge job, and a Harbor without a scanner has no scan job.
	isJobMissing := harborclient.Is(err, harborclient.NotFound) || harborclient.Is(err, harborclient.Blocked)
	if !isJobMissing {
		r.recordError(job+" schedule", err)
	}

	return result
}

// listSorted lists a collection and sorts it by name. It records any error under the given description.
func listSorted[T named](ctx context.Context, r *reader, description, path string, query url.Values) []T {
	objects, err := harborclient.List[T](ctx, r.client, path, query)
	r.recordError(description, err)

	sortByName(objects)
	return objects
}

// recordError notes a failed request, so that the import can continue without the described objects.
// It aborts the import instead if Harbor stops answering or rejects the credentials. A nil error is ignored.
func (r *reader) recordError(description string, err error) {
	if err == nil {
		return
	}

	apiErr, isAPIError := errors.AsType[*harborclient.Error](err)
	harborAnswered := isAPIError && apiErr.Status != 0
	if !harborAnswered || apiErr.Class == harborclient.Unauthorized || r.client.Err() != nil {
		r.abort(fmt.Errorf("%s: %w", description, err))
		return
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	r.readErrors = append(r.readErrors, description+": "+err.Error())
}
