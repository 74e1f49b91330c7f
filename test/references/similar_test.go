package references_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The Secret db-auth may exist only in the cluster. It is taken for a mistake only when the change writes that name
// beside the similar db-login, and all other objects are known.
func TestASimilarNameCountsOnlyWhereTheChangeWritesTheReference(t *testing.T) {
	// The chart's Pod mounts the Secret that the value name gives.
	const template = `{apiVersion: v1, kind: Pod, metadata: {name: 'a{{ .Values.name }}'}, spec: {
  containers: [{name: a, image: a}],
  volumes: [{name: v, secret: {secretName: '{{ .Values.name }}'}}]}}`
	releaseMounting := func(secretName, otherObjects string) Files {
		release := FluxRelease{Template: template, Spec: "values: {name: " + secretName + "}"}
		return release.Files().With(Files{"apps/beside.yaml": otherObjects})
	}

	dbLogin := Namespace("web") + secret("db-login", "web")
	unreadable := Kustomization{Name: "vendor", Path: "./missing", Spec: "prune: true"}.YAML()

	const suggestionAtTheValue = `web.yaml:7:.*did you mean "db-login"`

	RunCases(t, []Case{
		{
			Name:         "reports a new reference beside a similar name",
			Files:        releaseMounting(Changed("other", "db-auth"), dbLogin),
			WantFindings: []string{"warning ReferenceMissing"},
			WantMatch:    suggestionAtTheValue,
		},
		{
			Name:  "accepts an old reference beside a new similar name",
			Files: releaseMounting("db-auth", Added(dbLogin)),
		},
		{
			Name:  "accepts a new reference that resembles no name",
			Files: releaseMounting(Changed("other", "cache"), dbLogin),
		},
		{
			Name:  "accepts a new reference that an unreadable Kustomization may provide",
			Files: releaseMounting(Changed("other", "db-auth"), dbLogin+unreadable),
		},
	})
}
