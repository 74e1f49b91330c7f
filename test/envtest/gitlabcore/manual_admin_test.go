package gitlabcore_test

import (
	"context"
	cryptorand "crypto/rand"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/controller/gitlabcore"
	"github.com/portcullis-operator/portcullis/internal/controller/gitlabsecrets"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
)

// manualCharts are the published charts in PUBLISHED_CHARTS, or else their stand-ins.
func manualCharts() fs.FS {
	if folder := os.Getenv("PUBLISHED_CHARTS"); folder != "" {
		return os.DirFS(folder)
	}
	return build.Archives(GinkgoTB(), charts.GitLab(), "10.1.2", "10.2.1", "10.2.4", "10.3.0")
}

// manualReleases loads those charts once for all specs.
var manualReleases = sync.OnceValue(func() *engines.Releases {
	return engines.New(GinkgoTB(), w.Server, build.Catalogue(GinkgoTB(), manualCharts()))
})

// administrator is a person with a shell and the manual, who looks after the GitLabCore of examples/gitlab.yaml.
type administrator struct {
	simulatedCluster

	// name is the name of the GitLabCore.
	name string
	// dir is the working directory of the shell.
	dir string
	// releases has the charts of the operator.
	releases *engines.Releases
	// reconciler is nil while another manager runs.
	reconciler *gitlabcore.Reconciler
	secrets    *gitlabsecrets.Reconciler
	events     *events.FakeRecorder
	// admitted is the resource as the webhook saw it last.
	admitted *v2alpha1.GitLabCore
	// webhookWarnings are the webhook's warnings for the last edit.
	webhookWarnings []string
}

// newAdmin returns an administrator whose namespace has the Secrets that the manual asks for, and no GitLabCore yet.
func newAdmin(ctx context.Context) *administrator {
	GinkgoHelper()
	admin := newAdminOfEmptyNamespace(ctx, manualReleases())
	admin.hookRounds = 3
	admin.writeSecret(ctx, "gitlab-postgresql", "password", "first")
	admin.writeSecret(ctx, "gitlab-redis", "password", "first")
	admin.writeTLSSecret(ctx, "gitlab-tls", "gitlab.example.com", "kas.example.com")
	admin.writeSecret(ctx, "gitlab-object-storage", "connection", "provider: AWS")
	admin.writeSecret(ctx, "gitlab-object-storage", "s3cfg", "[default]")
	admin.writeSecret(ctx, "gitlab-smtp", "password", "first")
	return admin
}

// newAdminOfEmptyNamespace returns an administrator whose cluster has the operator and an ingress controller.
func newAdminOfEmptyNamespace(ctx context.Context, releases *engines.Releases) *administrator {
	GinkgoHelper()
	admin := &administrator{
		name:     "gitlab",
		releases: releases,
		dir:      GinkgoT().TempDir(),
		events:   events.NewFakeRecorder(10000),
	}

	admin.simulatedCluster = simulatedCluster{
		namespace: w.Namespace(ctx, GinkgoTB()),
		files:     GinkgoT().TempDir(),
		jobRounds: map[types.UID]int{},
		templates: map[string]string{},
	}

	createIngressClass(ctx, "nginx")
	w.WriteKubeconfig(GinkgoTB(), filepath.Join(admin.dir, "kubeconfig"))

	admin.startOperator()
	return admin
}

// startOperator replaces the reconcilers by new ones with an empty memory.
// They watch only this namespace, because the instances of all specs name the database of the example.
func (a *administrator) startOperator() {
	a.reconciler = &gitlabcore.Reconciler{
		Cached:   client.NewNamespacedClient(w.Live, a.namespace),
		Reviewer: a.releases.Reviewer(w.Live),
		Engine:   a.releases.Engine(w.Live, gitlabcore.Manager, a.events),
		Now:      time.Now,
	}

	a.secrets = &gitlabsecrets.Reconciler{
		Client: w.Live,
		Cached: w.Live,
		Events: a.events,
		Random: cryptorand.Reader,
		Now:    time.Now,
		Keys:   gitlabsecrets.NewKeyGenerator(1, cryptorand.Reader, time.Now),
	}
}

// stopOperator leaves only the simulated cluster running.
func (a *administrator) stopOperator() { a.reconciler = nil }

