package changes_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// minorValue is a key that the chart does not read. A plain "validate ." only counts its warning as "left out".
const minorValue = "replicas: 1"

// A flag, a named file or a setting shows that the user cares about the warning.
func TestAMinorWarningIsNotLeftOutIfTheUserAsksAboutIt(t *testing.T) {
	tests := []struct {
		name         string
		args         []string
		config       string
		wantExitCode int
		wantFindings []string
	}{
		{
			name:         "lists it with --fail-on-warning",
			args:         []string{".", "--fail-on-warning"},
			wantExitCode: 1,
			wantFindings: []string{"warning UnknownValue"},
		},
		{
			name:         "lists it in a named file",
			args:         []string{"apps/web.yaml"},
			wantFindings: []string{"warning UnknownValue"},
		},
		{
			name:         "lists it in a file that is named beside the whole repository",
			args:         []string{".", "apps/web.yaml"},
			wantFindings: []string{"warning UnknownValue"},
		},
		{
			name:         "lists it if its code is configured as a warning",
			args:         []string{"."},
			config:       "severity: {UnknownValue: warning}\n",
			wantFindings: []string{"warning UnknownValue"},
		},
		{
			name:         "lists it if its code is configured as an error",
			args:         []string{"."},
			config:       "severity: {UnknownValue: error}\n",
			wantExitCode: 1,
			wantFindings: []string{"error UnknownValue"},
		},
		{
			name:   "neither lists nor counts it if it is ignored",
			args:   []string{"."},
			config: "ignores: [{code: UnknownValue, reason: known}]\n",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			files := registryRelease(serverTemplate, minorValue)
			files[".portcullis.yaml"] += tt.config
			args := append([]string{"validate", "--charts", "vendor"}, tt.args...)

			output, exitCode := runWithoutBase(t, files, args...)

			want := Case{WantExitCode: tt.wantExitCode, WantFindings: tt.wantFindings, WantNoMatch: "left out"}
			want.CheckResult(t, output, exitCode)
		})
	}
}

func TestAMinorWarningThatAChangeAddsIsListed(t *testing.T) {
	Case{
		Files:        registryRelease(serverTemplate, Added(minorValue)),
		Flags:        []string{"--charts", "new/vendor"},
		WantFindings: []string{"warning UnknownValue"},
		WantNoMatch:  "left out",
	}.Check(t)
}

// For any mix of unknown keys, the listed and the counted warnings add up to those of --all-warnings.
func TestEveryWarningIsListedOrCounted(t *testing.T) {
	for seed := range uint64(12) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			g := NewWithT(t)
			values, wantMinor := randomUnknownKeys(rand.New(rand.NewPCG(seed, 0)))
			files := registryRelease(serverTemplate, values)

			fullOutput := validateVendored(t, files, "--all-warnings")
			output := validateVendored(t, files)

			if wantMinor == 0 {
				g.Expect(output).NotTo(ContainSubstring("minor warnings are left out"))
			} else {
				g.Expect(output).To(ContainSubstring("minor warnings are left out: %d (", wantMinor))
			}
			listed := strings.Count(output, ": warning: ")
			total := strings.Count(fullOutput, ": warning: ")
			g.Expect(listed).To(Equal(total-wantMinor), "the warnings in:\n%s\nout of:\n%s", output, fullOutput)
		})
	}
}

// randomUnknownKeys draws five of unknownKeys, keeps the last for each top-level key, and counts the minor ones.
func randomUnknownKeys(random *rand.Rand) (values string, minor int) {
	indexByKey := map[string]int{}
	for _, i := range random.Perm(len(unknownKeys))[:5] {
		key, _, _ := strings.Cut(unknownKeys[i].values, ":")
		indexByKey[key] = i
	}

	entries := make([]string, 0, len(indexByKey))
	for _, i := range slices.Sorted(maps.Values(indexByKey)) {
		entries = append(entries, unknownKeys[i].values)
		if unknownKeys[i].wantMinor {
			minor++
		}
	}

	return strings.Join(entries, ", "), minor
}
