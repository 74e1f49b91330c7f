package routes_test

import (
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

// removalCase is a change of an instance that runs chart 9.11.4 with its bundled servers.
type removalCase struct {
	to, before, after string
	// without is a field that the spec has only after the change.
	without string
	// want is the field of the one error, or empty.
	want string
}

func checkRemovals(t *testing.T, r *admit.Reviewer, cases map[string]removalCase) {
	t.Helper()
	entry := regexp.MustCompile(`server\.[\w-]+`)
	for name, c := range cases {
		old := core(t, "9.11.4", backups, ingress, c.before)
		unstructured.RemoveNestedField(old.Object, "spec", c.without)
		before, next := review(t, r, nil, old).Plan, core(t, c.to, backups, ingress, c.after)
		next.Object["status"] = map[string]any{"version": "9.11.4"}
		removed := func() []finding.Fault {
			found, err := r.Review(t.Context(), admit.Request{New: next, Baseline: admit.Planned(func() *plan.Plan { return &before })})
			if err != nil || before.Rendered == nil || found.Plan.Rendered == nil {
				t.Fatalf("%s: no render: %v %v", name, err, found.Verdict.Faults)
			}
			return slices.DeleteFunc(found.Verdict.Faults, func(f finding.Fault) bool { return f.Code != finding.ServerRemoved })
		}
		found := removed()
		if got := strings.TrimPrefix(strings.Join(verdict(found), "; "), "error ServerRemoved "); got != c.want {
			t.Errorf("%s: got %q, want %q\n%v", name, got, c.want, found)
		} else if got != "" {
			next.SetAnnotations(map[string]string{binding.AnnotationAccept: entry.FindString(found[0].RemedyText())})
			if again := removed(); len(again) > 0 {
				t.Errorf("%s: the advice does not work: %v", name, again)
			}
		}
	}
}

func TestNoChangeRemovesAServerThatGitLabStillUses(t *testing.T) {
	at := func(host string) string { return "postgresql: {host: " + host + "}" }
	own, qualified := at("gitlab-postgresql"), at("gitlab-postgresql.prod.svc.cluster.local")
	onBoth(t, func(t *testing.T, r *admit.Reviewer) {
		t.Helper()
		checkRemovals(t, r, map[string]removalCase{
			"the hop deletes its database": {to: "10.0.2", before: qualified, after: qualified, want: "spec.postgresql.host"},
			"a value deletes it":           {to: "9.11.4", before: own, after: own + "\n" + chartValues("postgresql: {install: false}"), want: "spec.postgresql.host"},
			"it moves with the hop":        {to: "10.0.2", before: own, after: "{}", want: "spec.version.version"},
			"it moves before the hop":      {to: "9.11.4", before: own, after: chartValues("postgresql: {install: false}")},
			"nothing uses the servers":     {to: "10.0.2", before: "{}", after: "{}"},
			"a namesake elsewhere":         {to: "10.0.2", before: at("gitlab-postgresql.db.svc"), after: at("gitlab-postgresql.db.svc")},
		})
	})
}

func TestRemovalsOfWhatOnlyThePublishedChartHas(t *testing.T) {
	const redis, pod = "redis: {host: gitlab-redis-master.prod.svc}", "redis: {host: gitlab-redis-master-0.gitlab-redis-headless.prod.svc}"
	const short = "redis: {host: gitlab-redis-master-0.gitlab-redis-headless}"
	checkRemovals(t, reviewerOf(t, published(t)), map[string]removalCase{
		"the hop deletes its Redis":   {to: "10.3.0", before: redis, after: redis, want: "spec.redis.host"},
		"it is named by its pod":      {to: "10.0.2", before: pod, after: pod, want: "spec.redis.host"},
		"and without its namespace":   {to: "10.0.2", before: short, after: short, want: "spec.redis.host"},
		"Redis moves with the hop":    {to: "10.0.2", before: "{}", without: "redis", after: "{}"},
		"the uploads are in MinIO":    {to: "10.0.2", before: "{}", without: "objectStorage", after: "{}", want: "spec.version.version"},
		"the default database is too": {to: "10.0.2", before: "{}", without: "postgresql", after: "{}", want: "spec.version.version"},
		"the registry is turned off":  {to: "9.11.4", before: storage, after: "{}"},
	})
}