// skipWebhookForNextEdit lets one edit pass unchecked, as if the webhook were down.
func (a *administrator) skipWebhookForNextEdit() { a.admitted = nil }

// newAdminWithInstance returns an administrator whose instance is Ready. Patches are merged into the example.
func newAdminWithInstance(ctx context.Context, version string, patches ...string) *administrator {
	GinkgoHelper()
	admin := newAdmin(ctx)
	admin.createAndSettle(ctx, version, patches...)
	admin.expectReady(ctx)
	return admin
}

// createAndSettle creates the example GitLabCore with a version and YAML patches, and lets the operator work.
func (a *administrator) createAndSettle(ctx context.Context, version string, patches ...string) {
	GinkgoHelper()
	example := testfile.Text(GinkgoTB(), "../../../examples/gitlab.yaml")
	nameAndVersion := fmt.Sprintf(`
metadata: {name: %s, namespace: %s}
spec: {version: {type: Static, minor: null, version: %s}}
`, a.name, a.namespace, version)
	layers := append([]string{example, nameAndVersion}, patches...)

	core := &v2alpha1.GitLabCore{}
	Expect(json.Unmarshal(mergeYAML(layers...), core)).To(Succeed())
	mustCreate(ctx, core)
	a.reconcileUntilIdle(ctx)
}

// core reads the GitLabCore. The result is empty while there is none.
func (a *administrator) core(ctx context.Context) *v2alpha1.GitLabCore {
	GinkgoHelper()
	core := &v2alpha1.GitLabCore{}
	err := w.Live.Get(ctx, client.ObjectKey{Namespace: a.namespace, Name: a.name}, core)
	Expect(client.IgnoreNotFound(err)).To(Succeed())
	return core
}

// patchAndSettle merges YAML into the GitLabCore, and lets the operator work.
func (a *administrator) patchAndSettle(ctx context.Context, text string) {
	GinkgoHelper()
	mustPatch(ctx, a.core(ctx), text)
	a.reconcileUntilIdle(ctx)
}

// reconcileOnce lets the webhook's check see a changed spec, reconciles once, and plays the cluster. It reports whether
// anything moved.
func (a *administrator) reconcileOnce(ctx context.Context) bool {
	GinkgoHelper()
	before := a.core(ctx)
	if a.reconciler != nil {
		a.admit(ctx, before)
		req := ctrl.Request{Namespace: a.namespace, Name: a.name}
		_, _ = a.reconciler.Reconcile(ctx, req) // The conditions tell of a failure.
		_, _ = a.secrets.Reconcile(ctx, req)
	}
	return a.play(ctx) || a.core(ctx).ResourceVersion != before.ResourceVersion
}

// admit shows an edit of the spec to the webhook's check, expects no error, and keeps the warnings.
func (a *administrator) admit(ctx context.Context, next *v2alpha1.GitLabCore) {
	GinkgoHelper()
	stored := a.admitted
	a.admitted = next
	isEdit := stored != nil && stored.UID == next.UID && stored.Generation != next.Generation
	if !isEdit || next.DeletionTimestamp != nil {
		return
	}

	stored.Status = next.Status
	a.webhookWarnings = nil
	for _, finding := range (&instance{reconciler: a.reconciler}).webhookFindings(ctx, next, stored) {
		Expect(finding.Severity).NotTo(Equal("error"), "the webhook refuses the edit: %s", finding.Message)
		a.webhookWarnings = append(a.webhookWarnings, finding.Code+": "+finding.Message)
	}
}

// reconcileUntilIdle runs rounds until nothing moves any more.
func (a *administrator) reconcileUntilIdle(ctx context.Context) {
	GinkgoHelper()
	const maxRounds = 80
	for n := 0; ; n++ {
		if moved := a.reconcileOnce(ctx); !moved {
			return
		}
		Expect(n).To(BeNumerically("<", maxRounds), "the operator does not come to rest: %+v", a.core(ctx).Status)
	}
}

// closedWindow is a patch for a maintenance window that opens in about twelve hours.
func closedWindow() string {
	opens := time.Now().UTC().Add(12 * time.Hour)
	return fmt.Sprintf(`spec: {upgrade: {window: {schedule: "0 %d * * *", duration: 1h}}}`, opens.Hour())
}
