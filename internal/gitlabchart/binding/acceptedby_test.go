package binding

import (
	"fmt"
	"strings"
	"testing"
)

func TestWithEntryKeepsTheOtherEntries(t *testing.T) {
	const entry = "bucket.12345678"

	tests := []struct {
		name       string
		annotation string
		want       string
	}{
		{name: "no annotation", want: entry},
		{name: "any separator", annotation: "server.db, rails-keys\nx.1", want: "server.db,rails-keys,x.1," + entry},
		{name: "another entry of the same kind", annotation: "bucket.abcdef00", want: "bucket.abcdef00," + entry},
		{name: "the entry itself", annotation: entry, want: entry},
		{name: "the short form of the entry", annotation: "bucket,server.db", want: "server.db," + entry},
		{name: "text that is no entry", annotation: "$(date),server.db", want: "server.db," + entry},
	}

	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := WithEntry(tt.annotation, entry); got != tt.want {
				t.Errorf("WithEntry(%q) = %q, want %q", tt.annotation, got, tt.want)
			}
		})
	}
}

func TestAdviceRepeatsTheAcceptedEntries(t *testing.T) {
	const earlier = "shared-database.prod"

	adviceIn := func(c Context) string {
		c.Accepted = earlier
		fix, _ := c.AcceptanceOf(RailsKeys, "a move", "to keep the change")
		return fmt.Sprint(fix)
	}

	tests := []struct {
		name   string
		advice string
		want   string
	}{
		{name: "annotation", advice: adviceIn(Context{}), want: AnnotationAccept + ": " + earlier + ",rails-keys."},
		{
			name:   "flag",
			advice: adviceIn(Context{AcceptedBy: ByFlag}),
			want:   "--" + FlagAccept + "=" + earlier + ",rails-keys.",
		},
		{
			name:   "short form",
			advice: adviceIn(Context{NoDigest: true}),
			want:   AnnotationAccept + ": " + earlier + ",rails-keys",
		},
		{
			name:   "removed server that is still configured",
			advice: fmt.Sprint(Removal{Annotation: earlier, Service: "db", Clients: []string{"kas"}}.Fault().Fixes),
			want:   AnnotationAccept + ": " + earlier + ",server.db",
		},
		{
			name:   "removed server with data",
			advice: fmt.Sprint(Removal{Annotation: earlier, Service: "db", Data: "the database"}.Fault().Fixes),
			want:   AnnotationAccept + ": " + earlier + ",server.db",
		},
	}

	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if !strings.Contains(tt.advice, tt.want) {
				t.Errorf("advice = %q, want it to contain %q", tt.advice, tt.want)
			}
		})
	}
}
