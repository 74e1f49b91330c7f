package references_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

var fleets = flag.Int("fleets", 4, "how many random repositories have an input broken")

// breakage makes an input unreadable. One that is unrelated adds a file that no cluster applies.
type breakage struct {
	name      string
	unrelated bool
	// file is the one to change, and edit gives its new text.
	file func(app) string
	edit func(text string) string
}

// Each Kustomization of a random repository has one mistake. When an input becomes unreadable, each finding stays, or
// the run names the input that hid it. No finding is added elsewhere, and no other cluster is affected.
// An app is one such Kustomization with its folder. To repeat a failure, pass -seed N -fleets 1.
func TestAnUnreadableInputHidesNoFindingSilently(t *testing.T) {
	for n := range uint64(*fleets) {
		t.Run(fmt.Sprint("seed ", *seed+n), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(*seed+n, 0))
			files, apps, wantCodes := randomFleet(random)

			// An even seed validates the change, and an odd seed only the new revision.
			hasBase := (*seed+n)%2 == 0
			dir, args, revisions := files.Write(t), []string{"--base", "old", "new"}, []string{"old", "new"}
			if !hasBase {
				dir, args, revisions = filepath.Join(dir, "new"), []string{"."}, []string{"."}
			}
			intact := validateIn(t, dir, args)
			for _, a := range apps {
				want := wantCodes[a]
				isDetectable := hasBase || want != "DataLoss" // A removal shows only against a base.
				if got := intact.codesAt(a); isDetectable && !slices.Contains(got, want) {
					t.Fatalf("with all inputs readable, %v has the findings %v, want %s", a, got, want)
				}
			}

			// Break one input of a random app at a time.
			for _, b := range breakages() {
				broken, revision := apps[random.IntN(len(apps))], revisions[random.IntN(len(revisions))]
				restore := rewrite(t, filepath.Join(dir, revision, b.file(broken)), b.edit)
				got := validateIn(t, dir, args)

				for _, violation := range violations(intact, got, apps, broken, b.unrelated) {
					t.Errorf("with %s in %s/%s: %s", b.name, revision, b.file(broken), violation)
				}
				restore()
			}
		})
	}
}

// breakages lists the ways to make an input unreadable.
func breakages() []breakage {
	objects := func(a app) string { return a.folder() + "/objects.yaml" }
	fileNamed := func(name string) func(app) string { return func(app) string { return name } }
	replaceWith := func(text string) func(string) string { return func(string) string { return text } }
	return []breakage{
		{name: "invalid YAML", file: objects, edit: func(text string) string { return text + "\na: @b\n" }},
		{name: "git-crypt", file: objects, edit: replaceWith("\x00GITCRYPT\x00\x8f\xfe\x01")},
		{name: "a missing file", file: objects, edit: replaceWith("")},
		{
			name: "a remote base",
			file: func(a app) string { return a.folder() + "/kustomization.yaml" },
			edit: replaceWith(`resources:
- https://git.example.com/vendor/base.git//deploy?ref=v1
`),
		},
		{name: "an OCI artifact as the source", file: app.kustomizationFile, edit: func(text string) string {
			return strings.Replace(text, "GitRepository, name: flux-system", "OCIRepository, name: vendor", 1) +
				Object{
					APIVersion: "source.toolkit.fluxcd.io/v1",
					Kind:       "OCIRepository",
					Name:       "vendor",
					Namespace:  "flux-system",
					Body:       "spec: {interval: 1h, url: 'oci://example.com/a'}",
				}.YAML()
		}},
		{
			name:      "a helmfile",
			unrelated: true,
			file:      fileNamed("bootstrap/helmfile.yaml"),
			edit:      replaceWith("releases:\n- name: cilium\n  namespace: kube-system\n"),
		},
		{
			name:      "an invalid example",
			unrelated: true,
			file:      fileNamed("docs/example.yaml"),
			edit:      replaceWith("apiVersion: v1\nkind: Secret\ndata:\n  a: @B@\n"),
		},
	}
}

// codesAt returns the codes of the findings at an app, sorted and each once.
func (r report) codesAt(a app) []string {
	codes := map[string]bool{}
	for _, f := range r.Results {
		if strings.HasSuffix(f.File, a.kustomizationFile()) || strings.Contains(f.File, a.folder()+"/") {
			codes[f.Code] = true
		}
	}

	return slices.Sorted(maps.Keys(codes))
}

// violations compares the reports before and after a breakage, and describes each difference that is not allowed.
func violations(intact, got report, apps []app, broken app, unrelated bool) []string {
	var out []string
	for _, a := range apps {
		before, after := intact.codesAt(a), got.codesAt(a)
		lost := slices.ContainsFunc(before, func(code string) bool { return !slices.Contains(after, code) })
		added := slices.ContainsFunc(after, func(code string) bool { return !slices.Contains(before, code) })
		// Such a note reads "... INPUT, whose objects are not all known: OBJECTS".
		isExplained := slices.ContainsFunc(got.Summary.Notes, func(note string) bool {
			gap, hidden, _ := strings.Cut(note, "known: ")
			return strings.Contains(hidden, a.name) &&
				(strings.Contains(gap, broken.name) || strings.Contains(gap, "vendor/base"))
		})

		switch {
		case !lost && !added: // The findings are the same.
		case unrelated || a.cluster != broken.cluster: // The breakage cannot reach this app.
			out = append(out, fmt.Sprintf("the unaffected %v has %v, want %v", a, after, before))
		case a == broken: // It may lose its finding only for another one, in a run that fails.
			if lost && (got.exitCode == 0 || len(after) == 0) {
				out = append(
					out,
					fmt.Sprintf("%v has %v in place of %v, with exit code %d", a, after, before, got.exitCode),
				)
			}
		case added || !isExplained: // A neighbour may only lose a finding, and only with a note.
			out = append(
				out,
				fmt.Sprintf("%v has %v in place of %v, with the notes %q", a, after, before, got.Summary.Notes),
			)
		}
	}

	return out
}

// rewrite changes a file, and returns the function that undoes it. An empty file does not exist.
func rewrite(t *testing.T, name string, edit func(string) string) (restore func()) {
	t.Helper()

	write := func(text string) {
		err := os.MkdirAll(filepath.Dir(name), 0o700)
		if err == nil {
			err = os.WriteFile(name, []byte(text), 0o600)
		}
		if err == nil && text == "" {
			err = os.Remove(name)
		}
		if err != nil {
			t.Fatal(err)
		}
	}

	old, _ := os.ReadFile(name) // It may be new.
	write(edit(string(old)))
	return func() { write(string(old)) }
}
