package cli_test

import (
	"io/fs"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
)

// One cache is kept through a seeded series of edits. After each, the commands print what they print without it.
func TestTheCacheNeverChangesTheOutput(t *testing.T) {
	const edits = 50
	const minDistinctOutputs = 20 // Fewer would mean that the edits hardly matter.

	random := rand.New(rand.NewPCG(1, 29))
	cache := &countingCache{}
	files := threeReleases()
	variants := fileVariants() // The valid and invalid contents that each file can get.
	names := slices.Sorted(maps.Keys(variants))
	commandsInTurn := []string{"validate a.yaml", "validate --base ../base .", "diff --base ../base ."}
	distinctOutputs := map[string]bool{}

	for step := range edits {
		name := names[random.IntN(len(names))]
		edit := editFile(files, name, variants[name][random.IntN(len(variants[name]))])
		files = edit.after
		t.Logf("step %d edits %s", step, name)

		for _, args := range []string{"validate -o json .", commandsInTurn[step%len(commandsInTurn)]} {
			want := cache.run(t, edit.withBase, args+" --no-cache")
			if cache.reads.Load()+cache.writes.Load() > 0 { // Each run counts from zero.
				t.Fatal("--no-cache uses the cache")
			}
			if got := cache.run(t, edit.withBase, args); got != want {
				t.Fatalf("%s prints\n%s\nand without the cache\n%s", args, got, want)
			}
			distinctOutputs[want] = true
		}

		expectComparisonAgreesWithFullRun(t, cache, edit)
	}

	if len(distinctOutputs) < minDistinctOutputs {
		t.Errorf("the edits lead to %d distinct outputs, want at least %d", len(distinctOutputs), minDistinctOutputs)
	}
}

// fileEdit is a change of one file.
type fileEdit struct {
	file          string
	before, after repoFiles
	// withBase is the new revision, with the old one in ../base.
	withBase repoFiles
}

// editFile gives a file a new content, or removes it if that is empty.
func editFile(files repoFiles, file, content string) fileEdit {
	edit := fileEdit{file: file, before: maps.Clone(files), after: files.with(repoFiles{file: content})}
	if content == "" {
		delete(edit.after, file)
	}

	edit.withBase = maps.Clone(edit.after)
	for name, text := range files {
		if isInRepository := fs.ValidPath(name); isInRepository {
			edit.withBase["../base/"+name] = text
		} else {
			edit.before[name] = edit.after[name] // Both revisions get the remote chart as it is now.
		}
	}

	return edit
}

// expectComparisonAgreesWithFullRun requires that --base reports each finding that an edit adds, and invents none.
func expectComparisonAgreesWithFullRun(t *testing.T, cache *countingCache, edit fileEdit) {
	t.Helper()

	before := cache.findings(t, edit.before, "--all-warnings .")
	after := cache.findings(t, edit.after, "--all-warnings .")
	compared := cache.findings(t, edit.withBase, "--base ../base .")

	// A comparison reports a missing reference at the changed line, so that position may differ.
	for id, got := range compared {
		if want := after[id]; got.Code == "ReferenceMissing" && want.Code == got.Code && want.Severity == got.Severity {
			compared[id] = want
		}
	}

	for id, want := range after {
		if _, existed := before[id]; !existed && compared[id] != want {
			t.Errorf("--base reports %+v, want %+v", compared[id], want)
		}
	}

	for id, got := range compared {
		if after[id] != got && !edit.needsBase(got) {
			t.Errorf("only --base reports %+v", got)
		}
	}
}

// needsBase reports whether only a comparison can give a finding.
func (e fileEdit) needsBase(finding reportedFinding) bool {
	if finding.Code == "ReferenceMissing" {
		// A Secret or a CRD that is merely absent is no finding, but its removal is.
		removesFile := finding.File == e.file && e.after[e.file] == ""
		return removesFile || e.file == "web/crds/widget.yaml"
	}

	return slices.Contains([]string{"DataLoss", "UpdateRefused", "NotCompared"}, finding.Code)
}
