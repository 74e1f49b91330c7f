//go:build !bridge

package ci_test

import "testing"

func TestNeedsABuildTag(t *testing.T) {
	t.Skip("the tests of this package need the build tag bridge: go test -tags bridge ./ci")
}
