package judge

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"helm.sh/helm/v3/pkg/chart/loader"
	"helm.sh/helm/v3/pkg/chartutil"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/test/argocd"
	"github.com/portcullis-operator/portcullis/test/flux"
)

// trial is one scenario on a bench.
type trial struct {
	*Bench
	isolation
	order  Order
	remote *flux.Remote
	// old and new are the revisions of the current commit, and servers puts the URLs of the test into one.
	old, new flux.Files
	servers  *strings.Replacer
	// proxies stand for the other clusters of the scenario.
	proxies []*httptest.Server
	// namesHelm is false if the scenario has no kind of the helm controller, which saves most requests.
	namesHelm bool
	// pushed is the revision that was pushed last, and commit its hash.
	pushed flux.Files
	commit string
	// awaited are the things for which the controller was still waiting when the patience ran out.
	awaited []string
	// refused are the errors of what a person did.
	refused []string
	// noManualSync says that the person does not press Sync for the current commit.
	noManualSync bool
	// restore undoes the isolation in a text.
	restore *strings.Replacer
}

var sourceURL = regexp.MustCompile(`(?m)\b(?:url|repoURL): ["']?(\w+://[^/\s"']+)`)

// ErrOtherSources says that a scenario cannot run, because it names a source that the suite does not serve.
var ErrOtherSources = errors.New("only the scenario's own repository and " + chartsURL + " are served")

// serve starts what the scenario's URLs stand for, and isolates its revisions.
func (t *trial) serve(ctx context.Context, s Scenario) (err error) {
	if t.remote, err = t.server.NewRemote(ctx, t.tag); err != nil {
		return err
	}

	charts, err := t.publish(t.files(s.Published, strings.NewReplacer()))
	if err != nil {
		return fmt.Errorf("publish the charts: %w", err)
	}

	var toServed, toWritten []string
	redirect := func(written, served string) {
		toServed = append(toServed, t.tagged(written), served)
		toWritten = append(toWritten, served, written)
	}

	redirect(s.origin(), t.remote.URL)
	redirect(chartsURL, charts)
	for _, address := range s.remoteClusters() {
		server, err := argocd.Proxy(t.config)
		if err != nil {
			return fmt.Errorf("serve %s: %w", address, err)
		}
		t.proxies = append(t.proxies, server)
		redirect(address, server.URL)
	}

	// The branch keeps its name if a namespace has that name too.
	toServed = append(toServed, "branch: main"+t.tag, "branch: main", "evision: main"+t.tag, "evision: main")
	t.servers = strings.NewReplacer(toServed...)
	t.old = t.files(s.Old, t.servers)
	t.new = t.files(s.New, t.servers)
	t.namesHelm = strings.Contains(fmt.Sprint(s.Old, s.New, s.Published), "kind: Helm")
	t.restore = strings.NewReplacer(append(toWritten, t.tag, "")...)
	for _, match := range sourceURL.FindAllStringSubmatch(fmt.Sprint(t.old, t.new), -1) {
		if !strings.HasPrefix(match[1], "http://127.0.0.1:") {
			return fmt.Errorf("%s: %w", match[1], ErrOtherSources)
		}
	}

	for _, name := range t.assumed {
		if err := t.cluster.Create(ctx, reference("v1", "Namespace", "", name)); err != nil {
			return fmt.Errorf("create namespace %s: %w", name, err)
		}
	}
	return nil
}

func (t *trial) close() {
	for _, server := range t.proxies {
		_ = server.Config.Close()
	}
}

// publish packages a chart from each folder, and returns the URL of their repository.
func (t *trial) publish(published flux.Files) (string, error) {
	folder := filepath.Join(t.folder, t.tag+"-charts")
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return "", err
	}

	charts := map[string][]*loader.BufferedFile{}
	for name, text := range published {
		chart, file, _ := strings.Cut(name, "/")
		charts[chart] = append(charts[chart], &loader.BufferedFile{Name: file, Data: []byte(text)})
	}

	for _, files := range charts {
		chart, err := loader.LoadFiles(files)
		if err != nil {
			return "", err
		}
		if _, err := chartutil.Save(chart, folder); err != nil {
			return "", err
		}
	}
	return t.server.ServeCharts(t.tag, folder)
}

