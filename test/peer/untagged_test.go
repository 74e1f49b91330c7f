//go:build !bridge && !e2e

package peer_test

import "testing"

// Without the tag, this skip tells the user how to run the benchmark against helm-controller.
func TestNeedsABuildTag(t *testing.T) {
	t.Skip("the tests of this package need the build tag e2e: bash scripts/bench_operator.sh")
}
