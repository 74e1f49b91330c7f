package changechecks

import (
	"cmp"
	"context"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/tools"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/repo/convention"
)

// notForClusters matches the names of files and folders that are meant to be copied or applied by hand,
// such as "b.example.yaml" and "examples/b.yaml".
var notForClusters = regexp.MustCompile(
	`(?i)(^|[/._-])(examples?|samples?|templates?|tmpl|tests?|disabled|archived?|bootstrap|manual)([/._-]|$)`,
)

// checkUnlistedManifests warns of a new manifest or overlay that no cluster gets, although it seems meant for one.
// For example, apps/b.yaml is added, but apps/kustomization.yaml does not list it.
func checkUnlistedManifests(_ context.Context, comparison *compare.Comparison) []Finding {
	head := comparison.Head

	var findings []Finding
	seen := map[string]bool{}
	for _, change := range comparison.Changes {
		node := change.After
		if node == nil || !isNewlyUnapplied(node) {
			continue
		}

		name := unappliedPath(head, node)
		if name == "" || seen[name] {
			continue
		}
		seen[name] = true

		// Only new files are reported. An overlay is new if its kustomization file is.
		file := cmp.Or(kustomizationIn(head.Snapshot.Files, name), name)
		if comparison.Base.HasPath(file) {
			continue
		}

		manifest := unappliedManifest{head: head, node: node, name: name}
		if cause := manifest.findOmission(); cause != nil {
			findings = append(findings, cause.report(node))
		}
	}

	return findings
}

// isNewlyUnapplied reports whether nothing applies a manifest that is new, or that the base applied.
func isNewlyUnapplied(node *compare.Node) bool {
	if node.Release != nil || node.Entry.Document.AppliedBy() != nil {
		return false
	}

	old := node.InOtherRevision
	return old == nil || old.Entry.Document.AppliedBy() != nil
}

// unappliedPath returns the folder of the overlay that builds an object, or the file of a plain manifest.
// It returns "" if the object does not look like a manifest for a cluster.
func unappliedPath(head *compare.Side, node *compare.Node) string {
	document := node.Entry.Document
	if document.Built != nil {
		folder := document.Built.BuiltBy
		if kustomizationIn(head.Snapshot.Files, folder) == "" {
			return ""
		}
		return folder
	}

	file, inRepository := head.Snapshot.Inside(document.File)
	if !inRepository || node.GetName() == "" || isToolConfiguration(node) {
		return ""
	}

	// With an empty layout, only the manifest itself decides, and not the rest of the repository.
	var emptyLayout lint.Layout
	if !emptyLayout.Applies(node.Entry) {
		return ""
	}

	return file
}

// isToolConfiguration reports whether an object belongs to a tool whose files only have the form of manifests.
func isToolConfiguration(node *compare.Node) bool {
	groups := []string{
		"backstage.io", "cli.kyverno.io", "chainsaw.kyverno.io", "kuttl.dev",
		"k3d.io", "eksctl.io", "kpt.dev", "skaffold",
	}
	return slices.Contains(groups, node.GroupVersionKind().Group)
}

// unappliedManifest is a new file or overlay that nothing applies.
type unappliedManifest struct {
	head *compare.Side
	// node is the first object in the file or overlay.
	node *compare.Node
	// name is the path of the file, or the folder of the overlay.
	name string
}

// omission explains why a manifest is never applied.
type omission struct {
	// name is the file or folder as the message shows it.
	name   string
	reason string
	// remedy says how to get the manifest applied.
	remedy string
	// ifIntended says how to silence the warning.
	ifIntended string
}

func (o *omission) report(node *compare.Node) Finding {
	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.ManifestNotListed,
		Message:  o.name + " is never applied: " + o.reason,
		Remedy:   o.remedy,
		Fixes:    []finding.Fix{{When: "if it is left out on purpose", Do: o.ifIntended}},
	}
	return findingAtEdit(node.Entry, editInHead(node.Entry.Document.Position("kind")), fault)
}

