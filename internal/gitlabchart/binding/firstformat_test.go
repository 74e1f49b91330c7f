package binding

import (
	"testing"
)

// The first format of the record has less detail, such as no Sentinels and no DATABASE_URL. An update of the operator
// must not take the added detail for a change. Unless a case wants a change, its data has stayed in the same place.
func TestRecordOfTheFirstFormatDiffersOnlyIfTheDataHasMoved(t *testing.T) {
	tests := []struct {
		name        string
		record      map[string]string
		config      railsConfig
		wantChanged bool
	}{
		{
			name:   "Sentinels",
			record: map[string]string{"redis": "mymaster/0"},
			config: withSentinels("{host: a}"),
		},
		{
			name:   "a split Redis",
			record: map[string]string{"redis": "redis/0"},
			config: withFiles(railsFiles{"resque": `url: "redis://redis:6379/0"`, "redis.queues": `url: "redis://b"`}),
		},
		{
			name:   "a URL",
			record: map[string]string{"database/main of webservice": "pg:5432/gitlab"},
			config: withDatabaseURL("postgres://b/other"),
		},
		{
			name: "a sec database that was removed earlier",
			record: map[string]string{
				"database/main of webservice": "pg:5432/gitlab",
				"database/sec of webservice":  "b:5432/sec",
			},
			config: withDatabase("main: {host: pg, database: gitlab}"),
		},
		{
			name:   "a name server",
			record: map[string]string{"gitaly-storage/default": "10.0.0.1:53"},
			config: withGitaly("dns://10.0.0.1:53/a.example:2305"),
		},
		{
			name:   "a TLS port",
			record: map[string]string{"gitaly-storage/default": "a.example:9999"},
			config: withGitaly("tls://a.example:9999"),
		},
		{
			name:   "TLS is turned on",
			record: map[string]string{"gitaly-storage/default": "a.example:2305"},
			config: withGitaly("tls://a.example:3305"),
		},
		{
			name:   "a local store",
			record: map[string]string{"object-store/pages": "a local store"},
			config: withFiles(railsFiles{"gitlab": "pages: {local_store: {enabled: true, path: /a}}"}),
		},
		{
			name:        "another Redis",
			record:      map[string]string{"redis": "old/0"},
			config:      withFiles(railsFiles{"resque": `url: "redis://redis:6379/0"`}),
			wantChanged: true,
		},
		{
			name:        "another Gitaly",
			record:      map[string]string{"gitaly-storage/default": "b.example"},
			config:      withGitaly("tls://a.example:9999"),
			wantChanged: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			current := tt.config.bindings(t)

			changes := Compare(parseDescriptions(tt.record), current)
			if got := len(changes) > 0; got != tt.wantChanged {
				t.Errorf("changed = %t, want %t; changes: %v", got, tt.wantChanged, changes)
			}

			rewritten := current.MergeOver(parseDescriptions(tt.record))
			if changes := Compare(rewritten, current); len(changes) > 0 {
				t.Errorf("changes after the record is written again = %v, want none", changes)
			}
		})
	}
}
