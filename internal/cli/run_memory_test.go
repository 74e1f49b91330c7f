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
	var weakCache weak.Pointer[countingStore]
	opened := false
	env := repoFiles{"apps/a.yaml": namedConfigMap("a")}.env(&out)
	env.Cache = func() memo.Store {
		store := &countingStore{}
		weakCache, opened = weak.Make(store), true
		return store
	}

	exitCode := cli.Run(t.Context(), env, []string{"validate", "apps"})

	expectExitCode(t, exitCode, cli.ExitOK, out.String())
	if !opened {
		t.Fatal("the run did not open the cache")
	}

	for range 600 {
		runtime.GC()
		if weakCache.Value() == nil {
			return
		}

		time.Sleep(50 * time.Millisecond)
	}

	t.Error("the cache is still in memory 30 seconds after the run")
}
