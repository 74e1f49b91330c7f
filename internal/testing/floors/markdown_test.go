package floors

import (
	"flag"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var update = flag.Bool("update", false, "rewrite the table of docs/architecture.md")

func TestTheArchitectureShowsTheHouseAsItIs(t *testing.T) {
	const file, begin, end = "../../../docs/architecture.md", "<!-- begin of the floor plan, written by task test:golden -->\n", "<!-- end of the floor plan -->\n"
	want, err := Markdown(os.DirFS("../../.."), module)
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, found := strings.Cut(string(text), begin)
	got, after, closed := strings.Cut(rest, end)
	if !found || !closed {
		t.Fatalf("%s has no place for the floor plan", file)
	}
	if *update {
		if err := os.WriteFile(file, []byte(before+begin+want+end+after), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the floor plan changed; run task test:golden (-want +got):\n%s", diff)
	}
}
