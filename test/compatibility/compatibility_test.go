// Package compatibility_test compares the public interfaces with those of the last release, which the file "release"
// names.
//
// An interface is a list of features, such as a flag or a CRD field. Each is a line "KEY" or "KEY = VALUE".
// Every released feature must still exist, and no released CRD field may gain a constraint.
// released.txt has the released features, and reviewed.txt the exceptions. At a release, -update rewrites released.txt.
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

var update = flag.Bool("update", false, "write the features of the working tree to released.txt, at a release")

// root is the folder of the module.
const root = "../.."

// constraintPrefix starts a feature that narrows what a CRD field accepts.
const constraintPrefix = "constraint "

func TestReleasedInterfacesStillExist(t *testing.T) {
	current := currentFeatures(t)
	if *update {
		promised := withoutUndocumentedJSONKeys(t, current)
		must(t, os.WriteFile("released.txt", []byte(strings.Join(promised, "\n")+"\n"), 0o644))
	}
	reviewed := readLines(t, "reviewed.txt")

	changes := breakingChanges(readLines(t, "released.txt"), current)

	for _, change := range changes {
		if !slices.Contains(reviewed, change) {
			t.Errorf("incompatible change that reviewed.txt does not list:\n%s", change)
		}
	}
	for _, change := range reviewed {
		if !slices.Contains(changes, change) {
			t.Errorf("reviewed.txt lists a change that is not there:\n%s", change)
		}
	}
}

func TestOnlyRemovedFeaturesAndNewConstraintsAreBreakingChanges(t *testing.T) {
	const (
		function = "go api.F = func()"
		field    = "crd K.spec.a = string"
		limit    = "constraint K.spec.a maxLength = 9"
	)
	released := []string{function, field, limit}

	tests := []struct {
		name    string
		current []string
		want    []string
	}{
		{
			name:    "nothing changes",
			current: []string{function, field, limit},
		},
		{
			name:    "a constraint is lifted",
			current: []string{function, field},
		},
		{
			name:    "a field with a constraint is added",
			current: []string{function, field, limit, "crd K.spec.b = string", "constraint K.spec.b maxLength = 1"},
		},
		{
			name:    "a function is removed",
			current: []string{field, limit},
			want:    []string{"removed: go api.F = func()"},
		},
		{
			name:    "a field changes its type",
			current: []string{function, "crd K.spec.a = integer"},
			want:    []string{"removed: crd K.spec.a = string"},
		},
		{
			name:    "a constraint is tightened",
			current: []string{function, field, "constraint K.spec.a maxLength = 8"},
			want:    []string{"added: constraint K.spec.a maxLength = 8"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := breakingChanges(released, tt.current); !slices.Equal(got, tt.want) {
				t.Errorf("breakingChanges() = %q, want %q", got, tt.want)
			}
		})
	}
}

// breakingChanges lists the released features that are gone, and the new constraints on released fields.
func breakingChanges(released, current []string) []string {
	var changes []string
	for _, feature := range released {
		if !isConstraint(feature) && !slices.Contains(current, feature) {
			changes = append(changes, "removed: "+feature)
		}
	}

	releasedKeys := keySet(released)
	for _, feature := range current {
		if !isConstraint(feature) {
			continue
		}
		field := strings.Fields(feature)[1]
		if releasedKeys["crd "+field] && !slices.Contains(released, feature) {
			changes = append(changes, "added: "+feature)
		}
	}
	return changes
}

func isConstraint(feature string) bool { return strings.HasPrefix(feature, constraintPrefix) }

// keyOf returns a feature without its value.
func keyOf(feature string) string {
	name, _, _ := strings.Cut(feature, " = ")
	return name
}

// keySet returns the keys of some features.
func keySet(features []string) map[string]bool {
	keys := map[string]bool{}
	for _, feature := range features {
		keys[keyOf(feature)] = true
	}
	return keys
}

// currentFeatures lists the features of the working tree and of its programs.
func currentFeatures(t *testing.T) []string {
	t.Helper()
	cli, manager := program.Command(t), program.Manager(t)

	features := slices.Concat(
		goFeatures(t),
		crdFeatures(t),
		cliFeatures(t, cli),
		managerFeatures(t, manager),
		nameFeatures(t),
		jsonFeatures(t),
		chartFeatures(t),
		configFeatures(t, cli),
		actionFeatures(t),
		componentFeatures(t),
	)
	slices.Sort(features)
	return slices.Compact(features)
}

// readFile returns the content of a file, by its path from the root.
func readFile(t *testing.T, name string) []byte {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, name))
	must(t, err)
	return text
}

// readLines returns the lines of a file, without comments and empty lines.
func readLines(t *testing.T, file string) []string {
	t.Helper()
	text, err := os.ReadFile(file)
	must(t, err)
	return slices.DeleteFunc(strings.Split(string(text), "\n"), func(line string) bool {
		return line == "" || strings.HasPrefix(line, "#")
	})
}

// run requires a program to succeed, and returns its output.
func run(t *testing.T, program string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, args...)
	output, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, output)
	}
	return string(output)
}

// must ends the test on an error.
func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
