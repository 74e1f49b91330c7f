package compare

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/repo/build"
)

func TestAFailedBuildIsComparedWithOneObjectOfEachBuildAndOwner(t *testing.T) {
	var nodes []*Node
	for _, owner := range []*Node{{}, {}} {
		for _, file := range []string{"web.yaml", "db.yaml"} {
			for range 100 {
				nodes = append(nodes, &Node{Owner: owner, Entry: &lint.Entry{Document: &repo.Document{Built: &build.Resource{Inputs: []string{file}}}}})
			}
		}
	}
	if got := len(sampleBuilds(nodes)); got != 4 {
		t.Errorf("two builds of two owners take %d comparisons", got)
	}
}
