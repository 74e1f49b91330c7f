package routes_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

const storage = `chart: {values: {registry: {enabled: true, storage: {secret: images, key: config}}}}`

func chartValues(text string) string { return "chart: {values: {" + text + "}}" }

func detached(found admit.Review) []finding.Fault {
	return slices.DeleteFunc(slices.Clone(found.Verdict.Faults), func(f finding.Fault) bool {
		return f.Code != finding.DataDetached && f.Code != finding.NotCompared
	})
}

var acceptance = regexp.MustCompile(binding.AnnotationAccept + `: ([\w.-]+)`)

// edit is a change of the values of a running instance, with the finding that it must get.
type edit struct {
	version, before, after string
	// want is the severity and the value, or empty.
	want string
}

func checkEdits(t *testing.T, r *admit.Reviewer, edits map[string]edit) {
	t.Helper()
	for name, e := range edits {
		parts := []string{backups, ingress, storage}
		if e.version == "" {
			e.version = "10.3.0"
		} else {
			parts = parts[:2]
		}
		old, next := running(t, e.version, append(parts, chartValues(e.before))...), core(t, e.version, append(parts, chartValues(e.after))...)
		found := review(t, r, old, next)
		got := strings.ReplaceAll(strings.Join(verdict(detached(found)), "; "), "DataDetached spec.chart.values.", "")
		if got != e.want || found.Plan.Rendered == nil {
			t.Errorf("%s: got %q, want %q\n%v", name, got, e.want, found.Verdict.Faults)
		}
		if !strings.HasPrefix(got, "error") {
			continue
		}
		var accepted []string
		for _, match := range acceptance.FindAllStringSubmatch(fmt.Sprint(detached(found)), -1) {
			accepted = append(accepted, match[1])
		}
		next.SetAnnotations(map[string]string{binding.AnnotationAccept: strings.Join(accepted, ",")})
		if again := review(t, r, old, next); finding.Refused(detached(again)) {
			t.Errorf("%s: the advice does not work: %v", name, again.Verdict.Faults)
		}
	}
}

// Law G2: no accepted edit separates GitLab from its data, unless the user said so.
func TestAnEditThatDetachesDataIsReportedAtItsValue(t *testing.T) {
	names := func(list string) string { return "global: {gitaly: {internal: {names: " + list + "}}}" }
	external := func(host string) string { return "global: {gitaly: {external: [{name: big, hostname: " + host + "}]}}" }
	onBoth(t, func(t *testing.T, r *admit.Reviewer) {
		t.Helper()
		checkEdits(t, r, map[string]edit{
			"other Rails keys":       {after: "global: {railsSecrets: {secret: keys}}", want: "error global.railsSecrets.secret"},
			"their name is removed":  {before: "global: {railsSecrets: {secret: keys}}", want: "error global.railsSecrets.secret"},
			"their default is named": {after: "global: {railsSecrets: {secret: gitlab-rails-secret}}"},
			"a storage goes first":   {after: names("[second, default]"), want: "error global.gitaly.internal.names"},
			"a storage is appended":  {after: names("[default, second]")},
			"a storage is dropped":   {before: names("[default, second]"), want: "error global.gitaly.internal.names"},
			"an external one moves":  {before: external("a.example.com"), after: external("b.example.com"), want: "error global.gitaly.external"},
			"Gitaly has no volume":   {after: "gitlab: {gitaly: {persistence: {enabled: false}}}", want: "error gitlab.gitaly.persistence.enabled"},
			"another database":       {after: "global: {psql: {database: other}}", want: "warning global.psql.database"},
			"another name of a host": {after: "global: {psql: {host: postgresql.prod.svc.cluster.local}}"},
			"another bucket":         {after: "global: {appConfig: {lfs: {bucket: other}}}", want: "warning global.appConfig.lfs.bucket"},
			"another store":          {after: "global: {appConfig: {object_store: {connection: {secret: other}}}}", want: "warning global.appConfig.object_store.connection.secret"},
			"other host keys":        {after: "global: {shell: {hostKeys: {secret: other}}}", want: "warning global.shell.hostKeys.secret"},
			"another image store":    {after: "registry: {storage: {secret: other}}", want: "warning registry.storage.secret"},
			"no registry":            {after: "registry: {enabled: false}"},
			"images without MinIO": {
				version: "9.11.4", before: "registry: {enabled: true}", after: "registry: {enabled: true}, global: {minio: {enabled: false}}",
				want: "error global.minio.enabled",
			},
		})
	})
}

