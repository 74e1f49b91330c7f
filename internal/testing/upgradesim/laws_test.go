package upgradesim_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

func TestTheJudgeDoesNotCallWhatItJudges(t *testing.T) {
	for _, file := range []string{"laws.go", "laws_keys.go", "advice.go"} {
		if strings.Contains(testfile.Text(t, file), "/internal/gitlab/") {
			t.Errorf("%s imports a package of the operator", file)
		}
	}
}
