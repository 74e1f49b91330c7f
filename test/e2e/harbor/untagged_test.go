//go:build !bridge && !e2e

package harbor_test

import "testing"

// Without the build tag, go test would run nothing here and not say why. This skip names the command to use.
func TestNeedsABuildTag(t *testing.T) {
	t.Skip("the tests of this package need the build tag e2e: bash scripts/test.sh e2e")
}