func TestEditsOfWhatOnlyThePublishedChartHas(t *testing.T) {
	praefect := func(storages string) string {
		return "global: {praefect: {enabled: true, psql: {host: pg}, virtualStorages: " + storages + "}}"
	}
	const three = "[{name: default, gitalyReplicas: 3, maxUnavailable: 1}]"
	metadata := func(more string) string { return "registry: {database: {configure: true, " + more + "}}" }
	checkEdits(t, reviewerOf(t, published(t)), map[string]edit{
		"a cluster domain":  {after: "global: {clusterDomain: cluster.example}"},
		"Gitaly is renamed": {after: "gitlab: {gitaly: {nameOverride: git}}", want: "error gitlab.gitaly.nameOverride"},
		"Pages without a store": {
			before: "global: {pages: {enabled: true}}", after: "global: {pages: {enabled: true, objectStore: {enabled: false}}}",
			want: "error global.pages.objectStore.enabled",
		},
		"another backup store": {
			after: "gitlab: {toolbox: {backups: {objectStorage: {config: {secret: other}}}}}",
			want:  "warning gitlab.toolbox.backups.objectStorage.config.secret",
		},
		"another environment": {after: "shared-secrets: {env: staging}", want: "error shared-secrets.env"},
		"Gitaly gets TLS":     {after: "global: {gitaly: {tls: {enabled: true, secretName: tls}}}"},
		"another folder":      {after: "gitlab: {gitaly: {persistence: {subPath: data}}}", want: "error gitlab.gitaly.persistence.subPath"},
		"Praefect takes over": {after: praefect(three), want: "error global.praefect.virtualStorages"},
		"a node less": {
			before: praefect(three), after: praefect(strings.Replace(three, "3", "2", 1)), want: "warning global.praefect.virtualStorages",
		},
		"Praefect's database": {before: praefect(three), after: strings.Replace(praefect(three), "pg", "other", 1), want: "warning global.praefect.psql.host"},
		"Sidekiq's database":  {after: "gitlab: {sidekiq: {psql: {host: other}}}", want: "warning gitlab.sidekiq.psql.host"},
		"another Redis":       {after: "global: {redis: {host: other}}", want: "warning global.redis.host"},
		"no metadata database": {
			before: metadata("enabled: true, host: pg"), after: metadata("enabled: false, host: pg"), want: "error registry.database.enabled",
		},
		"another metadata database": {
			before: metadata("enabled: true, host: pg"), after: metadata("enabled: true, host: other"), want: "warning registry.database.host",
		},
	})
}

func TestAnUpgradeAloneMovesNoData(t *testing.T) {
	onBoth(t, func(t *testing.T, r *admit.Reviewer) {
		t.Helper()
		external := chartValues("postgresql: {install: false}, redis: {install: false}, global: {minio: {enabled: false}}")
		var first binding.Set
		for i, version := range charts.Published() {
			next := review(t, r, nil, core(t, version, backups, ingress, storage, external)).Plan
			if i == 0 {
				first = next.Bindings()
			}
			if changes := binding.Compare(first, next.Bindings()); len(changes) > 0 || len(next.Bindings().Places) < 6 {
				t.Errorf("chart %s: %v of %v", version, changes, next.Bindings())
			}
		}
	})
}

