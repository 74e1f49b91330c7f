package sandbox

import (
	"fmt"
	"io/fs"
	"os"
	"slices"

	"golang.org/x/sys/unix"
)

type resourceLimit struct {
	name     string
	resource int
	value    int64
}

// resourceLimits lists the limits of a render process. Only Linux gets hard memory limits, since
// they are computed from /proc. Elsewhere, where the manager runs for development and the demo, the
// Go runtime's soft limit has to do.
func resourceLimits(proc fs.FS, goos string, memory int64) ([]resourceLimit, error) {
	limits := []resourceLimit{
		{"core dumps", unix.RLIMIT_CORE, 0},
		{"file size", unix.RLIMIT_FSIZE, 0},
		{"open files", unix.RLIMIT_NOFILE, filesOpen},
	}
	if goos != "linux" {
		return limits, nil
	}

	statm, err := fs.ReadFile(proc, "self/statm")
	if err != nil {
		return nil, fmt.Errorf("measuring the address space in /proc: %w", err)
	}

	var pages int64
	if _, err := fmt.Sscan(string(statm), &pages); err != nil {
		return nil, fmt.Errorf("measuring the address space in /proc: %w", err)
	}

	return slices.Concat(limits, []resourceLimit{
		{"memory", unix.RLIMIT_DATA, memory},
		{"address space", unix.RLIMIT_AS, pages*int64(os.Getpagesize()) + memory + addressSlack},
	}), nil
}
