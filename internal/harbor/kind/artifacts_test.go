package kind

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

func TestScanSkipsARepositoryThatIsDeletedAndReadsAllOthers(t *testing.T) {
	// The deletion moves the first repository of the list's second page to the first page.
	const repositories = 101

	for _, version := range []fakeharbor.Version{fakeharbor.Release215, fakeharbor.Development} {
		t.Run(string(version), func(t *testing.T) {
			harbor := harborWithRepositories(t, repositories)
			harbor.SetVersion(version)
			visitor := &countingVisitor{onEnter: func(name string) {
				if name == "app-0" {
					moveOutOfProject(harbor, "shop/app-0")
				}
			}}

			err := scanProject(t.Context(), dial(t, harbor), "shop", nil, visitor)

			if err != nil {
				t.Fatalf("scanProject() error = %v", err)
			}
			if visitor.artifacts != repositories-1 {
				t.Errorf("artifacts = %d, want %d", visitor.artifacts, repositories-1)
			}
		})
	}
}

func TestScanFailsIfTheProjectIsDeleted(t *testing.T) {
	harbor := harborWithRepositories(t, 2)
	visitor := &countingVisitor{onEnter: func(string) {
		harbor.Remove("artifacts")
		harbor.Remove("projects")
	}}

	err := scanProject(t.Context(), dial(t, harbor), "shop", nil, visitor)

	fails(t, err, harborclient.NotFound)
}

func TestScanFailsIfAProxyAnswers404ForARepository(t *testing.T) {
	harbor := harborWithRepositories(t, 2)
	harbor.Fail(fakeharbor.Fault{Path: "app-0/artifacts", Status: http.StatusNotFound, Proxy: true})

	err := scanProject(t.Context(), dial(t, harbor), "shop", nil, &countingVisitor{onEnter: func(string) {}})

	fails(t, err, harborclient.Unavailable)
}

// harborWithRepositories returns a Harbor whose project shop has the repositories app-0, app-1 and so on,
// with one artifact each.
func harborWithRepositories(t *testing.T, count int) *fakeharbor.Harbor {
	t.Helper()

	harbor := fakeharbor.Start(t)
	project := fakeharbor.Object{"project_name": "shop"}
	if _, err := dial(t, harbor).Post(t.Context(), "/projects", project, nil); err != nil {
		t.Fatal(err)
	}

	for i := range count {
		harbor.Add("artifacts", fakeharbor.Object{"repository": fmt.Sprint("shop/app-", i), "digest": "sha256:1"})
	}
	return harbor
}

// moveOutOfProject makes a repository disappear from its project, as a deletion does.
func moveOutOfProject(harbor *fakeharbor.Harbor, repository string) {
	harbor.Change("artifacts", func(item fakeharbor.Object) {
		if item["repository"] == repository {
			item["repository"] = "elsewhere/app"
		}
	})
}

// countingVisitor counts artifacts, and calls onEnter before each repository is read.
type countingVisitor struct {
	onEnter   func(repository string)
	artifacts int
}

func (v *countingVisitor) enter(repository string) bool {
	v.onEnter(repository)
	return true
}

func (v *countingVisitor) visit(artifact) bool {
	v.artifacts++
	return true
}
