package importer

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"sync"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

const projectsAtOnce = 4

// state is what was read of a Harbor.
type state struct {
	projects           []project
	registries         []registry
	groups             []group
	users              []user
	robots             []robot
	labels             []label
	replications       []replication
	scanners           []scanner
	settings           settings
	allowlist          v1alpha1.CVEAllowlist
	gc, purge, scanAll schedule
	// unread says what Harbor refused to show.
	unread []string
}

// reader reads as much as the account may. It is safe for concurrent use.
type reader struct {
	client *harborclient.Client
	abort  context.CancelCauseFunc

	mu     sync.Mutex
	unread []string
}

func read(ctx context.Context, options Options) (*state, error) {
	client, err := Connect(ctx, options)
	if err != nil {
		return nil, err
	}

	ctx, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	r := &reader{client: client, abort: abort}
	s := &state{}
	all := len(options.Projects) == 0
	if s.projects, err = r.projects(ctx, options.Projects); err != nil {
		return nil, err
	}
	if all || slices.ContainsFunc(s.projects, func(p project) bool { return p.selected && p.RegistryID > 0 }) {
		s.registries = list[registry](ctx, r, "registries", "/registries", nil)
	}
	if all || slices.ContainsFunc(s.projects, func(p project) bool {
		return slices.ContainsFunc(p.members, member.isGroup)
	}) {
		s.groups = list[group](ctx, r, "user groups", "/usergroups", nil)
	}
	if all {
		r.system(ctx, s)
	}
	if err := context.Cause(ctx); err != nil {
		return nil, fmt.Errorf("read Harbor: %w", err)
	}

	s.unread = slices.Sorted(slices.Values(r.unread))
	return s, nil
}

func (r *reader) system(ctx context.Context, s *state) {
	r.note("settings and users", r.client.Get(ctx, "/configurations", &s.settings))
	if s.settings.text("auth_mode") == "db_auth" { // Other users belong to the identity provider.
		s.users = list[user](ctx, r, "users", "/users", nil)
	}

	r.note("system CVE allowlist", r.client.Get(ctx, "/system/CVEAllowlist", &s.allowlist))
	s.robots = list[robot](ctx, r, "system robots", "/robots", nil)
	s.labels = list[label](ctx, r, "global labels", "/labels", url.Values{"scope": {"g"}})
	s.replications = list[replication](ctx, r, "replication policies", "/replication/policies", nil)
	s.scanners = list[scanner](ctx, r, "scanners", "/scanners", nil)
	for job, into := range map[string]*schedule{"gc": &s.gc, "purgeaudit": &s.purge, "scanAll": &s.scanAll} {
		// An old Harbor has no purge job, and one without a scanner no scan job.
		err := r.client.Get(ctx, "/system/"+job+"/schedule", into)
		if !harborclient.Is(err, harborclient.NotFound) && !harborclient.Is(err, harborclient.Blocked) {
			r.note(job+" schedule", err)
		}
	}
}

// projects returns all visible projects, and the content of the selected ones.
func (r *reader) projects(ctx context.Context, only []string) ([]project, error) {
	all, err := harborclient.List[project](ctx, r.client, "/projects", nil)
	if err != nil {
		return nil, fmt.Errorf("list projects: %w", err)
	}

	for _, name := range only {
		if !slices.ContainsFunc(all, func(p project) bool { return p.Name == name }) {
			return nil, fmt.Errorf("project %q does not exist, or this account may not see it", name)
		}
	}

	sortByName(all)
	var running sync.WaitGroup
	slots := make(chan struct{}, projectsAtOnce)
	for i := range all {
		all[i].selected = len(only) == 0 || slices.Contains(only, all[i].Name)
		if all[i].selected {
			slots <- struct{}{}
			running.Go(func() {
				r.content(ctx, &all[i])
				<-slots
			})
		}
	}

	running.Wait()
	return all, nil
}

func (r *reader) content(ctx context.Context, p *project) {
	id := strconv.FormatInt(p.ID, 10)
	at := "/projects/" + id
	of := fmt.Sprintf(" of project %q", p.Name)
	p.members = list[member](ctx, r, "members"+of, at+"/members", nil)
	p.robots = list[robot](ctx, r, "robots"+of, "/robots", url.Values{"q": {"Level=project,ProjectID=" + id}})
	p.labels = list[label](ctx, r, "labels"+of, "/labels", url.Values{"scope": {"p"}, "project_id": {id}})
	p.webhooks = list[webhook](ctx, r, "webhooks"+of, at+"/webhook/policies", nil)
	p.immutableRules = list[immutableRule](ctx, r, "immutable tag rules"+of, at+"/immutabletagrules", nil)
	r.note("scanner"+of, r.client.Get(ctx, at+"/scanner", &p.scanner))
	var err error
	p.quotas, err = harborclient.List[quota](ctx, r.client, "/quotas", url.Values{
		"reference":    {"project"},
		"reference_id": {id},
	})
	r.note("quota"+of, err)
	if policy := p.Metadata["retention_id"]; policy != "" {
		r.note("retention policy"+of, r.readRetention(ctx, policy, &p.retention))
	}
}

// readRetention reads a retention policy, unless it is deleted. Before 2.14, a project keeps the id of such a policy.
func (r *reader) readRetention(ctx context.Context, id string, policy *retention) error {
	err := r.client.Get(ctx, "/retentions/"+url.PathEscape(id), policy)
	if !harborclient.Is(err, harborclient.Unavailable) {
		return err
	}

	// If this request fails too, the first error is the one to report.
	if deleted, _ := r.client.RetentionPolicyDeleted(ctx, id); deleted {
		return nil
	}

	return err
}

func list[T named](ctx context.Context, r *reader, what, path string, query url.Values) []T {
	entries, err := harborclient.List[T](ctx, r.client, path, query)
	r.note(what, err)
	sortByName(entries)
	return entries
}

// note records a request that Harbor refused, and aborts the import when Harbor stops answering or accepting the login.
func (r *reader) note(what string, err error) {
	if err == nil {
		return
	}
	if e, ok := errors.AsType[*harborclient.Error](err); !ok || e.Status == 0 || e.Class == harborclient.Unauthorized {
		r.abort(fmt.Errorf("%s: %w", what, err))
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.unread = append(r.unread, what+": "+err.Error())
}
