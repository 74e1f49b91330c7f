//go:build !bridge

package published_test

import "testing"

func TestNeedsABuildTag(t *testing.T) {
	t.Skip("the tests of this package need the build tag bridge: task test:charts CHARTS=DIR")
}
