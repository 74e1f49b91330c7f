package main

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"sigs.k8s.io/kustomize/api/types"
)

func TestOnlyTheNoticeAboutVarsIsHidden(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }()
	stderr := os.Stderr
	defer func() { os.Stderr = stderr }()
	os.Stderr = file

	withVars := types.Kustomization{Vars: []types.Var{{}}}
	restore := hideVarsNotice()
	fmt.Fprintln(os.Stderr, "the login has expired")
	for range 1000 {
		fmt.Fprintln(os.Stderr, (*withVars.CheckDeprecatedFields())[0])
	}
	fmt.Fprint(os.Stderr, "Password: ")
	restore()

	const want = "the login has expired\nPassword: "
	if got, err := os.ReadFile(file.Name()); err != nil || string(got) != want {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}
