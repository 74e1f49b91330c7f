//go:build !bridge && !e2e

package e2e

import "testing"

func TestNeedsABuildTag(t *testing.T) {
	t.Skip("the tests of this package need the build tag e2e: bash scripts/test.sh e2e")
}
