package admit_test

import (
	"context"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/admit"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
)

func TestCreateIsRefusedTheDatabaseOfAnotherInstance(t *testing.T) {
	facts := build.Facts{Offline: true, Charts: build.Catalogue(t, build.Archives(t, charts.GitLab(), "10.4.1"))}
	reviewer := build.Reviewer(t, facts, render.Render)

	// Record that an instance named "first" uses the default database on the host "db".
	first, err := reviewer.Review(t.Context(), createRequestWithDatabase(t, "host: db", ""))
	if err != nil {
		t.Fatalf("Review() error = %v", err)
	}
	reviewer.Facts = recordedFacts{
		Facts:   facts,
		records: map[string]map[string]string{"first": {"version": "10.4.1", "database": first.Plan.DatabaseID()}},
	}

	tests := []struct {
		name          string
		psql          string
		useDatabaseOf string
		wantRefused   bool
	}{
		{
			name:        "refuses the same database",
			psql:        "host: db",
			wantRefused: true,
		},
		{
			name:        "refuses another spelling of the same address",
			psql:        "host: DB.prod.svc.cluster.local, port: 5432",
			wantRefused: true,
		},
		{
			name:          "refuses the database if the annotation names the wrong instance",
			psql:          "host: db",
			useDatabaseOf: "another",
			wantRefused:   true,
		},
		{
			name:          "accepts the database if the annotation names its owner",
			psql:          "host: db",
			useDatabaseOf: "first",
		},
		{
			name: "accepts another database on the same host",
			psql: "host: db, database: second",
		},
		{
			name: "accepts a host of the same name in another namespace",
			psql: "host: db.staging",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			request := createRequestWithDatabase(t, tt.psql, tt.useDatabaseOf)

			review, err := reviewer.Review(t.Context(), request)
			if err != nil {
				t.Fatalf("Review() error = %v", err)
			}

			conflicts := findingLines(review.Verdict, finding.InstanceConflict)
			if got := strings.HasPrefix(conflicts, "error"); got != tt.wantRefused {
				t.Errorf("refused = %t, want %t; conflicts: %q", got, tt.wantRefused, conflicts)
			}
		})
	}
}

// createRequestWithDatabase returns a request to create a GitLabCore with the given fields of global.psql.
func createRequestWithDatabase(t *testing.T, psql, useDatabaseOf string) admit.Request {
	t.Helper()

	core := runningCore(t, "10.4.1", "global: {psql: {"+psql+"}}", "")
	core.SetAnnotations(map[string]string{version.AnnotationUseDatabaseOf: useDatabaseOf})

	return admit.Request{New: core, NoRender: true}
}

// recordedFacts adds version records, keyed by instance name, to build.Facts.
type recordedFacts struct {
	build.Facts

	records map[string]map[string]string
}

func (f recordedFacts) Records(context.Context, string) (map[string]map[string]string, error) {
	return f.records, nil
}
