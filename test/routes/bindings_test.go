package routes_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/test/charts"
)

func TestAnUpgradeAloneMovesNoData(t *testing.T) {
	const noBundledServers = "postgresql: {install: false}, redis: {install: false}, global: {minio: {enabled: false}}"
	spec := []string{backupStorage, nginxIngress, registryWithStorage, chartValues(noBundledServers)}

	onStandInAndPublishedCharts(t, func(t *testing.T, reviewer *admit.Reviewer) {
		t.Helper()
		var oldest binding.Set
		for i, version := range charts.Published() {
			review := reviewCreate(t, reviewer, gitLabCore(t, version, spec...))
			bindings := review.Plan.Bindings()
			if i == 0 {
				oldest = bindings
			}

			if len(bindings.Places) < 6 {
				t.Errorf("chart %s: places with data = %v, want at least 6", version, bindings.Places)
			}
			if changes := binding.Compare(oldest, bindings); len(changes) > 0 {
				t.Errorf("chart %s: moves since the oldest chart = %v, want none", version, changes)
			}
		}
	})
}

// The chart gives storage number i to pod number i, so an edit is safe exactly if the old list starts the new one.
func TestAListOfStoragesPassesOnlyIfEveryOneKeepsItsPod(t *testing.T) {
	reviewer := newReviewer(t, standInCharts(t))
	for seed := range uint64(12) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 47))
			before := drawStorageNames(random)
			after := drawStorageNames(random)
			stored := runningCore(t, "10.4.1", gitalyStorages(before))
			updated := gitLabCore(t, "10.4.1", gitalyStorages(after))

			faults := dataFindings(reviewUpdate(t, reviewer, stored, updated))

			onlyAppends := len(after) >= len(before) && slices.Equal(after[:len(before)], before)
			if got, want := finding.Refused(faults), !onlyAppends; got != want {
				t.Errorf("from %v to %v: refused = %t, want %t; findings: %v", before, after, got, want, faults)
			}
		})
	}
}

// The spec has no fields for these settings, so refusals point the user to the chart values.
func TestChartValuesSetADatabasePortAndARedisWithoutAPassword(t *testing.T) {
	advised := chartValues("global: {psql: {port: 6432}, redis: {host: cache, auth: {enabled: false}}}")
	instance := gitLabCore(t, "10.3.0", backupStorage, nginxIngress, sshLoadBalancer, advised)
	unstructured.RemoveNestedField(instance.Object, "spec", "redis")

	review := reviewCreate(t, newReviewer(t, publishedCharts(t)), instance)

	expectNoFindings(t, review.Verdict.Faults)
	places := review.Plan.Bindings().Places
	queues := places[binding.ID{Kind: binding.Redis, Name: "queues"}]
	if got, want := queues.String(), "cache:6379/0"; got != want {
		t.Errorf("Redis for the queues = %q, want %q", got, want)
	}
	database := places[binding.ID{Kind: binding.Database, Name: "main", Component: "webservice"}]
	if got, want := database.Port, "6432"; got != want {
		t.Errorf("port of the main database = %q, want %q", got, want)
	}
}

// drawStorageNames returns one to three names, often in their original order.
func drawStorageNames(random *rand.Rand) []string {
	all := []string{"default", "b", "c"}
	random.Shuffle(random.IntN(4), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all[:1+random.IntN(3)]
}

// gitalyStorages returns a part of a spec that lists Gitaly's storages.
func gitalyStorages(names []string) string {
	return chartValues("global: {gitaly: {internal: {names: [" + strings.Join(names, ", ") + "]}}}")
}
