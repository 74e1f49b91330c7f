package binding

import "testing"

func TestOnlyALikelyFallBackIsRefused(t *testing.T) {
	var (
		database    = databaseID("webservice", mainDatabase)
		ofSidekiq   = databaseID("sidekiq", mainDatabase)
		migrated    = databaseID("migrations", mainDatabase)
		bucket      = ID{Kind: Bucket, Name: "lfs"}
		store       = ID{Kind: ObjectStore, Name: "lfs"}
		volume      = ID{Kind: Volume, Name: "gitlab-postgresql"}
		minIO       = Place{Type: typeMinIO}
		s3          = Place{Type: typeSecretKey, Name: "s3", Key: "connection"}
		ownClaim    = Place{Type: typeClaim, Name: "mine"}
		chartsClaim = Place{Type: typeClaimTemplate, Name: "data"}
	)
	server := func(host, name string) Place { return Place{Type: typeServer, Host: host, Database: name} }
	direct, alias := server("db", "production"), server("pgbouncer", "production_pool")
	bundled := server("gitlab-postgresql", "production")

	tests := []struct {
		name          string
		before, after map[ID]Place
		wantRefused   bool
	}{
		{
			name:        "another database name on another server",
			before:      map[ID]Place{database: server("staging-postgresql", "staging")},
			after:       map[ID]Place{database: server("db", "production")},
			wantRefused: true,
		},
		{
			name:   "another database name with the move off the bundled server",
			before: map[ID]Place{database: server("gitlab-postgresql", "production"), volume: chartsClaim},
			after:  map[ID]Place{database: server("db", "gitlab")},
		},
		{
			name:        "the database falls back to the bundled server",
			before:      map[ID]Place{database: direct},
			after:       map[ID]Place{database: bundled, volume: chartsClaim},
			wantRefused: true,
		},
		{
			name:   "a component leaves the pooler of the bundled server",
			before: map[ID]Place{database: server("pgbouncer", "production"), migrated: bundled, volume: chartsClaim},
			after:  map[ID]Place{database: bundled, migrated: bundled, volume: chartsClaim},
		},
		{
			name:   "all components leave the pooler of the bundled server",
			before: map[ID]Place{migrated: server("pgbouncer", "production"), volume: chartsClaim},
			after:  map[ID]Place{migrated: bundled, volume: chartsClaim},
		},
		{
			name:        "another database of the same server for one component",
			before:      map[ID]Place{database: direct, migrated: direct},
			after:       map[ID]Place{database: server("db", "staging"), migrated: direct},
			wantRefused: true,
		},
		{
			name:   "a pooler's alias for one component",
			before: map[ID]Place{database: direct, ofSidekiq: direct, migrated: direct},
			after:  map[ID]Place{database: direct, ofSidekiq: alias, migrated: direct},
		},
		{
			name:        "another database name for the migrations alone",
			before:      map[ID]Place{database: direct, migrated: direct},
			after:       map[ID]Place{database: direct, migrated: alias},
			wantRefused: true,
		},
		{
			name:        "another database name for all but the migrations",
			before:      map[ID]Place{database: direct, ofSidekiq: direct, migrated: direct},
			after:       map[ID]Place{database: alias, ofSidekiq: alias, migrated: direct},
			wantRefused: true,
		},
		{
			name:        "another bucket in the bundled MinIO",
			before:      map[ID]Place{bucket: namedPlace("git-lfs"), store: minIO},
			after:       map[ID]Place{bucket: namedPlace("acme-lfs"), store: minIO},
			wantRefused: true,
		},
		{
			name:   "another bucket with the move off the bundled MinIO",
			before: map[ID]Place{bucket: namedPlace("git-lfs"), store: minIO},
			after:  map[ID]Place{bucket: namedPlace("acme-lfs"), store: s3},
		},
		{
			name:        "objects fall back to the bundled MinIO",
			before:      map[ID]Place{store: s3},
			after:       map[ID]Place{store: minIO},
			wantRefused: true,
		},
		{
			name:        "a server falls back to a claim of the chart",
			before:      map[ID]Place{volume: ownClaim},
			after:       map[ID]Place{volume: chartsClaim},
			wantRefused: true,
		},
		{
			name:   "the user names another claim",
			before: map[ID]Place{volume: ownClaim},
			after:  map[ID]Place{volume: {Type: typeClaim, Name: "restored"}},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			changes := Compare(Set{Places: tt.before}, Set{Places: tt.after})
			if len(changes) == 0 {
				t.Fatal("Compare() found no change")
			}
			for _, change := range changes {
				if change.Refused != tt.wantRefused {
					t.Errorf("Refused = %t for %v, want %t", change.Refused, change.ID, tt.wantRefused)
				}
			}
		})
	}
}
