package plan

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxCompared bounds the instances whose values are compared: a namespace may hold many, with large values.
const maxCompared = 5

// otherInstances returns the GitLabCores beside one that stay and name a host that it names too. Those of other namespaces
// are not compared.
func otherInstances(ctx context.Context, facts Facts, core *v2alpha1.GitLabCore) ([]v2alpha1.GitLabCore, error) {
	all, err := facts.Instances(ctx, core.Namespace)
	if err != nil {
		return nil, fmt.Errorf("list the GitLabCores of namespace %s: %w", core.Namespace, err)
	}
	var out []v2alpha1.GitLabCore
	for i := range all {
		other := &all[i]
		if other.Name == core.Name || !other.DeletionTimestamp.IsZero() || !shareHost(core.Spec, other.Spec) {
			continue
		}
		// Only the first by name are kept: thousands may name one server.
		at, _ := slices.BinarySearchFunc(out, other.Name, func(o v2alpha1.GitLabCore, name string) int { return strings.Compare(o.Name, name) })
		if at < maxCompared {
			out = slices.Insert(out, at, *other)
			out = out[:min(len(out), maxCompared)]
		}
	}
	return out, nil
}

func shareHost(a, b v2alpha1.GitLabCoreSpec) bool {
	server := func(a, b *v2alpha1.Connection) bool { return a != nil && b != nil && a.Host == b.Host }
	return a.Hostname != "" && a.Hostname == b.Hostname || server(a.PostgreSQL, b.PostgreSQL) || server(a.Redis, b.Redis)
}

// conflictWarnings says which host, database or Redis an instance shares with another one of its namespace. A warning,
// since the other one may be about to go.
func conflictWarnings(core *v2alpha1.GitLabCore, in Inputs) []finding.Fault {
	if len(in.Dependencies.Instances) == 0 {
		return nil
	}
	own, err := derive.InstanceValues(core)
	if err != nil {
		return nil // The plan says so.
	}
	var out []finding.Fault
	for _, other := range in.Dependencies.Instances {
		theirs, err := derive.InstanceValues(&other)
		if err != nil {
			continue
		}
		who := "GitLabCore " + other.Name
		if in.Audience == AnyCaller {
			who = "another GitLabCore of this namespace"
		}
		for _, s := range sharedServices() {
			// What a ConfigMap or a Secret adds may name another database on the same server.
			if s.mayDiffer && (len(OfGitLabCore(core).valuesFrom()) > 0 || len(OfGitLabCore(&other).valuesFrom()) > 0) {
				continue
			}
			if address := s.address(own); address != "" && address == s.address(theirs) {
				at := s.at
				if name := slices.Concat(at, values.Path{"gitlab", "name"}); own.SetAnywhere(name) { // Not another host that the values set.
					at = name
				}
				out = append(out, chartcheck.Fault(finding.Warning, finding.InstanceConflict, "", who+" "+s.problem).Advise(s.remedy).At(own.Origin(at)))
			}
		}
	}
	return out
}

// sharedService is something that two instances cannot share.
type sharedService struct {
	// at leads to the value that names it.
	at values.Path
	// address tells one from another; empty where the values name none.
	address         func(values.Effective) string
	mayDiffer       bool
	problem, remedy string
}

func sharedServices() []sharedService {
	return []sharedService{
		{
			at: values.Path{"global", "hosts"}, problem: "has the same hostname", remedy: "give each instance its own hostname",
			address: func(e values.Effective) string {
				if !e.SetAnywhere(values.Path{"global", "hosts"}) {
					return ""
				}
				return settings.New(e, nil).URL()
			},
		},
		{
			at: values.Path{"global", "psql", "host"}, mayDiffer: true, problem: "uses the same database",
			remedy:  "give each instance its own database in spec.chart.values.global.psql.database",
			address: serverAddress("psql", "5432", "gitlabhq_production"),
		},
		{
			at: values.Path{"global", "redis", "host"}, mayDiffer: true, problem: "uses the same Redis database",
			remedy:  "give each instance its own database number in spec.chart.values.global.redis.database",
			address: serverAddress("redis", "6379", "0"),
		},
	}
}

// serverAddress puts the host, port and database of a server together as the chart does.
func serverAddress(server, port, database string) func(values.Effective) string {
	return func(e values.Effective) string {
		at := func(key, absent string) string {
			if value, found := e.Lookup(values.Path{"global", server, key}); found && value != nil && value != "" {
				return fmt.Sprint(value)
			}
			return absent
		}
		host := at("host", "")
		if host == "" {
			return ""
		}
		return host + ":" + at("port", port) + "/" + at("database", database)
	}
}
