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

// otherObjects are the cases in which a diff rightly names other objects than those that differ between two builds.
var otherObjects = map[string]string{
	"argocd/appset-cluster-deselected":             "build has a placeholder for the clusters that the new selector may match",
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

// Where both revisions build, diff names exactly the objects that differ between the outputs of build.
func TestDiffNamesWhatDiffersBetweenBuilds(t *testing.T) {
	for _, name := range sampled(t, testCase.isChange, "skipped-crds", "cluster-scoped") {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			work := filepath.Join(t.TempDir(), "case")
			c := checkout(t, name, work)
			text, code := output(t, inProcess, work, "diff", "-o", "json", "--base", "old", "new")

			before, after := c.built(t, filepath.Join(work, "old")), c.built(t, filepath.Join(work, "new"))
			if code != 0 {
				c.skipIncomplete(t)
			}
			var found diffOutput
			must(t, json.Unmarshal(text, &found))
			problems := found.disagreements(before, after)
			if reason := otherObjects[name]; (reason == "") != (len(problems) == 0) {
				t.Errorf("diff and build disagree in %q; expected exception: %q", problems, reason)
			}
		})
	}
}

// skipIncomplete skips a case whose diff is incomplete although both revisions build. Only a change that is blocked may have one.
func (c testCase) skipIncomplete(t *testing.T) {
	t.Helper()
	if slices.Equal(c.Exit, []int{0}) {
		t.Fatal("both revisions build and the change passes, but the diff is incomplete")
	}
	t.Skip("the diff says that it is incomplete")
}

type objectName struct{ kind, namespace, name string }

// builtObjects has the sorted contents that an object has in all clusters.
type builtObjects map[objectName][]string

func (d diffOutput) disagreements(before, after builtObjects) []string {
	var out []string
	named := map[objectName]bool{}
	for _, r := range d.Releases {
		for _, o := range r.Objects {
			id := objectName{o.Kind, o.Namespace, o.Name}
			named[id] = true
			// A diff also shows the files that nothing is known to apply.
			isUnapplied := strings.HasPrefix(r.Name, "Manifests") || strings.HasSuffix(r.Name, "not applied by any known cluster")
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
var ownerMark = regexp.MustCompile(`(fluxcd\.io|controlplane\.io)/name(space)?$|^meta\.helm\.sh/|/tracking-id$|^app\.kubernetes\.io/(managed-by|instance)$`)

// built skips the test unless a revision builds.
func (c testCase) built(t *testing.T, dir string) builtObjects {
	t.Helper()
	c.initRevision(t, dir)
	var text, problems bytes.Buffer
	code := inProcess(t, dir, &text, &problems, []string{"build", "-o", "json", "--show-secrets", "."})
	if code != 0 {
		t.Logf("%s: %s", filepath.Base(dir), &problems)
		t.Skip("a revision of the case does not build, so there is no build to compare with its diff")
	}
	var found struct {
		Objects []struct{ Object map[string]any }
	}
	must(t, json.Unmarshal(text.Bytes(), &found))
	out := builtObjects{}
	for _, o := range found.Objects {
		u := unstructured.Unstructured{Object: o.Object}
		isMarked := false
		for _, field := range []string{"labels", "annotations"} {
			pairs, _, _ := unstructured.NestedMap(u.Object, "metadata", field)
			count := len(pairs)
			maps.DeleteFunc(pairs, func(key string, _ any) bool { return ownerMark.MatchString(key) })
			isMarked = isMarked || len(pairs) < count
			must(t, unstructured.SetNestedField(u.Object, fmt.Sprint(pairs), "metadata", field))
		}
		if u.GetKind() == "Namespace" && !isMarked {
			continue // A tool creates it on request, and never deletes it.
		}
		id := objectName{u.GetKind(), u.GetNamespace(), cmp.Or(u.GetName(), u.GetGenerateName())}
		out[id] = append(out[id], fmt.Sprint(u.Object))
		slices.Sort(out[id])
	}
	return out
}
