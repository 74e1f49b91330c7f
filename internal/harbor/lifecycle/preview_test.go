package lifecycle_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

const nightly = "0 0 0 * * *"

// A resource may replace the default policy of a proxy cache without adopting it, but a dry run must not.
func TestDryRunLeavesTheDefaultScheduleOfAProxyCache(t *testing.T) {
	for _, fields := range []string{"dryRun: true", "dryRun: true, creationPolicy: Adopt"} {
		t.Run(fields, func(t *testing.T) {
			env := newWorld(t)
			env.createReady("Project", oldNamespace)

			// A project with a registry is a proxy cache, to which Harbor gives a nightly policy.
			env.harbor.Change("projects", func(o fakeharbor.Object) { o["registry_id"] = 1.0 })
			env.harbor.Add("retentions", defaultProxyCachePolicy())

			// The first reconcile starts the dry run, and the second reads its result.
			policy := env.apply("RetentionPolicy", oldNamespace, fields)
			env.reconcileExpecting(policy, v1alpha1.ReasonDryRunRunning)
			env.reconcileExpecting(policy, v1alpha1.ReasonReconciled)
			env.delete(policy)
			env.reconcileExpecting(policy, gone)

			stored := fmt.Sprint(env.harbor.Objects("retentions"))
			if !strings.Contains(stored, "cron:"+nightly) {
				t.Errorf("policies in Harbor = %s, want one with the schedule %q", stored, nightly)
			}
		})
	}
}

// defaultProxyCachePolicy returns the policy that Harbor gives a new proxy cache with the id 1.
func defaultProxyCachePolicy() fakeharbor.Object {
	all := func(decoration string) []any {
		return []any{fakeharbor.Object{"kind": "doublestar", "decoration": decoration, "pattern": "**"}}
	}
	return fakeharbor.Object{
		"project":   1.0,
		"algorithm": "or",
		"scope":     fakeharbor.Object{"level": "project", "ref": 1.0},
		"trigger":   fakeharbor.Object{"kind": "Schedule", "settings": fakeharbor.Object{"cron": nightly}},
		"rules": []any{fakeharbor.Object{
			"action":          "retain",
			"template":        "nDaysSinceLastPull",
			"params":          fakeharbor.Object{"nDaysSinceLastPull": 7.0},
			"tag_selectors":   all("matches"),
			"scope_selectors": fakeharbor.Object{"repository": all("repoMatches")},
		}},
	}
}
