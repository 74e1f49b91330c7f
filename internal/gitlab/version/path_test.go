package version_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
)

func TestPath(t *testing.T) {
	available := []string{"9.10.0", "9.11.2", "10.0.0", "10.2.0", "10.2.1", "10.3.0", "10.3.1-rc.1", "10.4.0", "10.4.1", "10.5.0", "10.10.0"}
	cases := map[string]struct {
		from, begun, to string
		want            []string
		missing         []string
	}{
		"what runs is the target":                     {from: "10.4.1", to: "10.4.1"},
		"what runs is newer":                          {from: "10.5.0", to: "10.4.1"},
		"a patch is one hop":                          {from: "10.4.0", to: "10.4.1", want: []string{"10.4.1"}},
		"the next minor is one hop":                   {from: "10.4.0", to: "10.5.0", want: []string{"10.5.0"}},
		"each minor in between, by its newest patch":  {from: "10.2.0", to: "10.5.0", want: []string{"10.3.0", "10.4.1", "10.5.0"}},
		"the hop that began stays what it is":         {from: "10.3.0", begun: "10.4.0", to: "10.5.0", want: []string{"10.4.0", "10.5.0"}},
		"a hop to a patch ends before the next minor": {from: "10.4.0", begun: "10.4.1", to: "10.5.0", want: []string{"10.4.1", "10.5.0"}},
		"a hop to the target's own minor is given up for the target": {
			from: "10.3.0", begun: "10.4.0", to: "10.4.1", want: []string{"10.4.1"}},
		"a major ends with its minor 11":                 {from: "9.10.0", to: "10.0.0", want: []string{"9.11.2", "10.0.0"}},
		"every minor without a chart is named":           {from: "10.0.0", to: "10.10.0", missing: []string{"10.1", "10.6", "10.7", "10.8", "10.9"}},
		"a typing error does not name a thousand":        {from: "10.5.0", to: "100.0.0", missing: []string{"10.6", "10.7", "10.8", "10.9", "10.11", "11.0", "11.1", "11.2", "11.3", "11.4", "11.5", "11.6"}},
		"a pre-release is gone to where it is asked for": {from: "10.4.1", to: "10.5.0-rc.1", want: []string{"10.5.0-rc.1"}},
		"a minor that no major has is gone to at once":   {from: "10.11.0", to: "10.13.0", want: []string{"10.13.0"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got, err := version.Path(tc.from, tc.begun, tc.to, available)
			var missing []string
			if broken, ok := errors.AsType[*version.PathError](err); ok {
				missing = broken.Missing
			} else if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("path (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(tc.missing, missing); diff != "" {
				t.Errorf("missing (-want +got):\n%s", diff)
			}
		})
	}
}

// TestAPathSkipsNoMinor holds for any releases: each hop is to the next minor or within one, and the path is the same when it is
// asked for again from its middle, as after a restart.
func TestAPathSkipsNoMinor(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	random := func() string { return fmt.Sprintf("%d.%d.%d", 9+r.IntN(3), r.IntN(12), r.IntN(3)) }
	for range 20_000 {
		available := make([]string, r.IntN(100))
		for i := range available {
			available[i] = random()
		}
		from, to := random(), random()
		path, err := version.Path(from, "", to, available)
		if err != nil || len(path) == 0 {
			continue
		}
		at := from
		for i, hop := range path {
			if direct, err := version.Path(at, "", hop, nil); err != nil || !slices.Equal(direct, []string{hop}) {
				t.Fatalf("from %s to %s by %v: %s does not follow %s", from, to, path, hop, at)
			}
			if rest, err := version.Path(hop, "", to, available); err != nil || !slices.Equal(rest, path[i+1:]) {
				t.Fatalf("from %s to %s by %v: from %s it is %v", from, to, path, hop, rest)
			}
			at = hop
		}
		if at != to {
			t.Fatalf("from %s to %s by %v", from, to, path)
		}
	}
}
