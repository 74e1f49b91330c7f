package scripts_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// A release waits for these jobs, so a stage without one would let an untested release through.
func TestTheNightlyWorkflowHasAJobForEachStageOfAll(t *testing.T) {
	script := testfile.Text(t, "../../scripts/test.sh")
	lanes := regexp.MustCompile(`(?m)^all_lanes=\((.+)\)$`).FindStringSubmatch(script)
	if lanes == nil {
		t.Fatal("scripts/test.sh has no all_lanes")
	}
	want := strings.Fields(strings.ReplaceAll(lanes[1], `"`, ""))

	var workflow struct {
		Jobs map[string]struct {
			Strategy struct {
				Matrix struct{ Include []struct{ Stage string } }
			}
		}
	}
	if err := yaml.Unmarshal([]byte(testfile.Text(t, "../../.github/workflows/trials.yml")), &workflow); err != nil {
		t.Fatal(err)
	}

	var got []string
	for _, job := range workflow.Jobs["all"].Strategy.Matrix.Include {
		got = append(got, job.Stage)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("stages of the workflow (-script +workflow):\n%s", diff)
	}
}
