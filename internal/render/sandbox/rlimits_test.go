package sandbox

import (
	"errors"
	"io/fs"
	"slices"
	"testing"
	"testing/fstest"

	"golang.org/x/sys/unix"
)

// The limit is added to the size that the process already has, which Linux reports in /proc/self/statm.
func TestTheAddressSpaceIsLimitedOnlyOnLinuxAndNeedsProc(t *testing.T) {
	const memoryLimit = 1 << 30

	tests := []struct {
		name        string
		goos        string
		proc        fstest.MapFS
		wantLimited bool
		wantErr     error
	}{
		{
			name:        "Linux limits the address space",
			goos:        "linux",
			proc:        fstest.MapFS{"self/statm": {Data: []byte("100 2 3")}},
			wantLimited: true,
		},
		{
			name:    "Linux without proc is an error",
			goos:    "linux",
			wantErr: fs.ErrNotExist,
		},
		{
			name: "macOS needs no proc and has no such limit",
			goos: "darwin",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			limits, err := resourceLimits(tt.proc, tt.goos, memoryLimit)
			if !errors.Is(err, tt.wantErr) {
				t.Errorf("resourceLimits() error = %v, want %v", err, tt.wantErr)
			}

			limited := slices.ContainsFunc(limits, func(limit resourceLimit) bool {
				return limit.resource == unix.RLIMIT_AS
			})
			if limited != tt.wantLimited {
				t.Errorf("RLIMIT_AS is set = %t, want %t; limits: %v", limited, tt.wantLimited, limits)
			}
		})
	}
}
