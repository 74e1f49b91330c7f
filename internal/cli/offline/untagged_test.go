//go:build !bridge

package offline

import "testing"

func TestNeedsABuildTag(t *testing.T) {
	t.Skip("the tests of this package need the build tag bridge: go test -tags bridge ./internal/cli/offline")
}
