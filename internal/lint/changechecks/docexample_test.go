package changechecks_test

import (
	"context"
	"fmt"
	"go/doc/comment"
	"go/parser"
	"go/token"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/gitops"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/lint/fleet"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/repo"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// These tests run the example in the package comments of lint and lint/compare. If one fails, update the comment too.
// In the example, one commit raises the chart of the HelmRelease wiki, and renames its claim from data to pages.

func TestDocExampleHasTheDocumentedEntriesObjectsAndOwners(t *testing.T) {
	t.Parallel()
	comparison := readDocExample(t).compare(t)
	cluster, _ := comparison.Clusters("clusters/prod")
	if cluster == nil {
		t.Fatal("there is no cluster clusters/prod")
	}

	var entries, objects, owners []string
	for _, entry := range comparison.Base.Entries {
		fact := fmt.Sprintf("%s in %s, release: %t", entry.Resource.Kind, entry.Cluster, entry.Release != nil)
		entries = append(entries, fact)
	}
	expectDocumented(t, "entries", entries,
		"GitRepository in clusters/prod, release: false",
		"HelmRelease in clusters/prod, release: true",
		"Kustomization in clusters/prod, release: false")

	for obj := range cluster.Objects() {
		owner := cluster.Owners.Of(obj).Object.GetKind()
		fact := fmt.Sprintf("%s, entry: %s, owner: %s", kindAndName(obj.Unstructured), obj.Entry.Resource.Kind, owner)
		objects = append(objects, fact)
	}
	expectDocumented(t, "objects", objects,
		"GitRepository flux-system, entry: GitRepository, owner: Kustomization",
		"HelmRelease wiki, entry: HelmRelease, owner: Kustomization",
		"Kustomization flux-system, entry: Kustomization, owner: Kustomization",
		"PersistentVolumeClaim data, entry: HelmRelease, owner: HelmRelease")

	for _, owner := range cluster.Owners.All {
		owners = append(owners, fmt.Sprintf("%s, parent: %v", owner, owner.Parent))
	}
	expectDocumented(t, "owners", owners,
		"HelmRelease default/wiki, parent: Kustomization flux-system/flux-system",
		"Kustomization flux-system/flux-system, parent: <nil>")
}

func TestDocExampleHasTheDrawnTreesAndPairsAllButTheClaims(t *testing.T) {
	t.Parallel()
	example := readDocExample(t)
	comparison := example.compare(t)

	// The comment draws the two trees side by side, below a line of headings.
	headColumn := strings.Index(example.trees[0], "Head")
	var baseTree, headTree []string
	for _, line := range example.trees[1:] {
		baseTree = append(baseTree, strings.TrimRight(line[:headColumn], " "))
		headTree = append(headTree, line[headColumn:])
	}

	for side, want := range map[*compare.Side][]string{comparison.Base: baseTree, comparison.Head: headTree} {
		if got := drawNodesBelow(side, nil, ""); !slices.Equal(got, want) {
			t.Errorf("the side is %q, but the comment shows %q", got, want)
		}

		for _, node := range side.Nodes {
			isClaim := node.GetKind() == "PersistentVolumeClaim"
			if isPaired := node.InOtherRevision != nil; isPaired == isClaim {
				t.Errorf("%s is paired with the other revision = %t, want %t", node, isPaired, !isClaim)
			}
			if isClaim && node.Entry.Resource.Kind != "HelmRelease" {
				t.Errorf("%s has the entry of %s, want that of the HelmRelease", node, node.Entry.Resource)
			}
		}
	}
}

func TestDocExampleHasAStepForEachOrderOfChartAndValues(t *testing.T) {
	t.Parallel()

	var steps []string
	for _, node := range readDocExample(t).compare(t).Base.Nodes {
		for _, step := range node.Steps {
			release := step.Comparison.Head.Releases[0]
			fact := fmt.Sprintf(
				"%s: chart %s renders %s",
				node.GetKind(),
				release.Chart.Ref.Version,
				release.Objects[0].GetName(),
			)
			steps = append(steps, fact)
		}
	}
	expectDocumented(t, "steps", steps,
		"HelmRelease: chart 1.0.0 renders pages",
		"HelmRelease: chart 1.1.0 renders data")
}

func TestDocExampleBlamesTheLossOnTheEditedValue(t *testing.T) {
	t.Parallel()
	example := readDocExample(t)
	comparison := example.compare(t)

	var differences, edits []string
	for _, change := range comparison.Changes {
		switch {
		case change.Before == nil:
			differences = append(differences, "added "+change.After.GetName())
		case change.After != nil:
			differences = append(differences, "updated "+change.After.GetName())
		default:
			fact := fmt.Sprintf("removed %s, deleted: %t", change.Before.GetName(), change.Before.Deletion() != nil)
			differences = append(differences, fact)
			for _, edit := range comparison.CausingEdits(t.Context(), change, nil) {
				edits = append(edits, fmt.Sprintf("%s:%d:", edit.Position.File, edit.Position.Line))
			}
		}
	}
	expectDocumented(t, "differences", differences, "added pages", "removed data, deleted: true", "updated wiki")

	const file = "clusters/prod/wiki.yaml"
	line := slices.Index(strings.Split(example.head[file], "\n"), "    claimName: pages") + 1
	position := fmt.Sprintf("%s:%d:", file, line)
	expectDocumented(t, "edits", edits, position)

	files := Files{}
	for name, before := range example.base {
		files[name] = Changed(before, example.head[name])
	}
	Case{
		Files:        files,
		WantExitCode: 1,
		WantFindings: []string{"error DataLoss"},
		WantMatch:    position + `\d+: error: `,
	}.Check(t)
}

// docExample is the content of the code blocks in the two package comments.
type docExample struct {
	// base and head map the name of each file to its text.
	base, head map[string]string
	// trees are the lines of the drawing of both sides.
	trees []string
}

// readDocExample reads the repository from the comments, and applies their one-line diffs to get the head.
func readDocExample(t *testing.T) docExample {
	t.Helper()
	blocks := slices.Concat(packageCommentCode(t, "../doc.go"), packageCommentCode(t, "../compare/doc.go"))
	if len(blocks) != 3 {
		t.Fatalf("want the repository, the commit and the trees; got %d code blocks", len(blocks))
	}

	base := splitDocFiles(blocks[0])
	head := maps.Clone(base)
	for name, diff := range splitDocFiles(blocks[1]) {
		oldLine, newLine, _ := strings.Cut(strings.TrimPrefix(diff, "-"), "\n+")
		head[name] = strings.Replace(base[name], oldLine+"\n", newLine, 1)
		if head[name] == base[name] {
			t.Fatalf("%s has no line %q", name, oldLine)
		}
	}

	return docExample{base: base, head: head, trees: strings.Split(blocks[2], "\n")}
}

// packageCommentCode returns the code blocks of a file's package comment.
func packageCommentCode(t *testing.T, name string) []string {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}

	var blocks []string
	for _, block := range new(comment.Parser).Parse(file.Doc.Text()).Content {
		if code, ok := block.(*comment.Code); ok {
			blocks = append(blocks, strings.TrimSpace(code.Text))
		}
	}
	return blocks
}

