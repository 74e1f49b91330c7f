package sandbox

import (
	"fmt"
	"io/fs"
	"os"
	"slices"

	"golang.org/x/sys/unix"
)

// resourceLimit is a limit that a render process sets on itself with setrlimit(2).
type resourceLimit struct {
	// name describes the limit in error messages.
	name string
	// resource is one of the RLIMIT constants.
	resource int
	value    int64
}

// resourceLimits returns the limits that confine a process which renders charts.
//
// Only Linux gets hard memory limits, because they are computed from /proc. On other systems, where the manager
// runs only for development and the demo, the soft limit of the Go runtime has to suffice.
func resourceLimits(proc fs.FS, goos string, memoryBytes int64) ([]resourceLimit, error) {
	limits := []resourceLimit{
		{name: "core dumps", resource: unix.RLIMIT_CORE, value: 0},
		{name: "file size", resource: unix.RLIMIT_FSIZE, value: 0},
		{name: "open files", resource: unix.RLIMIT_NOFILE, value: filesOpen},
	}
	if goos != "linux" {
		return limits, nil
	}

	// The Go runtime has already reserved address space, so the limit is added on top of the current size.
	reservedBytes, err := measureAddressSpace(proc)
	if err != nil {
		return nil, err
	}

	memoryLimits := []resourceLimit{
		{name: "memory", resource: unix.RLIMIT_DATA, value: memoryBytes},
		{name: "address space", resource: unix.RLIMIT_AS, value: reservedBytes + memoryBytes + addressSlack},
	}
	return slices.Concat(limits, memoryLimits), nil
}

// measureAddressSpace returns the virtual memory size of this process in bytes.
func measureAddressSpace(proc fs.FS) (int64, error) {
	statm, err := fs.ReadFile(proc, "self/statm")
	if err != nil {
		return 0, fmt.Errorf("measuring the address space in /proc: %w", err)
	}

	// The first number in the file is the total size in pages.
	var pages int64
	if _, err := fmt.Sscan(string(statm), &pages); err != nil {
		return 0, fmt.Errorf("measuring the address space in /proc: %w", err)
	}

	return pages * int64(os.Getpagesize()), nil
}
