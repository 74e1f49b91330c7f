//go:build bridge

package cases_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// intendedDisagreements are the cases in which a diff rightly names other objects than those that differ between two
// builds.
var intendedDisagreements = map[string]string{
	"argocd/appset-cluster-deselected":             "build has a placeholder for the clusters that may match",
	"argocd/argo-kept-cluster-changed":             "equal objects go to another cluster",
	"argocd/move-into-set":                         "build does not print generated Applications",
	"changed-files/taken-off-the-list-application": takenForRoot,
	"changes/root-drops-itself":                    takenForRoot,
	"changes/root-in-own-folder-ok":                "the object only gets a known owner",
	"changes/root-moves-variable":                  "build takes the folder that the root has left for a cluster too",
	"flux/git-chart-not-bumped":                    "Flux keeps the chart of the base",
	"flux/job-named-by-revision":                   namedPerRender,
	"flux/job-named-by-revision-c":                 namedPerRender,
	"flux/job-named-by-revision-ok":                namedPerRender,
	"flux/upgrade-render-revision":                 namedPerRender,
	"flux/upgrade-differs-from-install":            renderedAsUpgrade,
	"flux/upgrade-differs-from-install-d":          renderedAsUpgrade,
	"flux/upgrade-render-claim":                    renderedAsUpgrade,
	"losses/new-password-under-flux-ok":            renderedAsUpgrade,
	"unknown-inputs/first-value-file-drops-claim":  "only the other revision tells that the cluster exists",
}

const (
	namedPerRender    = "a name differs in every render"
	takenForRoot      = "build takes a file that is no longer listed for a root that is applied by hand"
	renderedAsUpgrade = "diff renders an upgrade, and build an install"
)

// incomparableCases are the changes of the default sample with a revision that does not build. They are listed, so
// that a fault which makes a build fail cannot take another case out of the test.
var incomparableCases = []string{
	"changed-files/gap-blocks-a-file-it-cannot-read-ok",
	"changed-files/namespace-edit-hides-a-loss",
	"changes/unread-values-file-edited-helmignore",
	"root-charts/old-build-failure-without-cluster",
	"unknown-inputs/override-in-unknown-repository",
}

// Where both revisions build, diff names exactly the objects that differ between the outputs of build.
func TestDiffNamesWhatDiffersBetweenBuilds(t *testing.T) {
	names := selectCases(t, selection{
		appliesTo:    func(c storedCase) bool { return c.isChange() && !slices.Contains(incomparableCases, c.name) },
		alwaysSample: []string{"skipped-crds", "cluster-scoped"},
		atLeast:      8,
	})
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			work := filepath.Join(t.TempDir(), "case")
			c := checkout(t, name, work)

			text, exitCode := output(t, inProcess, work, "diff", "-o", "json", "--base", "old", "new")
			before := c.build(t, filepath.Join(work, "old"))
			after := c.build(t, filepath.Join(work, "new"))

			if exitCode != 0 {
				if slices.Equal(c.Exit, []int{0}) {
					t.Fatal("both revisions build and the change passes, but the diff is incomplete")
				}
				stopAsIncomparable(t, "the diff says that it is incomplete")
			}
			var diff diffOutput
			must(t, json.Unmarshal(text, &diff))
			disagreements := diff.disagreements(before, after)
			reason, isException := intendedDisagreements[name]
			if !isException && len(disagreements) > 0 {
				t.Errorf("diff and build disagree: %q", disagreements)
			}
			if isException && len(disagreements) == 0 {
				t.Errorf("diff and build agree, want a difference because %s", reason)
			}
		})
	}
}

// stopAsIncomparable fails a case of the default sample. In another sample it skips, as that has unlisted cases.
func stopAsIncomparable(t *testing.T, reason string) {
	t.Helper()
	if *every == defaultEvery && *seed == defaultSeed {
		t.Fatalf("%s; if the case intends that, add it to incomparableCases", reason)
	}
	t.Skip(reason)
}

type objectName struct{ kind, namespace, name string }

// builtObjects has the sorted contents that an object has in all clusters.
type builtObjects map[objectName][]string

// disagreements lists the objects that differ only according to the diff, or only according to the builds.
func (d diffOutput) disagreements(before, after builtObjects) []string {
	var out []string
	named := map[objectName]bool{}
	for _, release := range d.Releases {
		for _, o := range release.Objects {
			id := objectName{o.Kind, o.Namespace, o.Name}
			named[id] = true
			// A diff also shows the files that nothing is known to apply.
			isUnapplied := strings.HasPrefix(release.Name, "Manifests") ||
				strings.HasSuffix(release.Name, "not applied by any known cluster")
			if !isUnapplied && slices.Equal(before[id], after[id]) {
				out = append(out, fmt.Sprint("only diff: ", o.Change, id))
			}
		}
	}

	all := maps.Clone(before)
	maps.Copy(all, after)
	for id := range all {
		// Random values and version labels are folded, and the values of a release show in its objects.
		isRelease := slices.Contains([]string{"HelmRelease", "Application", "ApplicationSet", "GitLabCore"}, id.kind)
		mayBeLeftOut := len(before[id]) == len(after[id]) && (d.Folded > 0 || isRelease)
		if !named[id] && !mayBeLeftOut && !slices.Equal(before[id], after[id]) {
			out = append(out, fmt.Sprint("only build: ", id))
		}
	}

	slices.Sort(out)
	return out
}

// ownerMark matches the labels and annotations by which a tool knows its objects. A diff names the owner instead.
var ownerMark = regexp.MustCompile(`(fluxcd\.io|controlplane\.io)/name(space)?$|^meta\.helm\.sh/|` +
	`/tracking-id$|^app\.kubernetes\.io/(managed-by|instance)$`)

// build returns the objects of a revision without the marks of their owners.
func (c testCase) build(t *testing.T, dir string) builtObjects {
	t.Helper()

	c.initRevision(t, dir)
	var text, problems bytes.Buffer
	exitCode := inProcess(t, dir, &text, &problems, []string{"build", "-o", "json", "--show-secrets", "."})
	if exitCode != 0 {
		t.Logf("%s: %s", filepath.Base(dir), &problems)
		stopAsIncomparable(t, "a revision of the case does not build")
	}

	var found struct {
		Objects []struct{ Object map[string]any }
	}

	must(t, json.Unmarshal(text.Bytes(), &found))
	out := builtObjects{}
	for _, o := range found.Objects {
		object := unstructured.Unstructured{Object: o.Object}
		isMarked := false
		for _, field := range []string{"labels", "annotations"} {
			pairs, _, _ := unstructured.NestedMap(object.Object, "metadata", field)
			count := len(pairs)
			maps.DeleteFunc(pairs, func(key string, _ any) bool { return ownerMark.MatchString(key) })
			isMarked = isMarked || len(pairs) < count
			must(t, unstructured.SetNestedField(object.Object, fmt.Sprint(pairs), "metadata", field))
		}
		if object.GetKind() == "Namespace" && !isMarked {
			continue // A tool creates it on request, and never deletes it.
		}

		id := objectName{object.GetKind(), object.GetNamespace(), cmp.Or(object.GetName(), object.GetGenerateName())}
		out[id] = append(out[id], fmt.Sprint(object.Object))
		slices.Sort(out[id])
	}

	return out
}
