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

// storedRun is the output of a command line with everything it read.
type storedRun struct {
	Answers []replay.Answer
	Stdout  []byte
	Log     []string
	Code    int
}

// Replay repeats the output, log and exit code of the last run with this key if nothing that it
// read has changed. Otherwise it calls run, which calls Validate and prints. Standard input is not
// recorded.
func (w *Workspace) Replay(
	ctx context.Context,
	key []byte,
	out io.Writer,
	run func(io.Writer) (int, error),
) (code int, err error) {
	if w.Base != "" || w.Store == nil {
		return run(out)
	}

	recorder := &replay.Recorder{Inputs: w.inputs()}
	logf := w.Logf
	var last, next storedRun
	if data, ok := w.Store.Get(
		key,
	); ok && json.Unmarshal(data, &last) == nil &&
		recorder.Inputs.Unchanged(ctx, last.Answers) {
		for _, line := range last.Log {
			logf("%s", line)
		}
		_, err = out.Write(last.Stdout)
		return last.Code, err //nolint:wrapcheck // the writer is the caller's
	}

	var stdout bytes.Buffer
	var logging sync.Mutex
	w.Logf = func(format string, args ...any) {
		logging.Lock()
		defer logging.Unlock()
		logf(format, args...)
		next.Log = append(next.Log, finding.WithoutCredentials(fmt.Sprintf(format, args...)))
	}
	w.readThrough(recorder)
	code, err = run(io.MultiWriter(out, &stdout))
	if err != nil || ctx.Err() != nil || !w.repeatable || w.unrecorded.Load() || w.releases.TimedOut.Load() {
		return code, err
	}
	if answers, ok := recorder.Answers(ctx); ok {
		next.Answers, next.Stdout, next.Code = answers, stdout.Bytes(), code
		if data, err := json.Marshal(next); err == nil {
			w.Store.Put(key, data)
		}
	}

	return code, nil
}

func (w *Workspace) inputs() replay.Inputs {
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

// readThrough sends every read of the run through a recorder. An input that System gains must be added here.
func (w *Workspace) readThrough(recorder *replay.Recorder) {
	direct := w.System
	w.Lookup, w.DirFS = recorder.Lookup, func(dir string) fs.FS { return recorder.Dir(direct.DirFS(dir), dir, false) }
	if w.Root != nil {
		w.Root = func(dir string) (fs.FS, error) {
			files, err := direct.Root(dir)
			return recorder.Dir(files, dir, true), err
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
