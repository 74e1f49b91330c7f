package upgradesim_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// The simulator judges what the operator does. If its checks called the operator's code, a bug there could make
// both agree on a wrong result.
func TestTheSimulatorsChecksImportNothingOfTheOperator(t *testing.T) {
	const operatorPackages = "/internal/gitlab/"
	filesWithChecks := []string{"laws.go", "laws_keys.go", "advice.go"}

	for _, file := range filesWithChecks {
		t.Run(file, func(t *testing.T) {
			source := testfile.Text(t, file)

			if strings.Contains(source, operatorPackages) {
				t.Errorf("%s imports a package below %s, want it independent of the operator", file, operatorPackages)
			}
		})
	}
}
