package workspace

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/replay"
)

// storedRun is the cached result of one command line.
type storedRun struct {
	// Answers records every input that the run has read, so that a later run can tell whether any has changed.
	Answers []replay.Answer
	Stdout  []byte
	Log     []string
	// Code is the exit code.
	Code int
}

// Replay caches a whole run of validate. If no input of the last run with this key has changed, it repeats that run's
// output, log and exit code. Otherwise it calls run, which must call Validate and print the result.
//
// Standard input is not recorded, so a command that reads it must not use Replay.
func (w *Workspace) Replay(
	ctx context.Context,
	key []byte,
	out io.Writer,
	run func(io.Writer) (int, error),
) (code int, err error) {
	if w.Base != "" || w.Store == nil {
		return run(out)
	}

	recorder := &replay.Recorder{Inputs: w.replayInputs()}
	if last, found := w.loadRun(key); found && recorder.Inputs.Unchanged(ctx, last.Answers) {
		for _, line := range last.Log {
			w.Logf("%s", line)
		}
		_, err = out.Write(last.Stdout)
		return last.Code, err //nolint:wrapcheck // the writer is the caller's
	}

	var stdout bytes.Buffer
	log := &logRecorder{forward: w.Logf}
	w.Logf = log.logf
	w.readThrough(recorder)

	code, err = run(io.MultiWriter(out, &stdout))
	if err != nil {
		return code, err
	}

	if w.isCacheable(ctx) {
		if answers, complete := recorder.Answers(ctx); complete {
			w.storeRun(key, storedRun{Answers: answers, Stdout: stdout.Bytes(), Log: log.lines, Code: code})
		}
	}
	return code, nil
}

// isCacheable reports whether the finished run would give the same result again with the same recorded inputs.
func (w *Workspace) isCacheable(ctx context.Context) bool {
	if !w.repeatable || w.unrecorded.Load() {
		return false
	}
	return ctx.Err() == nil && !w.releases.TimedOut.Load()
}

// loadRun treats an entry that cannot be decoded as missing.
func (w *Workspace) loadRun(key []byte) (run storedRun, found bool) {
	encoded, found := w.Store.Get(key)
	if !found {
		return storedRun{}, false
	}

	err := json.Unmarshal(encoded, &run)
	return run, err == nil
}

// storeRun ignores a failure, which only makes the next run slower.
func (w *Workspace) storeRun(key []byte, run storedRun) {
	if encoded, err := json.Marshal(run); err == nil {
		w.Store.Put(key, encoded)
	}
}

// logRecorder keeps a copy of each log line, without credentials. It is safe for concurrent use.
type logRecorder struct {
	forward func(format string, args ...any)

	mutex sync.Mutex
	lines []string
}

func (r *logRecorder) logf(format string, args ...any) {
	r.mutex.Lock()
	defer r.mutex.Unlock()

	r.forward(format, args...)
	r.lines = append(r.lines, finding.WithoutCredentials(fmt.Sprintf(format, args...)))
}

// replayInputs returns direct access to the inputs, which readThrough does not affect.
func (w *Workspace) replayInputs() replay.Inputs {
	direct := Workspace{System: w.System}
	return replay.Inputs{
		Git:     w.Git,
		Lookup:  w.Lookup,
		Ignored: w.Ignored,
		Puller:  w.Puller,
		Dir: func(dir string, confined bool) fs.FS {
			if confined {
				return direct.openRoot(dir)
			}
			return direct.DirFS(dir)
		},
	}
}

// readThrough routes every input of the run through the recorder. A new input of System must be added here, or a
// cached result would survive a change of that input.
func (w *Workspace) readThrough(recorder *replay.Recorder) {
	const (
		confined   = true
		unconfined = false
	)
	direct := w.System

	w.Lookup = recorder.Lookup
	w.DirFS = func(dir string) fs.FS { return recorder.Dir(direct.DirFS(dir), dir, unconfined) }
	if w.Root != nil {
		w.Root = func(dir string) (fs.FS, error) {
			files, err := direct.Root(dir)
			return recorder.Dir(files, dir, confined), err
		}
	}
	if w.Ignored != nil {
		w.Ignored = recorder.Ignored
	}
	if w.Puller != nil {
		w.Puller = recorder
	}
	if w.Git != nil {
		w.Git = recorder
	}
}
