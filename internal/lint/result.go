package lint

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/repo"
)

// Result is what a run found.
type Result struct {
	// Entries are in the order of the documents. What a release renders follows that release.
	Entries []*Entry
	// Notes are lines for the summary that do not change the exit code.
	Notes []string
	// GapNotes are those of the Notes that say what a gap hid.
	GapNotes []string
	// Existing counts the findings that were removed because the base revision has them too.
	Existing int
	// Ignored counts those that an ignore removed.
	Ignored int
	// Unread are the charts with values files that no release reads.
	Unread []UnreadValues
	// Paths are those that differ from the base revision. It is nil without one.
	Paths *ChangedPaths

	// change knows the secrets of the comparison that it comes from, if any.
	change *Masker
}

// Entry is the result for one release of one resource in one cluster, or for a document without a release.
type Entry struct {
	Cluster string
	// Document is where the resource is written; with a Parent, that of the outermost one.
	Document *repo.Document
	// Parent is the release that rendered the resource, as in an app of apps.
	Parent *Entry
	// Resource names it, and is nil for a document that cannot be read.
	Resource *Resource
	// Object is the resource. It has the default namespace if its kind has a Checker.
	Object *unstructured.Unstructured
	// Release is nil for a resource that installs no chart.
	Release  *Release
	Findings []Finding
	// Hidden has a reason for each finding that Hide has removed.
	Hidden []HideReason
	State  State
	// Failure says why the check did not finish.
	Failure error
	// LeftOver says that the repository shows what its clusters get, and that none of them gets the document.
	LeftOver bool
	// Surveyed says that its cluster was only surveyed, and not checked. Its findings are then
	// mostly counted, not printed.
	Surveyed bool

	snapshot *repo.Snapshot
	siblings siblings
	// change knows the secrets of the comparison that the entry is reported in, if any.
	change *Masker
}

// State says how an entry counts when it has no error.
type State int

const (
	// Checked entries pass.
	Checked State = iota
	// Skipped entries are of a kind that nothing checks, or have an accepted gap.
	Skipped
	// Unchanged releases have the same inputs in the base revision, or a survey left them out.
	Unchanged
)

// Root returns the outermost entry: the one whose resource is written in the repository.
func (e *Entry) Root() *Entry {
	for e.Parent != nil {
		e = e.Parent
	}
	return e
}

// Application returns the name of the Application that an ApplicationSet generates for the release, if any.
func (e *Entry) Application() string {
	if e.Release == nil || e.Release.GitOps == nil {
		return ""
	}
	return e.Release.GitOps.Application
}

// Installer returns the resource that installs the release. For an ApplicationSet it is the generated Application.
func (e *Entry) Installer() *unstructured.Unstructured {
	if e.Release != nil && e.Release.GitOps != nil {
		return cmp.Or(e.Release.GitOps.Resource, e.Object)
	}
	return e.Object
}

// Locate returns where the value of a fault of the entry's resource was written.
func (e *Entry) Locate(f finding.Fault) repo.Position { return e.locate(f).Position }

func (e *Entry) locate(f finding.Fault) repo.Located {
	for at := e; at.Parent != nil; at = at.Parent {
		f = at.inParent(f)
	}
	if inFile := f.Source.Name != "" && f.Source.Kind == ""; e.Surveyed && e.Document.Built != nil && !inFile {
		return repo.Located{Fault: f} // A position in an overlay takes another build.
	}
	return repo.Located{Position: e.snapshot.Locate(e.Document, f), Fault: f}
}

// Add locates faults of the entry's resource and appends them.
func (e *Entry) Add(faults ...finding.Fault) {
	for _, f := range faults {
		e.add(f, e.locate(f))
	}
}

// AddAt appends faults whose positions are known.
func (e *Entry) AddAt(found ...repo.Located) {
	for _, f := range found {
		e.add(f.Fault, f)
	}
}

