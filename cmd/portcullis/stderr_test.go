package main

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

func TestHideVarsNoticePassesAllOtherOutputToStderr(t *testing.T) {
	stderrFile := redirectStderr(t)
	// Take the notice from Kustomize itself, so that a new wording fails the test.
	withVars := types.Kustomization{Vars: []types.Var{{}}} //nolint:staticcheck // The notice is about this field.
	notice := (*withVars.CheckDeprecatedFields())[0]

	restore := hideVarsNotice()
	fmt.Fprintln(os.Stderr, "the login has expired")
	for range 1000 { // More than the buffer of a pipe holds.
		fmt.Fprintln(os.Stderr, notice)
	}
	fmt.Fprint(os.Stderr, "Password: ") // A prompt has no newline.
	restore()

	if got, want := testfile.Text(t, stderrFile), "the login has expired\nPassword: "; got != want {
		t.Errorf("stderr = %q, want %q", got, want)
	}
}

// redirectStderr sends os.Stderr to a file until the test ends, and returns the path of the file.
func redirectStderr(t *testing.T) string {
	t.Helper()

	file, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatalf("creating the file for stderr: %v", err)
	}

	original := os.Stderr
	os.Stderr = file
	t.Cleanup(func() {
		os.Stderr = original
		_ = file.Close()
	})

	return file.Name()
}
