package cli_test

import (
	"bytes"
	"runtime"
	"strings"
	"testing"
	"time"
	"weak"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/memo"
)

// A test program makes thousands of runs, and each holds megabytes of compiled schemas. The store stands for all that a run holds.
func TestAFinishedRunLeavesNothingInMemory(t *testing.T) {
	var out bytes.Buffer
	var held weak.Pointer[countingStore]
	opened := false
	env := tree{"apps/a.yaml": namedConfigMap("a")}.env(&out)
	env.Cache = func() memo.Store {
		store := &countingStore{}
		held, opened = weak.Make(store), true
		return store
	}
	if code := cli.Run(t.Context(), env, []string{"validate", "apps"}); code != cli.ExitOK || !opened {
		t.Fatalf("exit code %d, and the store was opened: %v\n%s", code, opened, &out)
	}
	for range 600 {
		runtime.GC()
		if held.Value() == nil {
			return
		}
		time.Sleep(50 * time.Millisecond)
	}
	t.Error("the run's store is still in memory")
}

func TestAShellCompletesTheOutputFormats(t *testing.T) {
	for _, request := range []string{"__complete", "__completeNoDesc"} {
		var out bytes.Buffer
		cli.Run(t.Context(), tree{}.env(&out), []string{request, "validate", "--output", ""})
		if !strings.Contains(out.String(), "\nsarif\n") {
			t.Errorf("%s does not offer sarif:\n%s", request, &out)
		}
	}
}