// The chart gives storage number i to pod number i, so an edit is safe exactly if the old list starts the new one.
func TestAListOfStoragesPassesOnlyIfEveryOneKeepsItsPod(t *testing.T) {
	r := reviewerOf(t, standIns(t))
	for seed := range uint64(12) {
		random := rand.New(rand.NewPCG(seed, 47))
		pick := func() []string {
			all := []string{"default", "b", "c"}
			random.Shuffle(random.IntN(4), func(i, j int) { all[i], all[j] = all[j], all[i] })
			return all[:1+random.IntN(3)]
		}
		before, after := pick(), pick()
		part := func(names []string) string {
			return chartValues("global: {gitaly: {internal: {names: [" + strings.Join(names, ", ") + "]}}}")
		}
		found := review(t, r, running(t, "10.4.1", part(before)), core(t, "10.4.1", part(after)))
		if safe := len(after) >= len(before) && slices.Equal(after[:len(before)], before); safe == finding.Refused(detached(found)) {
			t.Errorf("seed %d: %v to %v: %v", seed, before, after, detached(found))
		}
	}
}

func TestAnAcceptanceCoversOneChange(t *testing.T) {
	r := reviewerOf(t, standIns(t))
	keys := func(name string) string { return chartValues("global: {railsSecrets: {secret: " + name + "}}") }
	accepted := acceptance.FindStringSubmatch(fmt.Sprint(detached(review(t, r, running(t, "10.4.1", keys("a")), core(t, "10.4.1", keys("b"))))))[1]
	for move, refused := range map[[2]string]bool{{"a", "b"}: false, {"a", "c"}: true, {"b", "a"}: true, {"c", "b"}: true} {
		next := core(t, "10.4.1", keys(move[1]))
		next.SetAnnotations(map[string]string{binding.AnnotationAccept: accepted + ",rails-keys"})
		if found := review(t, r, running(t, "10.4.1", keys(move[0])), next); found.Verdict.Refused() != refused {
			t.Errorf("%v: %v", move, found.Verdict.Faults)
		}
	}
	if found := review(t, r, core(t, "10.4.1", keys("a")), core(t, "10.4.1", keys("b"))); len(detached(found)) > 0 {
		t.Errorf("an instance that never ran has no data: %v", detached(found))
	}
}

func TestTheWebhookTellsNothingOfReferencedPlaces(t *testing.T) {
	facts := build.Facts{Charts: standIns(t), Reader: new(plan.AnyCaller), Objects: map[string]plan.Content{"ConfigMap more": {
		Presence: plan.Present, Data: map[string]string{"values.yaml": "global: {railsSecrets: {secret: hidden-name}}"},
		Labels: map[string]string{"operator.gitlab.com/config-source": "true"},
	}}}
	r := build.Reviewer(t, facts, render.NewInProcess().Render)
	next := core(t, "10.4.1", `chart: {valuesFrom: [{kind: ConfigMap, name: more}]}`)
	found := detached(review(t, r, running(t, "10.4.1"), next))
	if diff := cmp.Diff([]string{"error DataDetached spec.chart.valuesFrom[0]"}, verdict(found)); diff != "" {
		t.Fatalf("-want +got:\n%s", diff)
	}
	if text := fmt.Sprint(found); strings.Contains(text, "hidden-name") || acceptance.FindStringSubmatch(text)[1] != "rails-keys" {
		t.Errorf("the answer depends on the ConfigMap: %s", text)
	}
	next.SetAnnotations(map[string]string{binding.AnnotationAccept: "rails-keys"})
	if again := review(t, r, running(t, "10.4.1"), next); again.Verdict.Refused() {
		t.Errorf("the advice does not work: %v", again.Verdict.Faults)
	}
}

