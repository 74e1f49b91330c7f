package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestForceWarnsOfAChangedCustomResourceWithData(t *testing.T) {
	database := func(metadata, size string) string {
		return Object("postgresql.cnpg.io/v1", "Cluster", "db, namespace: web"+metadata, "spec: {storage: {size: "+size+"}}")
	}
	const (
		force    = "prune: true, force: true"
		smaller  = "<<10Gi|5Gi>>"
		turnOff  = "first deploy a commit that turns the force setting off"
		forceOff = "prune: true, force: <<true|false>>"
	)
	shrunk := database("", smaller)
	annotation := annotations("kustomize.toolkit.fluxcd.io/force: enabled")
	withoutData := Object("example.com/v1", "Dashboard", "web, namespace: web", "spec: {title: <<a|b>>}")

	runStepCases(t, map[string]outcome{
		"setting":                  {fluxApps(force, shrunk), atRisk, turnOff},
		"annotation":               {fluxApps("prune: true", database(annotation, smaller)), atRisk, turnOff},
		"turned on by the change":  {fluxApps("prune: true, force: <<false|true>>", shrunk), atRisk, "keep the force setting off"},
		"turned off by the change": {fluxApps(forceOff, shrunk), atRisk, turnOff},
		"turned off in time":       {fluxApps(forceOff+afterParent, shrunk), "", ""},
		"annotation removed":       {fluxApps("prune: true", database(removed(annotation), smaller)), "", ""},
		"advice, first commit":     {fluxApps(forceOff, database("", "10Gi")), "", ""},
		"advice, second commit":    {fluxApps("prune: true", shrunk), "", ""},
		"only a label":             {fluxApps(force, database(added(", labels: {team: web}"), "10Gi")), "", ""},
		"never updated":            {fluxApps(force, database(createOnly, smaller)), "", ""},
		"no data":                  {fluxApps(force, withoutData), "", ""},
	})
}
