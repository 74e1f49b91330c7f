package main

import (
	"fmt"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

func TestCIBuildsEveryPlatformOfARelease(t *testing.T) {
	var workflow struct {
		Jobs map[string]struct {
			Strategy struct{ Matrix struct{ Platform []string } }
		}
	}
	if err := yaml.Unmarshal([]byte(testfile.Text(t, "../../.github/workflows/ci.yml")), &workflow); err != nil {
		t.Fatal(err)
	}

	got := fmt.Sprint(workflow.Jobs["platforms"].Strategy.Matrix.Platform)
	if want := fmt.Sprint(platforms()); got != want {
		t.Errorf("ci.yml builds %s, want the platforms of a release: %s", got, want)
	}
}
