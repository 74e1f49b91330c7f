package routes_test

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
)

// removalCase is a change of an instance that runs chart 9 with its bundled servers, which chart 10 removes.
// The instance uses external servers, unless the case says otherwise.
type removalCase struct {
	name         string
	oldChart     string // The default is 9.11.4.
	newChart     string
	oldSpec      string
	oldSpecLacks string // A field without which the old instance uses the bundled server.
	newSpec      string
	wantErrorAt  string // The field of the ServerRemoved error, or empty for none.
}

func TestUpdateIsRefusedIfItRemovesTheBundledDatabaseInUse(t *testing.T) {
	const (
		bundledDatabase     = "postgresql: {host: gitlab-postgresql}"
		bundledDatabaseFQDN = "postgresql: {host: gitlab-postgresql.prod.svc.cluster.local}"
	)

	tests := []removalCase{
		{
			name:        "refuses an upgrade that deletes the database",
			newChart:    "10.0.2",
			oldSpec:     bundledDatabaseFQDN,
			newSpec:     bundledDatabaseFQDN,
			wantErrorAt: "spec.postgresql.host",
		},
		{
			name:        "refuses a value that deletes the database",
			newChart:    "9.11.4",
			oldSpec:     bundledDatabase,
			newSpec:     bundledDatabase + "\n" + chartValues("postgresql: {install: false}"),
			wantErrorAt: "spec.postgresql.host",
		},
		{
			name:        "refuses a move to an external database along with the upgrade",
			newChart:    "10.0.2",
			oldSpec:     bundledDatabase,
			wantErrorAt: "spec.version.version",
		},
		{
			name:     "accepts a move to an external database before the upgrade",
			newChart: "9.11.4",
			oldSpec:  bundledDatabase,
			newSpec:  chartValues("postgresql: {install: false}"),
		},
		{
			name:     "accepts an upgrade if no bundled server is in use",
			newChart: "10.0.2",
		},
		{
			name:     "accepts a host of the same name in another namespace",
			newChart: "10.0.2",
			oldSpec:  "postgresql: {host: gitlab-postgresql.db.svc}",
			newSpec:  "postgresql: {host: gitlab-postgresql.db.svc}",
		},
	}
	onStandInAndPublishedCharts(t, func(t *testing.T, reviewer *admit.Reviewer) {
		t.Helper()
		checkRemovals(t, reviewer, tests)
	})
}

func TestUpdateIsRefusedIfItRemovesAServerOfThePublishedChartInUse(t *testing.T) {
	const (
		redisService             = "redis: {host: gitlab-redis-master.prod.svc}"
		redisPod                 = "redis: {host: gitlab-redis-master-0.gitlab-redis-headless.prod.svc}"
		redisPodWithoutNamespace = "redis: {host: gitlab-redis-master-0.gitlab-redis-headless}"
	)

	checkRemovals(t, newReviewer(t, publishedCharts(t)), []removalCase{
		{
			name:        "refuses to delete a Redis that is named by its Service",
			newChart:    "10.3.0",
			oldSpec:     redisService,
			newSpec:     redisService,
			wantErrorAt: "spec.redis.host",
		},
		{
			name:        "refuses to delete a Redis that is named by its pod",
			newChart:    "10.0.2",
			oldSpec:     redisPod,
			newSpec:     redisPod,
			wantErrorAt: "spec.redis.host",
		},
		{
			name:        "refuses to delete a Redis that is named without a namespace",
			newChart:    "10.0.2",
			oldSpec:     redisPodWithoutNamespace,
			newSpec:     redisPodWithoutNamespace,
			wantErrorAt: "spec.redis.host",
		},
		{
			name:         "refuses a move to an external Redis along with the upgrade",
			newChart:     "10.0.2",
			oldSpecLacks: "redis",
			wantErrorAt:  "spec.version.version",
		},
		{
			name:        "refuses a move off a Redis that is named by its pod along with the upgrade",
			newChart:    "10.0.2",
			oldSpec:     redisPod,
			wantErrorAt: "spec.version.version",
		},
		{
			name:        "refuses a move off a database that is named by its pod along with the upgrade",
			newChart:    "10.0.2",
			oldSpec:     "postgresql: {host: gitlab-postgresql-0.gitlab-postgresql-hl}",
			wantErrorAt: "spec.version.version",
		},
		{
			name:         "refuses to move and turn the database off along with a minor upgrade",
			oldChart:     "9.10.0",
			newChart:     "9.11.4",
			oldSpecLacks: "postgresql",
			newSpec:      chartValues("postgresql: {install: false}"),
			wantErrorAt:  "spec.version.version",
		},
		{
			name:         "accepts a move along with a minor upgrade that keeps the database",
			oldChart:     "9.10.0",
			newChart:     "9.11.4",
			oldSpecLacks: "postgresql",
		},
		{
			name:        "refuses to delete the MinIO that has the images if the registry gets no other storage",
			oldChart:    "9.10.0",
			newChart:    "9.11.4",
			oldSpec:     chartValues("registry: {enabled: true}"),
			newSpec:     chartValues("registry: {enabled: true}, global: {minio: {enabled: false}}"),
			wantErrorAt: "spec.version.version",
		},
		{
			name:         "refuses to delete the MinIO that has the uploads",
			newChart:     "10.0.2",
			oldSpecLacks: "objectStorage",
			wantErrorAt:  "spec.version.version",
		},
		{
			name:         "refuses to delete the database that is used by default",
			newChart:     "10.0.2",
			oldSpecLacks: "postgresql",
			wantErrorAt:  "spec.version.version",
		},
		{
			name:     "refuses a move to an external Gitaly along with the upgrade",
			oldChart: "10.2.1",
			newChart: "10.2.4",
			newSpec: chartValues(
				"global: {gitaly: {enabled: false, external: [{name: default, hostname: gitaly.example.com}]}}"),
			wantErrorAt: "spec.version.version",
		},
		{
			name:     "accepts turning the registry off",
			newChart: "9.11.4",
			oldSpec:  registryWithStorage,
		},
	})
}

