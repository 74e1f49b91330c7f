package render

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	releaseutil4 "helm.sh/helm/v4/pkg/release/v1/util"
)

func TestSplittingAFileIntoDocumentsAgreesWithHelm4(t *testing.T) {
	const asHelm4 = true
	pieces := []string{"---\n", "--- # c\n", "---", "\n", "  ", "a: 1\n", "t: |+\n  ---", "\r\n"}
	random := rand.New(rand.NewPCG(1, 2))

	for range 2000 {
		var file strings.Builder
		for range random.IntN(10) {
			file.WriteString(pieces[random.IntN(len(pieces))])
		}

		got := manifest(file.String(), asHelm4)

		if want := splitWithHelm4(file.String()); !slices.Equal(got, want) {
			t.Fatalf("documents of %q = %q, want %q as in Helm", file.String(), got, want)
		}
	}
}

func TestABlockScalarAtTheEndOfADocumentKeepsItsNewline(t *testing.T) {
	tests := []struct {
		name   string
		scalar string
		want   string
	}{
		{name: "a literal block in a file without a final newline", scalar: "|\n  a", want: "a\n"},
		{name: "a literal block before a separator", scalar: "|\n  a\n\n---\n", want: "a\n"},
		{name: "a folded block", scalar: ">\n  a\n", want: "a\n"},
		{name: "except a block that strips it", scalar: "|-\n  a\n", want: "a"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			file := "apiVersion: v1\nkind: K\nlast: " + tt.scalar

			for _, helm4 := range []bool{false, true} {
				documents, err := readFile("t.yaml", file, helm4)
				if err != nil {
					t.Fatalf("helm4=%t: readFile() error = %v", helm4, err)
				}
				if got := documents[0].content["last"]; got != tt.want {
					t.Errorf("helm4=%t: last value = %q, want %q", helm4, got, tt.want)
				}
			}
		})
	}
}

// splitWithHelm4 returns the documents that Helm finds in a file, in order, each with a final newline.
func splitWithHelm4(file string) []string {
	byName := releaseutil4.SplitManifests(file)

	var documents []string
	for i := range len(byName) {
		documents = append(documents, byName["manifest-"+strconv.Itoa(i)]+"\n")
	}
	return documents
}
