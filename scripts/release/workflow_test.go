package main

import (
	"regexp"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// TestTheWorkflowCallsVerbsThatExist reads what actionlint cannot know: the commands of this repository.
func TestTheWorkflowCallsVerbsThatExist(t *testing.T) {
	var workflow struct {
		Jobs map[string]struct{ Steps []struct{ Run string } }
	}
	if err := yaml.Unmarshal([]byte(testfile.Text(t, "../../.github/workflows/release.yml")), &workflow); err != nil {
		t.Fatal(err)
	}
	var taskfile struct{ Tasks map[string]any }
	if err := yaml.Unmarshal([]byte(testfile.Text(t, "../../Taskfile.yml")), &taskfile); err != nil {
		t.Fatal(err)
	}
	calls := 0
	for _, job := range workflow.Jobs {
		for _, step := range job.Steps {
			for _, call := range regexp.MustCompile(`(?m)^task ([a-z0-9_:-]+)`).FindAllStringSubmatch(step.Run, -1) {
				calls++
				if taskfile.Tasks[call[1]] == nil {
					t.Errorf("the workflow calls task %s, which does not exist", call[1])
				}
			}
		}
	}
	if calls < 4 {
		t.Errorf("found only %d calls", calls)
	}
}

// A token in the environment of a job would reach everything that the job builds or runs.
func TestOnlyTheStepsThatPublishHaveTheToken(t *testing.T) {
	var workflow struct {
		Env  map[string]string
		Jobs map[string]struct {
			Env   map[string]string
			Steps []struct {
				Run string
				Env map[string]string
			}
		}
	}
	if err := yaml.Unmarshal([]byte(testfile.Text(t, "../../.github/workflows/release.yml")), &workflow); err != nil {
		t.Fatal(err)
	}
	publishes := regexp.MustCompile(`task release:publish|gh release create`)
	for name, job := range workflow.Jobs {
		if workflow.Env["GH_TOKEN"]+job.Env["GH_TOKEN"] != "" {
			t.Errorf("the whole job %s has the token", name)
		}
		for _, step := range job.Steps {
			if hasToken := step.Env["GH_TOKEN"] != ""; hasToken != publishes.MatchString(step.Run) {
				t.Errorf("has the token: %t, and runs:\n%s", hasToken, step.Run)
			}
		}
	}
}

func TestAReleaseChecksPinnedChartsBeforeItBundlesThem(t *testing.T) {
	order := regexp.MustCompile(`(?s)task retrieve-charts -- -pinned\n.*task release:check\n.*task release:snapshot\n`)
	if !order.MatchString(testfile.Text(t, "../../.github/workflows/release.yml")) {
		t.Errorf("the workflow does not match %s", order)
	}
}

func TestReleasesUseTheNewestPatchOfTheGoInGoMod(t *testing.T) {
	minor := regexp.MustCompile(`(?m)^go (\d+\.\d+)`).FindStringSubmatch(testfile.Text(t, "../../go.mod"))[1]
	want := regexp.MustCompile(`go-version: "` + regexp.QuoteMeta(minor) + `".*\n +check-latest: true`)
	for _, file := range []string{"release.yml", "ci.yml"} {
		if !want.MatchString(testfile.Text(t, "../../.github/workflows/"+file)) {
			t.Errorf("%s does not set up the newest Go %s", file, minor)
		}
	}
}