func TestEditsOfDatabasesRedisAndLDAP(t *testing.T) {
	gitaly := func(more string) string {
		return "global: {gitaly: {external: [{name: big, hostname: a.example.com, " + more + "}]}}"
	}
	ldap := func(key string) string {
		return "global: {appConfig: {ldap: {servers: {" + key + `: {label: L, host: a, uid: uid, base: "dc=a", encryption: plain}}}}}`
	}
	sentinels := func(host string) string { return "global: {redis: {sentinels: [{host: " + host + "}]}}" }
	checkEdits(t, reviewerOf(t, published(t)), map[string]edit{
		"an external Gitaly gets TLS": {before: gitaly("port: 8075"), after: gitaly("port: 9999, tlsEnabled: true")},
		"sec gets a database":         {after: "global: {psql: {sec: {database: sec}}}", want: "warning global.psql.sec.database"},
		"ci is folded into main":      {after: "global: {psql: {ci: {enabled: false}}}"},
		"the migrations go direct":    {after: "gitlab: {migrations: {psql: {host: primary}}}"},
		"the migrations go astray":    {after: "gitlab: {migrations: {psql: {database: other}}}", want: "warning gitlab.migrations.psql.database"},
		"PgBouncer is added": {
			after: "global: {psql: {host: pgbouncer}}, gitlab: {migrations: {psql: {host: postgresql}}}", want: "warning global.psql.host",
		},
		"a URL":                    {after: `global: {extraEnv: {DATABASE_URL: "postgres://other/gitlab"}}`, want: "warning global.extraEnv.DATABASE_URL"},
		"the queues are split off": {after: "global: {redis: {queues: {host: other}}}", want: "warning global.redis.queues.host"},
		"the cache is split off":   {after: "global: {redis: {cache: {host: other}}}"},
		"Redis gets TLS":           {after: "global: {redis: {scheme: rediss, port: 6380}}"},
		"other Sentinels":          {before: sentinels("a"), after: sentinels("b"), want: "warning global.redis.sentinels"},
		"an LDAP server's key":     {before: ldap("main"), after: ldap("corp"), want: "warning global.appConfig.ldap.servers.corp.host"},
	})
}

func TestARenamedGitalyIsOneErrorWithOneAcceptance(t *testing.T) {
	r := reviewerOf(t, published(t))
	before := review(t, r, nil, core(t, "10.3.0", backups, ingress)).Plan
	next := running(t, "10.3.0", backups, ingress, chartValues("gitlab: {gitaly: {nameOverride: git}}"))
	errors := func() []finding.Fault {
		found, err := r.Review(t.Context(), admit.Request{New: next, Baseline: admit.Planned(func() *plan.Plan { return &before })})
		if err != nil {
			t.Fatal(err)
		}
		return found.Verdict.Errors()
	}
	found := errors()
	if len(found) != 1 || found[0].Code != finding.DataDetached {
		t.Fatalf("got %v", found)
	}
	next.SetAnnotations(map[string]string{binding.AnnotationAccept: acceptance.FindStringSubmatch(found[0].RemedyText())[1]})
	if found = errors(); len(found) > 0 {
		t.Errorf("the advice does not work: %v", found)
	}
}

func TestTheChartValuesThatARefusalNamesWork(t *testing.T) {
	next := core(t, "10.3.0", backups, ingress, exposed, chartValues("global: {psql: {port: 6432}, redis: {host: cache, auth: {enabled: false}}}"))
	unstructured.RemoveNestedField(next.Object, "spec", "redis")
	found := review(t, reviewerOf(t, published(t)), nil, next)
	places := found.Plan.Bindings().Places
	queues, main := places[binding.ID{Kind: binding.Redis, Name: "queues"}], places[binding.ID{Kind: binding.Database, Name: "main", Component: "webservice"}]
	if len(verdict(found.Verdict.Faults)) > 0 || queues.String() != "cache:6379/0" || main.Port != "6432" {
		t.Errorf("got %v and %v", found.Verdict.Faults, places)
	}
}
