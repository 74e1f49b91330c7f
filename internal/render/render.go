package render

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/object"
)

// Request is everything a render depends on. Render changes none of it.
type Request struct {
	// Release is the resource the objects belong to; its name and namespace are the release's in the templates.
	Release object.ReleaseKey
	// Chart is what to render.
	Chart *chart.Chart
	// Values are the effective values above the chart's own defaults. Numbers reach the templates as float64, as Helm
	// reads them from a file, whatever type they have here.
	Values map[string]any
	// Integers are the Values that stay integers. The operator's render processes do not get them.
	Integers []Integer
	// Capabilities are what the cluster serves; they replace Helm's own defaults.
	Capabilities Capabilities
	// Found holds the live objects that lookup may return, as a client decodes them. A lookup of anything else finds
	// nothing. A key without a name answers a lookup of a list.
	Found map[LookupKey]map[string]any
	// Limits bound what the render may produce. A zero field takes its default.
	Limits Limits
	// IgnoreRefusals turns the template functions fail and required off, to see what a chart makes of refused values.
	IgnoreRefusals bool
	// Helm4 renders as Flux, Argo CD and Kustomize do. The operator's own releases use Helm 3, and so does package sandbox.
	Helm4 bool
	// ForArgoCD says that Helm 3 renders for Argo CD, so that the limits and lookups are not those of the operator.
	ForArgoCD bool
	// KeepNulls leaves the nulls in objects and hooks, for a post-renderer that patches them. Package sandbox ignores it.
	KeepNulls bool
	// Print asks for Result.Printed. Package sandbox ignores it.
	Print *PrintFlags
	// Revision is .Release.Revision, for Helm 4 only. Above 1 the templates see an upgrade; zero is an install.
	Revision int
	// ClockOffset is added to the time that the templates see. Package sandbox ignores it.
	ClockOffset time.Duration

	probe bool // set by Probe
}

// Limits bound what a render may produce.
type Limits struct {
	// Output is the number of bytes all rendered templates may have together.
	Output int
	// Documents is the number of objects a release may have.
	Documents int
	// Size is about how much memory its objects may take in the process that applies them, in bytes.
	Size int
	// Lookups is the number of objects the templates may look up. Each is a request to the API server.
	Lookups int
}

// DefaultLimits returns the bounds of a release: 100 MiB of text, 20,000 documents, 1,000 lookups, and 32 MiB of memory,
// which is more than twice what a large GitLab takes.
func DefaultLimits() Limits {
	return Limits{Output: 100 << 20, Documents: 20_000, Lookups: 1000, Size: 32 << 20}
}

// withDefaults fills what was left zero.
func (l Limits) withDefaults() Limits {
	d := DefaultLimits()
	if l.Output <= 0 {
		l.Output = d.Output
	}
	if l.Documents <= 0 {
		l.Documents = d.Documents
	}
	if l.Size <= 0 {
		l.Size = d.Size
	}
	if l.Lookups <= 0 {
		l.Lookups = d.Lookups
	}
	return l
}

// LookupKey names what a template asked the cluster for through lookup. Without a Name it is a list.
type LookupKey struct {
	APIVersion string
	Kind       string
	Namespace  string
	Name       string
}

// Result is what a render gives. It shares nothing with the Request and belongs to the caller.
type Result struct {
	// Objects are in install order. They carry the release labels, have no nulls in their maps, and have a namespace
	// only where the chart wrote one. Definitions and RBAC that a template renders are among them: to leave those out
	// is the decision of who applies.
	Objects []*unstructured.Unstructured
	// Hooks are in the order in which they run. Test hooks are not among them.
	Hooks []Hook
	// Definitions come from the crds folders of the chart and its enabled subcharts. They carry no release labels.
	// Except for the operator, renders share their content, which must not be changed.
	Definitions []*unstructured.Unstructured
	// Notes is the text of the chart's own NOTES.txt. The notes of subcharts are evaluated, so that they can refuse
	// the values, and dropped.
	Notes string
	// AppVersion is the version of the application, without a leading v.
	AppVersion string
	// Warnings tell of documents that were dropped, and of those that say two things at once.
	Warnings []Warning
	// Lookups are what the templates asked the cluster for, sorted and each once.
	Lookups []LookupKey
	// Templates has the file that each object, hook and definition comes from, from the chart's name on. It must not be changed.
	Templates map[object.Ref]string
	// LookedUp names the templates that called lookup, for Helm 4 only. Volatile says that one used randomness or the clock.
	LookedUp []string
	Volatile bool
	// Printed is the text behind the objects, if the request asks for it. It must not be changed.
	Printed []Printed `json:",omitempty"`
}

// Hook is an object that runs at an event of the release instead of belonging to it.
type Hook struct {
	// Object carries the release labels, as every object does.
	Object *unstructured.Unstructured
	// Events are the events it runs at, such as pre-install, in the order of the annotation.
	Events []string
	// Weight is its place among the hooks of an event; lower runs first.
	Weight int
	// DeletePolicies are never empty: without any in the chart it is before-hook-creation.
	DeletePolicies []string
}

// WarningReason says what a warning is about.
type WarningReason string

const (
	// UnknownHookEvent is a hook for an event that does not exist. It is dropped; it never runs under Helm either.
	UnknownHookEvent WarningReason = "UnknownHookEvent"
	// DuplicateKey is an object with a key that is set twice in one map, such as a label that both the chart and the values
	// set. The last value is used, as Helm and the API server do.
	DuplicateKey WarningReason = "DuplicateKey"
)

// Warning tells of a document that does not say what its author may think.
type Warning struct {
	Reason WarningReason
	// Template is the path of the template within the chart.
	Template string
	// Object is the one it is about.
	Object object.Ref
	// Text says in plain words what was found.
	Text string
	// Keys are those of a DuplicateKey, as Text quotes them.
	Keys []string `json:",omitempty"`
	// Places lists them with their lines.
	Places string `json:",omitempty"`
}

// Render renders a chart once; who renders the same chart again keeps a Prepared. Values are not checked against the
// chart's schema here. A failure is an *Error.
//
// When ctx ends first, Render returns an Error of kind Canceled at once, but a loop that writes nothing cannot be stopped:
// it goes on in a goroutine of its own, on copies nobody else sees, until its templates are through. A program that ends
// soon can bear that; a server renders through package sandbox.
func Render(ctx context.Context, req Request) (Result, error) {
	prepared, err := Prepare(req.Chart)
	if err != nil {
		return Result{}, err
	}
	return prepared.Render(ctx, req)
}

func canceled() *Error {
	return &Error{Kind: Canceled, Text: "the render was stopped before it was through"}
}