// findOmission returns the first likely mistake that keeps the manifest from being applied, or nil.
func (m unappliedManifest) findOmission() *omission {
	if cause := m.omittedByIncludePattern(); cause != nil {
		return cause
	}
	if cause := m.omittedByKustomization(); cause != nil {
		return cause
	}
	if m.node.Entry.Document.Built != nil {
		return m.omittedAsOverlay()
	}

	return m.omittedInSubfolder()
}

// omittedByIncludePattern finds an Application whose directory.include does not match the file.
func (m unappliedManifest) omittedByIncludePattern() *omission {
	application := m.head.Snapshot.ApplicationNotIncluding(m.name)
	if application == nil || notForClusters.MatchString(path.Base(m.name)) || tools.IsOwner(m.node.Kind) {
		return nil
	}

	return &omission{
		name:       path.Base(m.name),
		reason:     "directory.include of Application " + application.Unstructured().GetName() + " does not match it",
		remedy:     "rename the file or widen the pattern",
		ifIntended: "list it under directory.exclude",
	}
}

// omittedByKustomization finds a kustomization file above the manifest that should list it.
func (m unappliedManifest) omittedByKustomization() *omission {
	file, entry := findMissingEntry(m.head.Snapshot.Files, m.name, appliedFolder(m.node))
	if file == "" {
		return nil
	}

	return &omission{
		name:       entry,
		reason:     m.head.Snapshot.DisplayPath(file) + " does not list it",
		remedy:     "add it to resources there",
		ifIntended: "write its file name in a comment in that kustomization",
	}
}

// omittedInSubfolder finds an Application that misses a plain manifest only because it does not recurse.
func (m unappliedManifest) omittedInSubfolder() *omission {
	application, sourceDir := m.head.Snapshot.ApplicationWithoutRecurse(m.name)
	if application == nil || notForClusters.MatchString(strings.TrimPrefix(m.name, sourceDir+"/")) {
		return nil
	}

	for dir := path.Dir(m.name); dir != sourceDir; dir = path.Dir(dir) {
		if kustomizationIn(m.head.Snapshot.Files, dir) != "" || m.head.IsSourceFolder(dir) {
			return nil // The subfolder belongs to another build.
		}
	}

	if tools.IsOwner(m.node.Kind) && m.node.ID.Name == application.Root().Unstructured().GetName() {
		return nil // A root Application is applied by hand.
	}

	applicationName := application.Unstructured().GetName()
	if applicationName == "" {
		return nil
	}

	return &omission{
		name:       path.Base(m.name),
		reason:     m.noRecursionReason(applicationName, sourceDir),
		remedy:     "move the file up or set directory.recurse: true",
		ifIntended: "list it under directory.exclude",
	}
}

// omittedAsOverlay finds an Application whose plain directory has the overlay as a direct subfolder.
// directory.recurse is no remedy here, because Argo CD would then fail on the kustomization file.
func (m unappliedManifest) omittedAsOverlay() *omission {
	if tools.IsOwner(m.node.Kind) {
		return nil // An overlay with a root Application is applied by hand.
	}

	file := kustomizationIn(m.head.Snapshot.Files, m.name)
	application, sourceDir := m.head.Snapshot.ApplicationWithoutRecurse(file)
	if application == nil || sourceDir != path.Dir(m.name) || m.head.IsSourceFolder(m.name) {
		return nil
	}

	folder := path.Base(m.name)
	applicationName := application.Unstructured().GetName()
	if applicationName == "" || notForClusters.MatchString(folder) || convention.Bases.Is(folder) {
		return nil
	}

	return &omission{
		name:       folder,
		reason:     m.noRecursionReason(applicationName, sourceDir),
		remedy:     "add an Application for it",
		ifIntended: "list its files under directory.exclude",
	}
}

func (m unappliedManifest) noRecursionReason(application, sourceDir string) string {
	return "Application " + application + " does not read the subfolders of " + m.head.Snapshot.DisplayPath(sourceDir)
}

// appliedFolder returns the folder that a Flux Kustomization or an Application applies, and "" for other objects.
func appliedFolder(node *compare.Node) string {
	folder := cmp.Or(node.StringAt("spec", "path"), node.StringAt("spec", "source", "path"))
	if folder == "" || !tools.IsOwner(node.Kind) {
		return ""
	}

	return path.Join(".", folder)
}
