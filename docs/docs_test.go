package docs_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/docs"
)

func TestACodeIsExplainedWithoutItsExamples(t *testing.T) {
	if got, want := docs.Code("VersionInvalid"), "The version is not a semantic version.\n\nFix: write a chart version such as `10.4.1`."; got != want {
		t.Errorf("says %q, want %q", got, want)
	}
	if got := docs.Code("NoSuchCode"); got != "" {
		t.Errorf("explains an unknown code: %q", got)
	}
}
