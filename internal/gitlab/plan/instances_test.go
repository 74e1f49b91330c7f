package plan_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// separate is one with a hostname, a database and a Redis of its own name.
func separate(name string, change func(*v2alpha1.GitLabCore)) *v2alpha1.GitLabCore {
	return build.GitLabCore(func(c *v2alpha1.GitLabCore) {
		c.Name, c.Namespace, c.Spec.Hostname = name, "team", name+".example.com"
		c.Spec.PostgreSQL, c.Spec.Redis = &v2alpha1.Connection{Host: "pg-" + name}, &v2alpha1.Connection{Host: "redis-" + name}
		if change != nil {
			change(c)
		}
	})
}

func TestTwoInstancesShareNothing(t *testing.T) {
	const hostname, database, redis = "has the same hostname; give each instance its own hostname",
		"uses the same database; give each instance its own database in spec.chart.values.global.psql.database",
		"uses the same Redis database; give each instance its own database number in spec.chart.values.global.redis.database"
	free := func(text string) func(*v2alpha1.GitLabCore) {
		return func(c *v2alpha1.GitLabCore) { c.Spec.Chart = &v2alpha1.Chart{Values: build.Values(text)} }
	}
	cases := map[string]struct {
		other  func(*v2alpha1.GitLabCore)
		reader plan.Audience
		want   map[string]string
	}{
		"nothing is said of one with its own": {reader: plan.ResourceReaders},
		"one hostname":                        {other: func(c *v2alpha1.GitLabCore) { c.Spec.Hostname = "a.example.com" }, reader: plan.ResourceReaders, want: map[string]string{"spec.hostname": "GitLabCore b " + hostname}},
		"one hostname, which the values replace": {
			other: func(c *v2alpha1.GitLabCore) {
				c.Spec.Hostname = "a.example.com"
				free(`{"global":{"hosts":{"gitlab":{"name":"b.example.com"}}}}`)(c)
			}, reader: plan.ResourceReaders,
		},
		"one database and one Redis": {
			other:  func(c *v2alpha1.GitLabCore) { c.Spec.PostgreSQL.Host, c.Spec.Redis.Host = "pg-a", "redis-a" },
			reader: plan.ResourceReaders, want: map[string]string{"spec.postgresql.host": "GitLabCore b " + database, "spec.redis.host": "GitLabCore b " + redis},
		},
		"two databases of one server": {
			other: func(c *v2alpha1.GitLabCore) {
				c.Spec.PostgreSQL.Host, c.Spec.Redis.Host = "pg-a", "redis-a"
				free(`{"global":{"psql":{"database":"other"},"redis":{"port":6380}}}`)(c)
			}, reader: plan.ResourceReaders,
		},
		"one server, whose database a ConfigMap may name": {
			other: func(c *v2alpha1.GitLabCore) {
				c.Spec.PostgreSQL.Host = "pg-a"
				c.Spec.Chart = &v2alpha1.Chart{ValuesFrom: []v2alpha1.ValuesReference{{Kind: v2alpha1.ValuesReferenceConfigMap, Name: "v"}}}
			}, reader: plan.ResourceReaders,
		},
		"one that is being deleted": {
			other: func(c *v2alpha1.GitLabCore) {
				now := metav1.Now()
				c.Spec.Hostname, c.DeletionTimestamp = "a.example.com", &now
			}, reader: plan.ResourceReaders,
		},
		"one of another namespace": {
			other: func(c *v2alpha1.GitLabCore) { c.Spec.Hostname, c.Namespace = "a.example.com", "other" }, reader: plan.ResourceReaders,
		},
		"a caller nobody knows hears no name": {
			other: func(c *v2alpha1.GitLabCore) { c.Spec.Hostname = "a.example.com" }, reader: plan.AnyCaller,
			want: map[string]string{"spec.hostname": "another GitLabCore of this namespace " + hostname},
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			own := separate("a", nil)
			facts := build.Facts{Resources: []plan.Object{own, separate("b", c.other)}, Reader: &c.reader}
			in, err := plan.Gather(t.Context(), facts, plan.OfGitLabCore(own), derive.Settings{})
			if err != nil {
				t.Fatal(err)
			}
			composed, err := plan.Compose(t.Context(), build.Tools(nil), in, plan.Options{})
			if err != nil {
				t.Fatal(err)
			}
			var got map[string]string
			for _, f := range composed.Faults {
				if f.Code == finding.InstanceConflict {
					if got == nil {
						got = map[string]string{}
					}
					got[f.Field] = f.Text()
				}
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("conflicts (-want +got):\n%s", diff)
			}
		})
	}
}
