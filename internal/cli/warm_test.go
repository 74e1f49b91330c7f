package cli_test

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/lint/replay"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

// sealedCharts serves charts that have their name and digest, and panic when a file is read.
type sealedCharts struct{ tree }

func (s sealedCharts) Find(ctx context.Context, q chart.Query) (*chart.Chart, error) {
	found, err := s.tree.Find(ctx, q)
	if err != nil {
		return nil, err
	}
	return chart.Described([]byte("no archive"), found.Description()), nil
}

// To unpack and load a chart costs more than all else that a warm run does for its release.
func TestAWarmRunOpensNoChartOfAnUnchangedRelease(t *testing.T) {
	for _, args := range []string{"validate .", "validate --base ../base ."} {
		store, files := &countingStore{}, editable()
		for name, text := range maps.Clone(files) {
			if !strings.HasPrefix(name, "../") {
				files["../base/"+name] = text
			}
		}
		store.run(t, files, "validate .")
		files["shared.txt"] = "replicas: 3"
		want := store.run(t, files, args+" --no-cache")

		var out bytes.Buffer
		env := files.env(&out)
		env.Cache, env.Puller = func() memo.Store { return store }, func(cli.PullOptions) replay.Puller { return sealedCharts{files} }
		code := cli.Run(t.Context(), env, strings.Fields(args))
		if got := fmt.Sprint(&out, "exit ", code); got != want || code != 0 {
			t.Errorf("%s prints\n%s\nwant\n%s", args, got, want)
		}
	}
}
