package judge_test

import (
	"path/filepath"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/test/judge"
	"github.com/portcullis-operator/portcullis/test/judge/seeded"
)

// New advice needs a clause that runs it. This test says so without a cluster.
func TestTheSuiteCanFollowEveryRemedy(t *testing.T) {
	binary := program.Command(t)
	for _, s := range append(seeded.WrittenFlux(), seeded.WrittenArgoCD()...) {
		t.Run(s.Name, func(t *testing.T) {
			t.Parallel()
			command, err := judge.NewCommand(binary, s, filepath.Join(t.TempDir(), "case"), "")
			var report judge.Report
			if err == nil {
				report, err = command.Validate(t.Context())
			}
			if err == nil {
				_, _, err = judge.Plans(s, report.Findings)
			}
			if err != nil {
				t.Errorf("%v\n%v", err, report.Findings)
			}
		})
	}
}