// checkRemovals reviews each change in a subtest. A refused change must pass once its error's advice is followed.
func checkRemovals(t *testing.T, reviewer *admit.Reviewer, tests []removalCase) {
	t.Helper()

	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			oldChart := cmp.Or(tt.oldChart, "9.11.4")
			stored := gitLabCore(t, oldChart, backupStorage, nginxIngress, tt.oldSpec)
			unstructured.RemoveNestedField(stored.Object, "spec", tt.oldSpecLacks)
			installed := reviewCreate(t, reviewer, stored)
			requireRender(t, installed)

			updated := gitLabCore(t, tt.newChart, backupStorage, nginxIngress, tt.newSpec)
			request := changeOf(installed, updated)

			faults := removedServers(t, reviewer, request)

			if tt.wantErrorAt == "" {
				expectNoFindings(t, faults)
				return
			}
			want := []string{"error ServerRemoved " + tt.wantErrorAt}
			if !slices.Equal(summarize(faults), want) {
				t.Fatalf("findings = %v, want %q", faults, want)
			}

			service := regexp.MustCompile(`Service ([\w-]+)`).FindStringSubmatch(faults[0].Message)[1]
			entry := "server." + service
			updated.SetAnnotations(map[string]string{binding.AnnotationAccept: entry})
			annotated := removedServers(t, reviewer, request)

			advice := faults[0].RemedyText()
			if movesWithUpgrade := tt.wantErrorAt == "spec.version.version"; !movesWithUpgrade {
				if !strings.Contains(advice, entry) {
					t.Errorf("advice = %q, want it to contain %q", advice, entry)
				}
				expectNoFindings(t, annotated)
				return
			}

			if !slices.Equal(summarize(annotated), want) {
				t.Errorf("findings with the annotation = %v, want %q", annotated, want)
			}
			if strings.Contains(advice, entry) {
				t.Errorf("advice = %q, want it not to offer %q", advice, entry)
			}
			if pin := "set spec.version to " + oldChart; !strings.Contains(advice, pin) {
				t.Errorf("advice = %q, want it to contain %q", advice, pin)
			}

			pinned := gitLabCore(t, oldChart, backupStorage, nginxIngress, tt.newSpec)
			moved := reviewRequest(t, reviewer, changeOf(installed, pinned))
			expectNoFindings(t, withCode(moved.Verdict.Faults, finding.ServerRemoved))

			updated.SetAnnotations(nil)
			expectNoFindings(t, removedServers(t, reviewer, changeOf(moved, updated)))
		})
	}
}

// changeOf returns the request to replace a running release. It writes the running version into the new status.
func changeOf(running admit.Review, updated *unstructured.Unstructured) admit.Request {
	updated.Object["status"] = map[string]any{"version": running.Plan.Target}
	return admit.Request{New: updated, Baseline: admit.Planned(func() *plan.Plan { return &running.Plan })}
}

// removedServers returns the ServerRemoved findings of a request, which must render.
func removedServers(t *testing.T, reviewer *admit.Reviewer, request admit.Request) []finding.Fault {
	t.Helper()

	review := reviewRequest(t, reviewer, request)
	requireRender(t, review)
	return withCode(review.Verdict.Faults, finding.ServerRemoved)
}
