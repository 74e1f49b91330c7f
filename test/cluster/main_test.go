//go:build unix

package main

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/cluster/internal/folders"
)

func TestAssetsPrintsTheFolderTheUserHasSetAndNothingElse(t *testing.T) {
	t.Setenv(assetsVariable, "/opt/envtest")
	var out bytes.Buffer
	if err := run(t.Context(), []string{"assets"}, &out, io.Discard); err != nil {
		t.Fatal(err)
	}
	if got, want := out.String(), "/opt/envtest\n"; got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}

func TestAWholeClusterTakesTheNamedProgramsIfTheyAreCompleteAndSupported(t *testing.T) {
	all := []string{"kube-apiserver", "kubectl", "kube-controller-manager", "kube-scheduler"}
	for name, c := range map[string]struct {
		programs []string
		version  string
		pinned   bool
		unused   string
	}{
		"complete":         {programs: all, version: "v1.31.2"},
		"envtest's folder": {programs: all[:2], version: "v1.31.2", unused: "kube-controller-manager"},
		"too old":          {programs: all, version: "v1.29.0", unused: "1.30 or later"},
		"not the pinned":   {programs: all, version: "v1.31.2", pinned: true, unused: "--pinned"},
	} {
		t.Run(name, func(t *testing.T) {
			folder := t.TempDir()
			for _, program := range c.programs {
				if err := os.WriteFile(filepath.Join(folder, program), []byte("#!/bin/sh\necho Kubernetes "+c.version+"\n"), 0o700); err != nil {
					t.Fatal(err)
				}
			}
			t.Setenv(assetsVariable, folder)
			var said bytes.Buffer
			opts := options{pinned: c.pinned, sources: fromBuild}
			choices := workplace{root: t.TempDir()}.clusterChoices(t.Context(), opts, &said)
			if (choices.Named == nil) != (c.unused != "") || !strings.Contains(said.String(), c.unused) {
				t.Fatalf("named: %v; said: %s", choices.Named, &said)
			}
			if choices.Named == nil {
				return
			}
			for range 2 {
				set, source, err := choices.Fetch(t.Context(), io.Discard)
				if _, absent := os.Stat(filepath.Join(set.Cache.Bin, "kubectl")); err != nil || absent != nil || source != folder || set.Versions.Kubernetes != c.version {
					t.Errorf("got %s from %s: %v, %v", set.Versions.Kubernetes, source, err, absent)
				}
			}
		})
	}
}

func TestWrongCommandLinesAreRefused(t *testing.T) {
	cases := map[string]struct {
		args []string
		want error
	}{
		"an unknown verb":                 {[]string{"start"}, errUsage},
		"a word after the verb":           {[]string{"up", "now"}, errUsage},
		"an unknown flag":                 {[]string{"up", "--fast"}, errReported},
		"a name that cannot be a folder":  {[]string{"status", "--name", "../x"}, folders.ErrName},
		"an unknown source":               {[]string{"fetch", "--sources", "apt"}, errUsage},
		"a number of nodes out of reason": {[]string{"status", "--nodes", "0"}, errUsage},
	}
	for sentence, c := range cases {
		t.Run(sentence, func(t *testing.T) {
			var out bytes.Buffer
			if err := run(t.Context(), c.args, &out, io.Discard); !errors.Is(err, c.want) {
				t.Errorf("want %v, got %v", c.want, err)
			}
			if out.Len() > 0 {
				t.Errorf("nothing goes to the output, got %q", out.String())
			}
		})
	}
}

func TestShellWord(t *testing.T) {
	cases := map[string]struct{ path, want string }{
		"a plain path stays":            {"/a/b-c_1.x", "/a/b-c_1.x"},
		"a space is quoted":             {"/my files", "'/my files'"},
		"a quote is quoted for a shell": {"/it's", `'/it'\''s'`},
	}
	for sentence, c := range cases {
		t.Run(sentence, func(t *testing.T) {
			if got := shellWord(c.path); got != c.want {
				t.Errorf("want %s, got %s", c.want, got)
			}
		})
	}
}

func TestHelpNamesEveryVerb(t *testing.T) {
	var text bytes.Buffer
	if err := run(t.Context(), []string{"help"}, io.Discard, &text); err != nil {
		t.Fatal(err)
	}
	for _, verb := range []string{"assets", "fetch", "up", "down", "status", "env"} {
		if !strings.Contains(text.String(), "\n  "+verb+" ") {
			t.Errorf("%s is missing", verb)
		}
	}
}
