//go:build !bridge

package published_test

import "testing"

// Without the build tag, go test would run nothing here and not say why. This skip names the command to use.
func TestNeedsABuildTag(t *testing.T) {
	t.Skip("the tests of this package need the build tag bridge: task test:charts CHARTS=DIR")
}
