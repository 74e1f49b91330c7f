//go:build bridge

package operator

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	logf "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/pull"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
)

const (
	// fetchInterval is how often a replica looks for the versions that instances run or go to.
	fetchInterval = 30 * time.Second
	// maxWoken is how many resources can be waiting to be woken. One more is found by its interval.
	maxWoken = 1024
)

// openCharts opens the charts on disk, and the repository behind them where one is set.
func (b *bridge) openCharts() error {
	settings := b.options.ChartPull
	b.chartsChanged, b.woken = make(chan struct{}, 1), make(chan event.GenericEvent, maxWoken)
	options := pull.Options{
		Folder: b.options.Charts, CacheFolder: settings.CacheFolder, CacheTTL: settings.CacheTTL, Now: b.options.Now,
		DefaultKeyring: pull.Keyring(settings.DefaultKeyring), KeyAdvice: keyAdvice(settings.Keyring, b.options.Namespace),
		Changed: func() {
			select {
			case b.chartsChanged <- struct{}{}:
			default:
			}
		},
	}
	if !settings.Unverified {
		options.Keyring = new(pull.Keyring(settings.Keyring))
	}
	if settings.Repository != "" {
		transport := &http.Transport{Proxy: b.options.Proxy, ForceAttemptHTTP2: true, IdleConnTimeout: time.Minute}

		var err error
		options.Repository, err = pull.NewRepository(settings.Repository, settings.AllowHTTP, pull.Retrying(transport))
		if err != nil {
			return fmt.Errorf("open the chart repository: %w", err)
		}
	}
	b.shelf, b.problems = pull.NewShelf(options)
	return nil
}

// keyAdvice is the command that makes the operator trust GitLab's key. Every installation mounts the ConfigMap as its keyring.
func keyAdvice(keyring, namespace string) string {
	export := fmt.Sprintf("gpg --keyserver hkps://keys.openpgp.org --recv-keys %[1]s && gpg --export %[1]s", pull.GitLabFingerprint)
	if keyring == "" {
		return "to trust GitLab's key, set DYNAMIC_CHART_KEYRING to a FILE, and run: " + export + " > FILE"
	}
	return fmt.Sprintf("to put GitLab's key into the ConfigMap that the chart value chartKeys names, run: %s | "+
		"kubectl -n %s create configmap portcullis-chart-keys --from-file=keyring=/dev/stdin --dry-run=client -o yaml | kubectl apply -f -", export, namespace)
}

// warmCharts compiles the schemas of all charts, so that no request pays for it, and drops those of charts that went.
func (b *bridge) warmCharts(ctx context.Context) {
	kept := map[string]bool{}
	for _, c := range b.shelf.OnDisk() {
		kept[c.Digest] = true
		if err := b.schemas.Warm(c); err != nil {
			logf.FromContext(ctx).Error(err, "the schemas of a chart could not be compiled ahead", "chart", c.Ref)
		}
	}
	b.schemas.Keep(kept)
}

// followCharts reacts to changes of the charts until ctx ends.
func (b *bridge) followCharts(ctx context.Context) {
	ticker := time.NewTicker(fetchInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-b.chartsChanged:
			b.warmCharts(ctx)
			b.fetchAhead(ctx, true)
		case <-ticker.C:
			if b.options.ChartPull.Repository != "" {
				b.fetchAhead(ctx, false)
			}
		}
	}
}

// fetchAhead asks for the charts that instances run and go to. The replica that leads does so with each pass; the others
// need them too, to answer reviews and to take over. The charts that they can go to next follow, so that the review of an
// upgrade need not wait. With wake it also has each instance reconciled.
func (b *bridge) fetchAhead(ctx context.Context, wake bool) {
	var instances v2alpha1.GitLabCoreList
	if err := b.resources.List(ctx, &instances); err != nil {
		logf.FromContext(ctx).Error(err, "the GitLabCores could not be listed to fetch their charts")
		return
	}
	var running []string
	for i := range instances.Items {
		status := &instances.Items[i].Status
		running = append(running, status.Version, status.RanVersion())
	}
	running = chart.SortVersions(running)
	b.shelf.SetRunning(running)
	for i := range instances.Items {
		instance := &instances.Items[i]
		for _, wanted := range []string{instance.Status.Version, instance.Status.RanVersion(), instance.Status.TargetVersion} {
			if wanted != "" {
				// The answer does not matter: to ask is what has a chart pulled.
				_, _ = b.shelf.ForReconciles().Open(chart.Ref{Name: pull.PulledChart, Version: wanted})
			}
		}
		if !wake {
			continue
		}
		select {
		case b.woken <- event.GenericEvent{Object: instance}:
		default:
		}
	}
	released, _ := b.shelf.ForReviews().Versions(pull.PulledChart) // Without the index there is nothing to pull.
	b.shelf.Prefetch(version.Next(running, released))
}

// setup adds a controller to a manager.
type setup func(manager.Manager, int) (controller.Controller, error)

// wokenByCharts has the resources of a controller reconciled when other charts are there.
func (b *bridge) wokenByCharts(add setup) setup {
	return func(mgr manager.Manager, concurrency int) (controller.Controller, error) {
		c, err := add(mgr, concurrency)
		if err != nil {
			return nil, err
		}
		if err := c.Watch(source.Channel(b.woken, &handler.EnqueueRequestForObject{})); err != nil {
			return nil, fmt.Errorf("watch the charts: %w", err)
		}
		return c, nil
	}
}

// reviewCharts are the charts of the webhooks. They check the keyring to know that a pull would fail.
type reviewCharts struct {
	pull.Charts
	shelf *pull.Shelf
}

// Open returns a chart that is on disk.
func (c reviewCharts) Open(ref chart.Ref) (*chart.Chart, error) {
	opened, err := c.Charts.Open(ref)
	if missing, ok := errors.AsType[*chart.NotFoundError](err); err == nil || ok && !missing.MayExist {
		return opened, err
	}
	if cause := c.shelf.CheckKeyring(); cause != nil {
		return nil, &plan.UnpullableError{Missing: err, Cause: cause}
	}
	return nil, err
}
