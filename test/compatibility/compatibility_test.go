// Package compatibility_test compares the public interfaces with those of the released commits.
//
// released.txt is generated: `go test ./test/compatibility -update` lists the interfaces of each release, one feature a line.
// Every feature must still exist, and no released CRD field may gain a constraint. reviewed.txt lists the exceptions.
package compatibility_test

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/testing/program"
)

var update = flag.Bool("update", false, "rewrite released.txt from the released commits")

// releases are the released commits, oldest first. Where they conflict, the later one counts.
var releases = []string{
	"71d5dbc", "67f62d7", "268d0ed", "fe1b9290", "bbbcee83", "14ee4862", "7a5bacce", "6096d4f5", "1600aa5e", "9dc171c8",
	"b0f17313",
}

// A feature is "KEY" or "KEY = VALUE". One that starts with this prefix narrows what a CRD field accepts.
const constraint = "constraint "

func TestReleasedInterfacesStillExist(t *testing.T) {
	if *update {
		must(t, os.WriteFile("released.txt", []byte(strings.Join(releasedFeatures(t), "\n")+"\n"), 0o644))
	}
	command := program.Command(t)
	current := features(t, "../..", program.Manager(t), command)
	for _, hidden := range []string{"secrets", "upgrade"} { // They work, but the help does not list them.
		current = append(current, flagsOf(t, filepath.Dir(command), filepath.Base(command), hidden)...)
	}

	found, reviewed := breaks(lines(t, "released.txt"), current), lines(t, "reviewed.txt")
	for _, change := range found {
		if !slices.Contains(reviewed, change) {
			t.Errorf("incompatible change:\n%s", change)
		}
	}
	for _, change := range reviewed {
		if !slices.Contains(found, change) {
			t.Errorf("reviewed.txt lists a change that is not there:\n%s", change)
		}
	}
}

func TestBreaks(t *testing.T) {
	released := []string{"go api.F = func()", "crd K.spec.a = string", "constraint K.spec.a maxLength = 9"}
	for name, c := range map[string]struct{ current, want []string }{
		"unchanged":               {released, nil},
		"a constraint is lifted":  {released[:2], nil},
		"a function is removed":   {released[1:], []string{"removed: go api.F = func()"}},
		"a field is added":        {append(released[:3:3], "crd K.spec.b = string", "constraint K.spec.b maxLength = 1"), nil},
		"a field changes type":    {[]string{released[0], "crd K.spec.a = integer"}, []string{"removed: crd K.spec.a = string"}},
		"a constraint is tighter": {append(released[:2:2], "constraint K.spec.a maxLength = 8"), []string{"added: constraint K.spec.a maxLength = 8"}},
	} {
		if got := breaks(released, c.current); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func breaks(released, current []string) []string {
	var found []string
	keys := map[string]bool{}
	for _, feature := range released {
		keys[key(feature)] = true
		if !strings.HasPrefix(feature, constraint) && !slices.Contains(current, feature) {
			found = append(found, "removed: "+feature)
		}
	}
	for _, feature := range current {
		if strings.HasPrefix(feature, constraint) && keys["crd "+strings.Fields(feature)[1]] && !slices.Contains(released, feature) {
			found = append(found, "added: "+feature)
		}
	}
	return found
}

func key(feature string) string {
	name, _, _ := strings.Cut(feature, " = ")
	return name
}

func features(t *testing.T, root string, programs ...string) []string {
	t.Helper()
	all := slices.Concat(goFeatures(t, root), crdFeatures(t, root), flagFeatures(t, programs...), nameFeatures(t, root))
	slices.Sort(all)
	return slices.Compact(all)
}

func releasedFeatures(t *testing.T) []string {
	t.Helper()
	var all []string
	for _, commit := range releases {
		root := t.TempDir()
		run(t, "../..", "git", "archive", "-o", filepath.Join(root, "tree.tar"), commit)
		run(t, root, "tar", "-xf", "tree.tar")
		bin := t.TempDir()
		run(t, root, "go", "build", "-tags", "bridge", "-ldflags=-s", "-o", bin, "./cmd/...")
		later, replaced := features(t, root, filepath.Join(bin, "manager"), filepath.Join(bin, "portcullis")), map[string]bool{}
		for _, feature := range later {
			replaced[key(feature)] = true
		}
		all = slices.DeleteFunc(all, func(f string) bool { return replaced[key(f)] || strings.HasPrefix(f, constraint) })
		all = append(all, later...)
	}
	slices.Sort(all)
	return all
}

func lines(t *testing.T, file string) []string {
	t.Helper()
	text, err := os.ReadFile(file)
	must(t, err)
	return slices.DeleteFunc(strings.Split(string(text), "\n"), func(line string) bool { return line == "" || line[0] == '#' })
}

func run(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir = dir
	output, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, output)
	}
	return string(output)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
