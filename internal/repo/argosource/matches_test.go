package argosource_test

import (
	"slices"
	"testing"
	"testing/fstest"

	"sigs.k8s.io/kustomize/api/konfig"

	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/repo/argosource"
	"github.com/portcullis-operator/portcullis/internal/repo/remote"
)

// A placeholder in helm.valueFiles could stand for any file of the folder, but Kustomize's files hold no values.
func TestMatchingValueFilesSkipsKustomizationFiles(t *testing.T) {
	files := fstest.MapFS{"values/eu.yml": {}}
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		files["values/"+name] = &fstest.MapFile{}
	}
	pattern := "values/" + applicationset.Placeholder("name")
	const optional = false

	got := argosource.MatchingValueFiles(remote.Tree{Files: files}, pattern, optional)

	if want := []string{"values/eu.yml"}; !slices.Equal(got, want) {
		t.Errorf("MatchingValueFiles(%q) = %q, want %q", pattern, got, want)
	}
}