// run installs the old revision, and follows a plan.
func (t *trial) run(ctx context.Context, p Plan) (*Outcome, error) {
	var o Outcome
	err := t.controller.install(ctx, t)
	if err == nil {
		err = t.settle(ctx, t.unboundClaim)
	}
	if err == nil {
		o.Old, err = t.state(ctx)
	}
	if err != nil || len(o.Old.Failures) > 0 {
		return &o, err
	}

	before, err := t.snapshot(ctx)
	if err != nil {
		return nil, err
	}
	if o.New, err = t.follow(ctx, p); err != nil {
		return nil, err
	}

	after, err := t.snapshot(ctx)
	o.compare(before, after)
	return &o, err
}

// follow makes the commits of a plan and runs its commands. Those after the merge wait for a failure, as the advice
// says.
func (t *trial) follow(ctx context.Context, p Plan) (State, error) {
	if err := t.byHand(ctx, p.AtStart); err != nil {
		return State{}, err
	}
	if p.First != nil {
		t.noManualSync = len(p.AtStart) > 0
		if err := t.commitRevision(ctx, p.First); err != nil {
			return State{}, err
		}
		t.noManualSync = false
	}
	if err := t.byHand(ctx, p.Before); err != nil {
		return State{}, err
	}
	if err := t.commitRevision(ctx, p.Final); err != nil {
		return State{}, err
	}
	if err := t.byHand(ctx, p.Finally); err != nil {
		return State{}, err
	}
	if p.SyncAtEnd {
		if err := t.syncApplications(ctx); err != nil {
			return State{}, err
		}
	}

	state, err := t.state(ctx)
	if err != nil || len(p.Advice) == 0 {
		return state, err
	}
	if len(state.Failures) > 0 && len(p.After) > 0 {
		if err := t.byHand(ctx, p.After); err != nil {
			return State{}, err
		}
		if state, err = t.state(ctx); err != nil {
			return state, err
		}
	}
	if len(state.Failures) > 0 {
		return state, nil
	}
	if err := t.settle(ctx, t.unreadyWorkload); err != nil {
		return state, err
	}
	return t.state(ctx)
}

// commitRevision pushes a revision, and waits until the controller has settled.
func (t *trial) commitRevision(ctx context.Context, revision flux.Files) error {
	t.old = t.pushed
	t.new = t.files(revision, t.servers)
	return t.controller.change(ctx, t)
}

// state returns the controller's state, with refused commands and timed-out waits as further failures.
func (t *trial) state(ctx context.Context) (State, error) {
	state, err := t.controller.inspect(ctx, t)
	state.Failures = append(state.Failures, t.refused...)
	for _, awaited := range t.awaited {
		state.Failures = append(state.Failures, stuck+awaited)
	}
	return state, err
}

// cleanUp deletes what would slow later scenarios down: pods fill the nodes, and every CRD adds to each discovery.
func (t *trial) cleanUp(ctx context.Context) error {
	workloads, err := t.workloads(ctx, t.cache)
	for _, o := range slices.Concat(workloads, t.global) {
		if o.kind() != "Namespace" {
			err = errors.Join(err, client.IgnoreNotFound(t.cluster.Delete(ctx, o.reference())))
		}
	}
	return err
}

func (t *trial) push(ctx context.Context, files flux.Files) (err error) {
	t.pushed = files
	t.commit, err = t.remote.Push(ctx, files)
	return err
}

// patience is how long a controller may wait for one thing before the scenario is undecided.
const patience = 3 * time.Minute

// settle waits until pending names nothing. It polls the watches, which costs no request, and confirms with the API
// server.
func (t *trial) settle(ctx context.Context, pending func(context.Context, client.Reader) (string, error)) error {
	last := ""
	since := time.Now()
	for {
		// Pausing first lets the watches see the caller's last write.
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for %s: %w", last, ctx.Err())
		case <-time.After(400 * time.Millisecond):
		}
		waiting, err := pending(ctx, t.cache)
		if err == nil && waiting == "" {
			waiting, err = pending(ctx, t.cluster)
		}
		if waiting != last {
			last = waiting
			since = time.Now()
		}
		if err != nil || waiting == "" || slices.Contains(t.awaited, waiting) {
			return err
		}
		if time.Since(since) > patience {
			t.awaited = append(t.awaited, waiting)
			return nil
		}
	}
}
