//go:build !bridge

package cases_test

import "testing"

func TestNeedsABuildTag(t *testing.T) {
	t.Skip("the tests of this package need the build tag bridge: go test -tags bridge ./test/cases")
}