// splitDocFiles splits a code block at its blank lines. Each part starts with "# NAME".
func splitDocFiles(block string) map[string]string {
	files := map[string]string{}
	for part := range strings.SplitSeq(block, "\n\n") {
		name, text, _ := strings.Cut(strings.TrimPrefix(part, "# "), "\n")
		files[name] = text + "\n"
	}
	return files
}

// compare compares the two revisions of the example.
func (e docExample) compare(t *testing.T) *compare.Comparison {
	t.Helper()
	comparison, err := compare.Run(t.Context(), loadDocRevision(t, e.base), loadDocRevision(t, e.head))
	if err != nil {
		t.Fatal(err)
	}
	return comparison
}

// loadDocRevision loads files from memory, with the checker for Flux and Argo CD.
func loadDocRevision(t *testing.T, texts map[string]string) compare.Revision {
	t.Helper()
	files := fstest.MapFS{}
	for name, text := range texts {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}

	snapshot, err := repo.Load(t.Context(), files, []string{"."}, repo.Options{})
	if err != nil {
		t.Fatal(err)
	}

	checker := fleet.GitOps{
		Tools:  chartcheck.Tools{Schemas: schema.NewChecker(), Renderer: render.NewInProcess()},
		Charts: func() (gitops.Charts, error) { return gitops.Charts{Limits: chart.DefaultLimits()}, nil },
	}
	options := lint.Options{
		Checkers: lint.Checkers{checker},
		Cluster:  func(string) lint.Target { return lint.NewTarget("v1.34.0", nil) },
	}
	return compare.Revision{Snapshot: snapshot, Options: options, Assembler: fleetAssembler{}}
}

// fleetAssembler connects package compare to package fleet.
type fleetAssembler struct{}

func (fleetAssembler) FollowRendered(
	ctx context.Context,
	snapshot *repo.Snapshot,
	options lint.Options,
) (*repo.Snapshot, error) {
	return fleet.FollowRendered(ctx, snapshot, options)
}

func (fleetAssembler) Open(snapshot *repo.Snapshot, options lint.Options) compare.Fleet {
	return fleet.New(snapshot, options)
}

// drawNodesBelow draws an owner's objects as an indented tree, as the comment does.
func drawNodesBelow(side *compare.Side, owner *compare.Node, indent string) []string {
	var lines []string
	for _, node := range side.Nodes {
		if node.Owner == owner {
			lines = append(lines, indent+kindAndName(node.Unstructured))
			lines = append(lines, drawNodesBelow(side, node, indent+"  ")...)
		}
	}
	return lines
}

// kindAndName names an object as the comments do.
func kindAndName(obj *unstructured.Unstructured) string { return obj.GetKind() + " " + obj.GetName() }

// expectDocumented compares facts in any order with a sorted list.
func expectDocumented(t *testing.T, subject string, got []string, want ...string) {
	t.Helper()
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("%s = %q, but the package comment says %q", subject, got, want)
	}
}
