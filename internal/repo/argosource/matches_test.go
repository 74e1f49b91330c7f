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

func TestAKustomizationFileIsNoValuesFile(t *testing.T) {
	files := fstest.MapFS{"values/eu.yml": {}}
	for _, name := range konfig.RecognizedKustomizationFileNames() {
		files["values/"+name] = &fstest.MapFile{}
	}

	got := argosource.MatchingValueFiles(remote.Tree{Files: files}, "values/"+applicationset.Placeholder("name"), false)
	if want := []string{"values/eu.yml"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
