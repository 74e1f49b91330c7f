package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint/replay"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// cached is the state of the result cache in one run.
type cached struct {
	// useCache is set by the commands that print only findings, unless --no-cache is given.
	useCache bool
	releases *gitops.Cache
	// repeatable says that another run with the same inputs prints the same.
	repeatable bool
	// logged, if not nil, gets each line of logf.
	logged func(line string)
}

// releaseCache returns nil if there is none.
func (c *command) releaseCache() *gitops.Cache {
	if c.releases == nil && c.useCache && c.Cache != nil {
		if store := c.Cache(); store != nil {
			c.releases = &gitops.Cache{Store: store}
		}
	}
	return c.releases
}

// storedRun is the output of a command line with everything it read.
type storedRun struct {
	Answers        []replay.Answer
	Stdout, Stderr []byte
	Code           int
}

// validateCached repeats the output of the last run with this command line if nothing that it read has changed.
func (c *command) validateCached(ctx context.Context, paths []string) (code int, err error) {
	readsStdin := slices.ContainsFunc(c.args, func(arg string) bool { return strings.HasSuffix(arg, "-") })
	if c.base != "" || readsStdin || c.releaseCache() == nil {
		return c.validate(ctx, paths)
	}
	key, recorder := fmt.Appendf(nil, "%q %q %q %t", c.Name, c.WorkingDir, c.args, c.colour()), &replay.Recorder{Inputs: c.inputs(ctx)}
	var last, next storedRun
	if data, ok := c.releases.Store.Get(key); ok && json.Unmarshal(data, &last) == nil && recorder.Inputs.Unchanged(ctx, last.Answers) {
		printf(c.Stderr, "%s", last.Stderr)
		printf(c.Stdout, "%s", last.Stdout)
		return last.Code, nil
	}
	var stdout bytes.Buffer
	var logging sync.Mutex
	c.Stdout, c.logged = io.MultiWriter(c.Stdout, &stdout), func(line string) {
		logging.Lock()
		defer logging.Unlock()
		next.Stderr = append(next.Stderr, line...)
	}
	c.readThrough(recorder)
	if code, err = c.validate(ctx, paths); err != nil || ctx.Err() != nil || !c.repeatable || c.releases.TimedOut.Load() {
		return code, err
	}
	if answers, ok := recorder.Answers(ctx); ok {
		next.Answers, next.Stdout, next.Code = answers, stdout.Bytes(), code
		if data, err := json.Marshal(next); err == nil {
			c.releases.Store.Put(key, data)
		}
	}
	return code, nil
}

func (c *command) inputs(ctx context.Context) replay.Inputs {
	direct := command{Env: c.Env}
	in := replay.Inputs{Lookup: c.Lookup, Puller: c.puller, Dir: func(dir string, confined bool) fs.FS {
		if confined {
			return direct.openRoot(dir)
		}
		return direct.DirFS(dir)
	}}
	if c.Clones != nil {
		in.Git = c.Clones(ctx, c.pull, c.plainHTTP)
	}
	return in
}

// readThrough sends every read of the run through a recorder. An input that Env gains must be added here.
func (c *command) readThrough(recorder *replay.Recorder) {
	direct := c.Env
	c.Lookup, c.DirFS = recorder.Lookup, func(dir string) fs.FS { return recorder.Dir(direct.DirFS(dir), dir, false) }
	if c.Root != nil {
		c.Root = func(dir string) (fs.FS, error) {
			files, err := direct.Root(dir)
			return recorder.Dir(files, dir, true), err
		}
	}
	if c.puller != nil {
		c.puller = recorder
	}
	if c.Clones != nil {
		c.Clones = func(context.Context, bool, bool) remote.Git { return recorder }
	}
}