// add takes the identity from the fault as the check reported it, before it was traced through parent releases.
func (e *Entry) add(reported finding.Fault, f repo.Located) {
	f.Unchecked = cmp.Or(f.Unchecked, map[finding.Code]finding.Cause{
		finding.ChartPending:  finding.ChartUnavailable,
		finding.NotBuilt:      finding.PartNotBuilt,
		finding.RenderSkipped: finding.NotRendered,
	}[f.Code])
	if e.Release != nil && e.Release.Chart != nil && e.Release.Chart.StandIn {
		f.StandIn = true
	}

	field := cmp.Or(reported.Source.Path, reported.Field)
	message := reported.Text()
	release := ""
	if e.Release != nil && e.Release.Key.Name != "" {
		release = e.Release.Key.Name
		// Rendered objects are named after the release; the chart may be too.
		message = strings.ReplaceAll(message, release, "*")
	}
	if f.Code == finding.UnknownValue {
		message = "" // It names the chart, and one key may be given to several.
	}

	o := reported.Object
	subject := field
	if f.Code == finding.PolicyViolated {
		offender := finding.ParseOffender(reported.Value)
		o = finding.Object{}
		subject = offender.Rule + offender.Place
	}

	sum := sha256.Sum256(fmt.Appendf(nil, "%q", []string{
		e.fingerprintedCluster(),
		fmt.Sprint(e.Resource),
		e.Application(),
		release,
		string(f.Code),
		subject,
		o.Kind,
		o.Namespace,
		o.Name,
		o.Field,
	}))
	e.Findings = append(e.Findings, Finding{
		Position:    f.Position,
		Fault:       f.Fault,
		Fingerprint: hex.EncodeToString(sum[:16]),
		Topic:       field + "\x00" + message,
		reported:    reported,
	})
}

// fingerprintedCluster is empty for a file that is applied as it is. Its findings stay the same
// when its root gets or loses a cluster.
func (e *Entry) fingerprintedCluster() string {
	if e.Document.Built == nil && e.Document.ChartFolder == "" {
		return ""
	}
	if repo.GroupOf(e.Document.GetAPIVersion()) == GroupKustomize && e.Document.AppliedBy() == nil {
		return "" // So do those of the charts in an overlay that nothing applies.
	}
	return e.Cluster
}

// RenderStatus returns that of the entry's release.
func (e *Entry) RenderStatus() RenderStatus {
	if e.Release == nil {
		return NoRenderDue
	}
	return e.Release.Status
}

// HasError reports whether the entry has an error.
func (e *Entry) HasError() bool {
	return slices.ContainsFunc(e.Findings, func(f Finding) bool { return f.Severity == finding.Error })
}

// NewEntry returns an entry without findings for a document, which need not be one of the snapshot.
func NewEntry(snapshot *repo.Snapshot, d *repo.Document, checkers Checkers) *Entry {
	return &Entry{
		Cluster:  d.Cluster,
		Document: d,
		Resource: checkers.resource(&d.Unstructured),
		Object:   &d.Unstructured,
		snapshot: snapshot,
	}
}

// IsDeterministic reports whether the result depends on its inputs alone, not on the speed of the
// machine. Looking for the cause of an error in one of the operator's releases has a time limit
// too.
func (r *Result) IsDeterministic() bool {
	return !slices.ContainsFunc(r.Entries, func(e *Entry) bool {
		return (e.Release != nil && e.Release.GitOps == nil && e.HasError()) ||
			slices.ContainsFunc(e.Findings, func(f Finding) bool {
				return f.Code == finding.CheckFailed || f.Unchecked == finding.NotRendered
			})
	})
}

// AddRendered adds findings about the rendered objects of an entry, without guesses about unknown values.
func (e *Entry) AddRendered(faults ...finding.Fault) {
	if len(faults) == 0 {
		return
	}

	r := e.Release
	var unresolved []string
	for _, leaf := range r.Effective.Leaves() {
		if text, ok := leaf.Value.(string); ok && r.Check.Target.HasPlaceholder(text) {
			unresolved = append(unresolved, leaf.Origin.Field)
		}
	}

	finding.Soften(faults, finding.Because("this may change once all values are known"), func(f finding.Fault) bool {
		return (len(r.DecisiveSources) > 0 && f.NeedsMoreValues()) || slices.Contains(unresolved, f.Field)
	})
	e.Add(faults...)
}

// HasUnknownObjects reports whether the entry stands for objects that are not known: a part that was not
// built, or a release that was not rendered.
func (e *Entry) HasUnknownObjects() bool {
	return e.Document.Problem != nil || (e.Release != nil && e.Release.Rendered == nil)
}

// UnreadValues are the values files of a chart that no known release installs.
type UnreadValues struct {
	Folder string
	// Files are by environment: prod for values-prod.yaml.
	Files map[string]string
	// AppOfApps says that the chart renders Applications or HelmReleases.
	AppOfApps bool
}
