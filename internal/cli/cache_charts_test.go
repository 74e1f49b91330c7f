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

// To unpack and load a chart costs more than all else that a warm run does for its release.
// The repository has two releases of a local chart, and one of a remote chart, which is served from ../remote.
func TestAWarmRunOpensNoChartOfAnUnchangedRelease(t *testing.T) {
	for _, args := range []string{"validate .", "validate --base ../base ."} {
		t.Run(args, func(t *testing.T) {
			cache, files := &countingCache{}, threeReleases()
			// The base is a copy of the repository.
			for name, text := range maps.Clone(files) {
				if !strings.HasPrefix(name, "../") {
					files["../base/"+name] = text
				}
			}

			// Fill the cache, and edit a file that the release of the remote chart does not read.
			cache.expectSuccess(t, files, "validate .")
			files["shared.txt"] = "replicas: 3"
			want := cache.run(t, files, args+" --no-cache")

			// Run again, with a remote chart that cannot be opened.
			var out bytes.Buffer
			env := files.env(&out)
			env.Cache = func() memo.Store { return cache }
			env.Puller = func(cli.PullOptions) replay.Puller { return unopenableCharts{files} }
			code := cli.Run(t.Context(), env, strings.Fields(args))

			expectExitCode(t, code, cli.ExitOK, out.String())
			if got := fmt.Sprint(&out, "exit ", code); got != want {
				t.Errorf("output:\n%s\nwant, as without the cache:\n%s", got, want)
			}
		})
	}
}

// unopenableCharts serves charts that have their name and digest, and panic when a file is read.
type unopenableCharts struct{ repoFiles }

func (s unopenableCharts) Find(ctx context.Context, q chart.Query) (*chart.Chart, error) {
	found, err := s.repoFiles.Find(ctx, q)
	if err != nil {
		return nil, err
	}

	return chart.Described([]byte("no archive"), found.Description()), nil
}
