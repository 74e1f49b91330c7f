package compare

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

// To find the owners of a failed build, one object of each build is enough. A large repository has many more.
func TestSampleBuildsKeepsOneObjectForEachOwnerAndSetOfInputs(t *testing.T) {
	const objectsPerBuild = 100
	owners := []*Node{{}, {}}
	inputFiles := []string{"web.yaml", "db.yaml"}

	var objects []*Node
	for _, owner := range owners {
		for _, file := range inputFiles {
			for range objectsPerBuild {
				document := &repo.Document{Built: &build.Resource{Inputs: []string{file}}}
				objects = append(objects, &Node{Owner: owner, Entry: &lint.Entry{Document: document}})
			}
		}
	}

	samples := sampleBuilds(objects)

	if got, want := len(samples), len(owners)*len(inputFiles); got != want {
		t.Errorf("number of samples = %v, want %v", got, want)
	}
}
