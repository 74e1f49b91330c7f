package cli_test

import (
	"bytes"
	"runtime"
	"testing"
	"time"
	"weak"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

// A test program makes thousands of runs, and each holds megabytes of compiled schemas. The cache stands for all that
// a run holds: a weak pointer to it must become nil.
func TestAFinishedRunLeavesNothingInMemory(t *testing.T) {
	var out bytes.Buffer
	var weakCache weak.Pointer[countingCache]
	opened := false
	env := repoFiles{"apps/a.yaml": configMapWithoutNamespace("a")}.env(&out)
	env.Cache = func() memo.Store {
		cache := &countingCache{}
		weakCache, opened = weak.Make(cache), true
		return cache
	}

	exitCode := cli.Run(t.Context(), env, []string{"validate", "apps"})

	expectExitCode(t, exitCode, cli.ExitOK, out.String())
	if !opened {
		t.Fatal("the run did not open the cache")
	}

	const attempts, pause = 600, 50 * time.Millisecond
	for range attempts {
		runtime.GC()
		if weakCache.Value() == nil {
			return
		}

		time.Sleep(pause)
	}

	t.Errorf("the cache is still in memory %s after the run", attempts*pause)
}
