package gitops

import (
	"context"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Request is what a release is checked with.
type Request struct {
	Tools chartcheck.Tools
	// Chart is the one of the release, with its ValuesFiles applied.
	Chart *chart.Chart
	// Capabilities are those of the cluster.
	Capabilities render.Capabilities
	// Assumed says that the cluster may serve more than the Capabilities.
	Assumed bool
	// KubeVersionAssumed says that the Kubernetes version is a default, not that of the cluster.
	KubeVersionAssumed bool
	// Flux is the release of helm-controller, for a HelmRelease.
	Flux flux.Version
	// NoRender leaves the templates out.
	NoRender bool
	// ForOwner says that the reader of the faults has the files of the release; see values.Effective.ForOwner.
	ForOwner bool
}

// defaultReleaseName stands in for a name that is not known, as in "helm template".
const defaultReleaseName = "release-name"

// Checked is what was found.
type Checked struct {
	Values
	// Rendered is nil where the values are refused before.
	Rendered *render.Result
	// Input and Tools are what the release was rendered with, so that it can be rendered again with other values.
	Input chartcheck.Release
	Tools chartcheck.Tools

	// standIns are those that Effective has got, because the chart does not render with a placeholder.
	standIns []standIn
}

// Check checks the values of a release against its chart. What a value that is not known may cause is a warning. The error says that
// the check itself could not be made.
func (r Release) Check(ctx context.Context, req Request) (Checked, error) {
	out := Checked{Values: r.Values(req.Chart)}
	if out.hasUnparsedFile {
		req.NoRender = true // The templates would ask for values that the file sets.
	}
	if req.ForOwner {
		out.Effective = out.Effective.ForOwner()
	}
	release := chartcheck.Release{
		Key: r.Key, Chart: req.Chart, Effective: out.Effective, Capabilities: r.capabilities(req.Capabilities), Fields: r.Fields,
		Applier: r.Applier, Helm3: r.Helm3, Target: r.target(req.Flux),
		Published: r.Chart.Files == nil, Patched: r.PostRender.patches(), UnknownSources: out.Unknown,
	}
	if r.Applier == chartcheck.Flux {
		release.SkippedHooks = flux.HelmRelease{Resource: r.Resource}.SkippedHooks()
	}
	if r.Applier == chartcheck.HelmCommand {
		release.SkippedHooks = helm.CommandOf(r.Resource).SkippedHooks()
		out.Faults = append(out.Faults, r.checkChartAPIVersion(req.Chart)...)
	}
	release.Target.KubeVersion, release.Target.VersionAssumed = req.Capabilities.KubeVersion, req.KubeVersionAssumed
	if undecided(r.Key.Name, true) {
		release.Key.Name = defaultReleaseName
	}
	gitlab, isGitLab := r.GitLabInput(req.Tools, release, out.Unknown)
	if isGitLab {
		release.StrictTypes = true
		release.UnusedRoutes = gitlabchart.UnusedRoutes(gitlab.Installer.Annotations)
		release.FixesFor = gitlab.FixesFor
		release.FixesForObject = gitlab.Current.FixesForObject
	}
	prober, probes := proberOf(req.Tools.Renderer)
	judged, err := r.judge(ctx, req, release, out.Values)
	found := judged.faults
	if err == nil && probes && !req.NoRender {
		found, err = judged.release.Confirmed(ctx, req.Tools, prober, found)
	}
	if err != nil {
		return Checked{}, err
	}
	found = append(found, req.Tools.Schemas.IgnoredConditions(req.Chart, release.Effective)...)
	found = withoutGapsOfRefusedSchemas(append(found, r.schemaFileFaults(req, release, out.Values)...))
	out.Rendered, out.Input, out.Tools = judged.rendered, judged.release, req.Tools
	if !r.failsWithAnyContent(ctx, req, judged, out.Values) {
		found = out.lowerForUnknownSources(found)
	}
	if isGitLab {
		out.Input.StrictTypes = len(judged.standIns) == 0 // A stand-in for an unknown number may be a text.
		out.Input.FixesFor = nil                          // Callers render the input again with other values.
		out.Input.FixesForObject = nil
		gitlab.Current.Rendered = out.Rendered
		found = append(found, gitlabchart.Check(gitlab, gitlabchart.OfValues, gitlabchart.OfVersions, gitlabchart.OfObjects)...)
		found = finding.WithoutRepeatedRenderErrors(found)
		found = gitlabchart.WithoutRepeatedImageGlobals(found)
		found = gitlabchart.WithoutRepeatedMemoryLimits(found)
	}
	if out.hasUnparsedFile {
		found = slices.DeleteFunc(found, finding.Fault.NeedsMoreValues)
	}
	out.Faults = append(out.Faults, chartcheck.Masked(found, out.Effective, r.Key.Name, r.Key.Namespace, req.Chart.Ref.Name)...)
	out.Effective, out.standIns = judged.release.Effective, judged.standIns
	return out, nil
}

// proberOf returns what probes the templates, without the post-renderers: those are not given the values.
func proberOf(renderer chartcheck.Renderer) (chartcheck.Prober, bool) {
	if patched, ok := renderer.(*postRenderer); ok {
		renderer = patched.Renderer
	}
	prober, ok := renderer.(chartcheck.Prober)
	return prober, ok
}

// capabilities are those of the cluster, or what the resource says instead. Helm adds its APIs to those of Kubernetes itself.
func (r Release) capabilities(cluster render.Capabilities) render.Capabilities {
	if r.KubeVersion != "" {
		cluster.KubeVersion = r.KubeVersion
	}
	if len(r.APIVersions) > 0 {
		cluster.APIVersions = slices.Concat(render.BuiltIn(cluster.KubeVersion).APIVersions, r.APIVersions)
	}
	return cluster
}

// judge asks the schemas of the chart, and its templates where those certainly refuse nothing.
func (r Release) judge(ctx context.Context, req Request, release chartcheck.Release, known Values) (attempt, error) {
	unknown := unknownValues(release.Effective, values.Placeholders{Variables: !release.Target.Literal, Marks: r.Application != "", NoPlugins: release.Target.NoPlugins})
	found, usable, err := r.checkValues(ctx, req, release, unknown)
	if len(known.Concealed) > 0 {
		found = Provisional(found, known.Missing)
	}
	out := attempt{release: release, faults: found}
	if err != nil || !usable || req.NoRender || finding.Refused(found) {
		return out, err
	}
	if out, err = r.renderDespite(ctx, req, release, unknown, known.Concealed); err != nil {
		return out, err
	}
	// What the templates make of a replaced map or an absent value is told with it.
	found = slices.DeleteFunc(found, func(f finding.Fault) bool {
		isAssumed := len(out.standIns) > 0 && f.NeedsMoreValues()
		if f.Code != finding.TableReplaced && !isAssumed {
			return false
		}
		return slices.ContainsFunc(out.faults, func(s finding.Fault) bool { return s.Field == f.Field })
	})
	out.faults = append(found, out.faults...)
	return out, nil
}

// checkValues asks the schemas of the chart. What they say only because of an unknown value is no error.
func (r Release) checkValues(ctx context.Context, req Request, release chartcheck.Release, unknown unknownPaths) ([]finding.Fault, bool, error) {
	found, usable, err := release.CheckValues(ctx, req.Tools)
	if found = r.tolerated(found); err != nil || len(unknown.leaves) == 0 || !finding.Refused(found) {
		return found, usable, err
	}
	release.Effective = release.Effective.Without(unknown.leaves...)
	without, _, err := release.CheckValues(ctx, req.Tools)
	return softened(found, without, unknown.fields), usable, err
}

// renderDespite renders a release with values that are not known. If the chart refuses their placeholders, it tries other stand-ins.
func (r Release) renderDespite(ctx context.Context, req Request, release chartcheck.Release, unknown unknownPaths, concealed []string) (attempt, error) {
	out, err := r.attemptWith(ctx, req, attempt{release: release})
	switch {
	case err != nil || !finding.Refused(out.faults):
	case out.rendered == nil && len(concealed) > 0:
		out, err = r.fillRequired(ctx, req, out, concealed)
	default:
		out, err = r.replaceUnknown(ctx, req, out)
	}
	if err != nil || len(unknown.leaves) == 0 || !finding.Refused(out.faults) {
		return out, err
	}
	written := release.Effective
	release.Effective = out.release.Effective.Without(unknown.leaves...)
	without, err := r.attemptWith(ctx, req, attempt{release: release})
	if err == nil && out.rendered != nil && without.rendered == nil { // The chart requires them.
		without.faults, err = r.faultsOfKnownValues(ctx, req, out, unknown)
	}
	correctBlame(req.Tools, out, without.faults, unknown)
	if out.faults = softened(out.faults, without.faults, unknown.fields); out.rendered == nil {
		out.faults = r.askForExample(out.faults, written, unknown)
	}
	return out, err
}

// tolerated turns into warnings what does not stop the controller of the release.
// A schema that the controller never reads leaves no gap in the check.
func (r Release) tolerated(faults []finding.Fault) []finding.Fault {
	faults = slices.DeleteFunc(faults, func(f finding.Fault) bool {
		return f.Code == finding.SchemaUnreadable && r.alwaysSkipsSchema()
	})
	finding.Soften(faults, finding.Because("the release skips schema validation"), func(f finding.Fault) bool {
		return r.SkipsSchema && f.Code == finding.SchemaViolation
	})
	return finding.Soften(faults, finding.Because("the last one is applied"), func(f finding.Fault) bool {
		return r.KeepsLast && f.Code == finding.DuplicateObject
	})
}

// render renders a release. If that fails for what is only assumed about the cluster, the release gets the capabilities that it needs.
func (r Release) render(ctx context.Context, req Request, release *chartcheck.Release) (*render.Result, []finding.Fault, error) {
	rendered, faults, err := release.Render(ctx, req.Tools)
	assumed := chartcheck.Assumed{APIs: req.Assumed && len(r.APIVersions) == 0, KubeVersion: req.KubeVersionAssumed && r.KubeVersion == ""}
	if fitted, ok := release.Fitted(ctx, req.Tools, assumed, err); ok {
		rendered, faults, err = fitted.Render(ctx, req.Tools)
		faults = append(faults, fitted.VersionWarning(release.Capabilities.KubeVersion)...)
		*release = fitted
	}
	return rendered, release.AfterLookup(faults, err), err
}

// variables are the values that something else than the files decides.
func variables(effective values.Effective, placeholders values.Placeholders) []values.Path {
	var out []values.Path
	for _, leaf := range effective.Leaves() {
		if placeholders.In(leaf.Value) {
			out = append(out, leaf.Path)
		}
	}
	return out
}

func undecided(value any, marked bool) bool {
	return values.Placeholders{Variables: true, Marks: marked}.In(value)
}

// unknownPaths are the values that something else than the files decides.
type unknownPaths struct {
	// leaves have a whole list for an unknown item, and fields name both.
	leaves []values.Path
	fields []string
}

func unknownValues(effective values.Effective, placeholders values.Placeholders) unknownPaths {
	out := unknownPaths{leaves: variables(effective, placeholders)}
	for _, leaf := range out.leaves {
		out.fields = append(out.fields, effective.Origin(leaf).Field)
		value, _ := effective.Lookup(leaf)
		for at, text := range values.All[string](value, leaf) {
			if placeholders.In(text) {
				out.fields = append(out.fields, effective.Origin(at).Field)
			}
		}
	}
	return out
}

// softened drops what is said of a value that is not known, and turns into warnings what is gone without those.
func softened(faults, without []finding.Fault, unknown []string) []finding.Fault {
	type sentence struct{ field, message string }
	said := map[sentence]bool{}
	for _, f := range without {
		said[sentence{f.Field, f.Statement()}] = true
	}
	uncertain := func(f finding.Fault) bool {
		return f.Severity == finding.Error && !said[sentence{f.Field, f.Statement()}]
	}
	faults = slices.DeleteFunc(faults, func(f finding.Fault) bool { return uncertain(f) && slices.Contains(unknown, f.Field) })
	return finding.Soften(faults, finding.Because("this may change once the variables of the values are known"), uncertain)
}

// Provisional turns into warnings what values that are missing here may resolve: a key that is not set, and what the templates say.
func Provisional(faults []finding.Fault, missing []string) []finding.Fault {
	return finding.Soften(faults, finding.Because("this may change once "+strings.Join(missing, ", ")+" is known"), func(f finding.Fault) bool {
		return len(missing) > 0 && (f.NeedsMoreValues() || f.Code == finding.RenderFailed || f.Code == finding.DuplicateObject)
	})
}
