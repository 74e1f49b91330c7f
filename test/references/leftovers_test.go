package references_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/changes"
)

func TestWhatNoClusterGetsIsNotJudgedAsOne(t *testing.T) {
	// The Deployment has a slip in a name, which needs a cluster to matter, and a field that is wrong in any.
	deployment := strings.Replace(changes.Workload("Deployment", "old, namespace: web", "old", "a:1", ""), "'a:1'",
		"'a:1', envFrom: [{configMapRef: {name: old-setings}}], imagePulPolicy: Always", 1)
	app := changes.Files{
		"w/old/kustomization.yaml": "resources: [all.yaml]\n", "w/old/all.yaml": deployment + changes.InWeb("ConfigMap", "old-settings", ""),
	}
	owner := changes.Kustomization("old", "./w/old", "prune: true")
	listing := func(resources string) changes.Files {
		return app.With(changes.Files{"clusters/eu/sync.yaml": changes.Cluster("eu"), "clusters/eu/kustomization.yaml": "resources: [" + resources + "]\n"})
	}
	cluster := listing("sync.yaml")
	for name, c := range map[string]struct {
		files changes.Files
		// leftover is what the summary names in place of the warning.
		leftover string
	}{
		"an overlay":                                     {cluster, "w/old"},
		"a Kustomization that is not listed":             {cluster.With(changes.Files{"clusters/eu/old.yaml": owner}), "clusters/eu/old.yaml"},
		"a Kustomization in a folder that is not listed": {cluster.With(changes.Files{"clusters/eu/off/ks.yaml": owner}), "clusters/eu/off"},
		"a Kustomization that is listed":                 {files: listing("sync.yaml, old.yaml").With(changes.Files{"clusters/eu/old.yaml": owner})},
		"a Kustomization of another cluster":             {files: cluster.With(changes.Files{"flux/edge/ks.yaml": owner})},
		"a Kustomization without a root":                 {files: app.With(changes.Files{"off/ks.yaml": owner})},
		"an overlay without any applier":                 {files: app},
		"an overlay in the paths of a cluster":           {files: cluster.With(changes.Files{".portcullis.yaml": "version: 1\nclusters: [{name: eu, paths: [clusters/eu, w/old]}]"})},
	} {
		got := run(t, filepath.Join(c.files.Write(t), "new"), []string{"."})
		want := []string{"FieldUnknown", "ReferenceMissing"}
		if c.leftover != "" {
			want = want[:1]
		}
		codes := make([]string, len(got.Results))
		for i, f := range got.Results {
			codes[i] = f.Code
		}
		slices.Sort(codes)
		noted := slices.ContainsFunc(got.Summary.Notes, func(note string) bool { return strings.Contains(note, "nothing applies: 1 ("+c.leftover+")") })
		if !slices.Equal(codes, want) || noted != (c.leftover != "") {
			t.Errorf("%s: want %v and a note about %q, got %+v", name, want, c.leftover, got)
		}
	}
}
