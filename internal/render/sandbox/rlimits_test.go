package sandbox

import (
	"errors"
	"io/fs"
	"slices"
	"testing"
	"testing/fstest"

	"golang.org/x/sys/unix"
)

func TestOnlyLinuxNeedsProc(t *testing.T) {
	for name, c := range map[string]struct {
		goos    string
		proc    fstest.MapFS
		bounded bool
		err     error
	}{
		"Linux":               {goos: "linux", proc: fstest.MapFS{"self/statm": {Data: []byte("100 2 3")}}, bounded: true},
		"Linux without /proc": {goos: "linux", err: fs.ErrNotExist},
		"macOS":               {goos: "darwin"},
	} {
		limits, err := resourceLimits(c.proc, c.goos, 1<<30)
		bounded := slices.ContainsFunc(limits, func(l resourceLimit) bool { return l.resource == unix.RLIMIT_AS })
		if !errors.Is(err, c.err) || bounded != c.bounded {
			t.Errorf("%s: limits %v, error %v", name, limits, err)
		}
	}
}
