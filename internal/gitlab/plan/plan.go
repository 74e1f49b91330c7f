package plan

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/settings"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/policy"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Inputs is everything a plan depends on. It is a value: equal digests give equal plans.
type Inputs struct {
	// Resource is what the plan is for. Compose does not change it.
	Resource Resource
	// Target is the chart version the object asks for, or empty with VersionErr set.
	Target string
	// VersionErr is why there is no target; see version.Resolve and version.Follow.
	VersionErr error
	// Chart is the chart of the target version, or nil with ChartErr set.
	Chart *chart.Chart
	// ChartErr is why the chart cannot be opened.
	ChartErr error
	// Path are the charts that an instance that ran goes through, that of the target last; empty where it runs the target.
	Path []Hop
	// PathErr is why there is no way to the target; see version.Path.
	PathErr error
	// References are the contents of spec.chart.valuesFrom, in its order.
	References []Referenced
	// Missing are the objects it names that are not there.
	Missing []MissingObject
	// SecretFaults are about the format of the Secrets that its values name.
	SecretFaults []finding.Fault
	// Dependencies are the resources of ours it builds on.
	Dependencies Dependencies
	// Capabilities are what the cluster serves.
	Capabilities Capabilities
	// Policies are those of the cluster's administrators that are about the resource.
	Policies policy.Set
	// Settings are the operator's own.
	Settings derive.Settings
	// Audience is who reads the messages.
	Audience Audience

	// staged says that GatherStaged made the inputs.
	staged bool
}

// Referenced is one entry of spec.chart.valuesFrom with what was found there.
type Referenced struct {
	derive.Reference
	// Field is the entry, such as spec.chart.valuesFrom[1].
	Field string
	// Optional is the entry's own word.
	Optional bool
	// Identity tells two states of the object apart without telling their content.
	Identity string
	// Problem says why the entry gives no values, in a sentence without a subject; empty when it does.
	Problem string
	// Fix resolves the Problem. It is zero where the Problem says enough.
	Fix finding.Fix
	// Invalid says that the object is there and holds no table of values.
	Invalid bool
	// Unread says that the object was not read: it may be there.
	Unread bool
	// Closed says that the object exists without the label or annotation that allows reading it.
	Closed bool
	// text is the document that Tree was decoded from.
	text string
	// repeated are the keys that its text sets twice.
	repeated []values.Duplicate
	// unreadPart is the part of its text that gives no values, such as a second YAML document.
	unreadPart values.Unread
}

// Incomplete reports whether values may be missing that the object needs: those of a reference that is not there, unless it
// is optional, and those of any reference that was not read or may not be, since it may well hold values.
func (r Referenced) Incomplete() bool {
	return r.Unread || r.Closed || (r.Problem != "" && !r.Invalid && !r.Optional)
}

// Explain returns the Problem and its Fix on one line.
func (r Referenced) Explain() string {
	return finding.Fault{Message: r.Problem}.WithFix(r.Fix).Text()
}

// Plan is what a pass would do and what is wrong with it.
type Plan struct {
	Inputs
	// Release names the release.
	Release object.ReleaseKey
	// Effective are the values the chart is rendered with.
	Effective values.Effective
	// Rendered is the result of the render; nil when there is none.
	Rendered *render.Result
	// RenderErr is why there is none, when a render was tried.
	RenderErr error
	// Faults are the faults found on the way, neither sorted nor ratcheted.
	Faults []finding.Fault
	// BrokenRules are the rules of policies that refuse it, such as production/spec.validations[0], once they were checked.
	BrokenRules []string
	// Offenders identifies, as RULE#DIGEST, each object or value that breaks one of them.
	Offenders []string

	// complete says that the values were derived and could be checked, so that there is something to render.
	complete bool
	// settings are the values as GitLab's chart sees them. They are nil for another kind, and if they cannot be derived.
	settings *settings.Release
	// files is Options.Files.
	files *binding.Files
}

// Check is what the chart is checked against.
func (p *Plan) Check() chartcheck.Release {
	release := chartcheck.Release{
		Key: p.Release, Chart: p.Chart, Effective: p.Effective, Capabilities: p.Capabilities.Capabilities,
		Fields: chartcheck.Fields{Spec: "spec", Chart: "spec.version"},
		Target: objectcheck.Target{Literal: p.Audience != FileOwner, VersionAssumed: p.Audience == FileOwner && p.Capabilities.VersionAssumed},
	}
	release.StrictTypes = true
	release.UnusedRoutes = gitlabchart.UnusedRoutes(p.Resource.Object().GetAnnotations())
	release.UnknownSources = p.unknownSources()
	release.Omitted = p.omittedServers()
	// Advice that depends on hidden values would get the chart's own message withheld with it.
	mayReadAllValues := !slices.ContainsFunc(p.References, func(ref Referenced) bool { return !p.mayRead(ref) })
	if p.Release.Kind == ReleaseKindGitLabCore && mayReadAllValues {
		release.FixesFor = func(named []string) []finding.Fix { return p.ChartInput().FixesFor(named) }
	}
	release.FixesForObject = p.FixesForObject
	if siphon, ok := p.Resource.(siphonResource); ok {
		release.AsApplied = siphon.withTables
	}
	return release
}

// Request returns what the plan renders, so that it can be rendered again with live objects for lookup.
func (p *Plan) Request() render.Request { return p.Check().Request() }

// Incomplete reports whether values the object needs are not there yet, so that a fault of what is missing may be
// nobody's fault.
func (in Inputs) Incomplete() bool {
	return len(in.Resource.placeholders(in)) > 0 || slices.ContainsFunc(in.References, Referenced.Incomplete)
}

// ValuesDigest tells one set of effective values from another. Where a Secret is involved it goes by the Secret's
// identity, never by its content.
func (p Plan) ValuesDigest() string {
	open := map[string]any{}
	for _, leaf := range p.Effective.Leaves() {
		if !leaf.Origin.Sensitive {
			open[leaf.Path.String()] = leaf.Value
		}
	}
	for _, r := range p.References {
		if r.Sensitive {
			open[r.Field] = r.Identity
		}
	}
	return values.Digest(open)
}
