package compare

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/kube/object"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// reportUpgradeFaults corrects the findings of a Flux release, which was checked as an install, for what Flux does with it now.
func (c *Comparison) reportUpgradeFaults(ctx context.Context) {
	var notRendered []string
	for _, r := range c.head.releases {
		if r.same || r.Applier != chartcheck.Flux || r.Chart == nil {
			continue
		}
		c.reportSkippedSchema(ctx, r)
		if r.upgrade == nil || r.twin == nil {
			continue
		}
		failure, _ := errors.AsType[*render.Error](r.upgrade.err)
		switch {
		case r.upgrade.err == nil:
			softenInstallFaults(r)
			c.reportAtUpgrade(r, r.refusedOnUpgrade(ctx), "")
		case r.upgrade.installed == nil: // The failure of the install is reported.
		case failure != nil && failure.AfterLookup:
			notRendered = append(notRendered, r.resource.String())
		default:
			c.reportAtUpgrade(r, r.Check.Failure(r.Tools, r.upgrade.err), r.unansweredLookup())
		}
	}
	c.reportInstallOnly()
	if len(notRendered) > 0 {
		slices.Sort(notRendered)
		c.Result.Notes = append(c.Result.Notes, c.masker().Known("compared as installs, because their upgrades look up live objects: "+listed(slices.Compact(notRendered))))
	}
}

// reportSkippedSchema makes errors of the schema violations of a release that skips validation only for the action that does not run.
func (c *Comparison) reportSkippedSchema(ctx context.Context, r *release) {
	action, other := "upgrade", "install"
	switch {
	case r.twin == nil || reinstalledFor(r.twin) != "":
		action, other = other, action
	case r.upgrade == nil:
		return
	}
	skips := func(action string) bool { return r.resource.enabled("spec", action, "disableSchemaValidation") }
	if skips(action) || !skips(other) {
		return
	}
	faults, _, err := r.Check.CheckValues(ctx, r.Tools)
	if err != nil {
		r.entry.Failure = err
		return
	}
	faults = slices.DeleteFunc(faults, func(f finding.Fault) bool { return f.Code != finding.SchemaViolation || f.Severity != finding.Error })
	for i := range faults {
		faults[i].Message += "; this change is an " + action + ", and only spec." + other + " skips schema validation"
	}
	r.entry.Findings = slices.DeleteFunc(r.entry.Findings, func(known lint.Finding) bool {
		return known.Code == finding.SchemaViolation && slices.ContainsFunc(faults, func(f finding.Fault) bool { return f.Field == known.Reported().Field })
	})
	r.entry.AddRendered(faults...)
}

// softenInstallFaults turns into warnings the errors in what an upgrade does not render or apply.
func softenInstallFaults(r *release) {
	for i, f := range r.entry.Findings {
		onlyInstall := f.Code == finding.RenderFailed && r.upgrade.installed == nil
		if f.Code == finding.ObjectInvalid && !strings.HasSuffix(f.Message, "more like it") {
			onlyInstall = r.appliedOnlyOnInstall(f.Object)
		}
		if f.Severity == finding.Error && onlyInstall {
			r.entry.Findings[i].Severity = finding.Warning
			r.entry.Findings[i].Message += "; the upgrade of the running release is not affected, but an install on a new cluster fails"
		}
	}
}

func (r *release) appliedOnlyOnInstall(o finding.Object) bool {
	named := func(u *unstructured.Unstructured) bool { return u.GetKind() == o.Kind && u.GetName() == o.Name }
	// A name may be masked, or differ in each render.
	if r.upgrade.installed == nil || !slices.ContainsFunc(r.upgrade.installed.WithHooks(), named) {
		return false
	}
	return !slices.ContainsFunc(r.objects, func(n *node) bool {
		return (named(n.Unstructured) || n.installed != nil && named(n.installed)) && n.appliedOnUpgrade()
	})
}

func (n *node) appliedOnUpgrade() bool {
	h := helm.HookOf(n.Unstructured, n.release.Check.SkippedHooks)
	return h.Annotation == "" || h.OnUpdate
}

// refusedOnUpgrade returns the errors in the objects that only an upgrade renders in this form.
func (r *release) refusedOnUpgrade(ctx context.Context) []finding.Fault {
	install := render.Result{}
	if r.upgrade.installed != nil {
		install = *r.upgrade.installed
	}
	installed := map[object.Ref]map[string]any{}
	for _, u := range install.WithHooks() {
		installed[object.RefOf(u)] = u.Object
	}
	same := func(u *unstructured.Unstructured) bool {
		return reflect.DeepEqual(installed[object.RefOf(u)], u.Object)
	}
	differing := *r.Rendered
	differing.Objects = slices.DeleteFunc(slices.Clone(differing.Objects), same)
	differing.Hooks = slices.DeleteFunc(slices.Clone(differing.Hooks), func(h render.Hook) bool {
		return same(h.Object) || !helm.HookOf(h.Object, r.Check.SkippedHooks).OnUpdate
	})
	faults := r.Check.Refused(ctx, r.Tools, differing)
	if len(faults) == 0 {
		return nil
	}
	known := r.entry.Release.Check.Refused(ctx, r.Tools, install)
	return slices.DeleteFunc(faults, func(f finding.Fault) bool {
		return slices.ContainsFunc(known, func(k finding.Fault) bool {
			return k.Object.Template == f.Object.Template && k.Object.Field == f.Object.Field
		})
	})
}

// unansweredLookup returns a condition if the templates ask for an object that only the cluster knows.
func (r *release) unansweredLookup() string {
	live := r.twin.liveObjects()
	if slices.ContainsFunc(r.Rendered.Lookups, func(key render.LookupKey) bool { return live[key] == nil }) {
		return "what the chart looks up in the cluster prevents it"
	}
	return ""
}

// reportAtUpgrade adds what only an upgrade shows, at the edit that starts the upgrade.
func (c *Comparison) reportAtUpgrade(r *release, faults []finding.Fault, unless string) {
	if len(faults) == 0 {
		return
	}
	if len(r.Missing) > 0 {
		unless = "the values of " + r.Missing[0] + " prevent it"
	} else if slices.ContainsFunc(r.Effective.Leaves(), func(leaf values.Leaf) bool { return r.resource.placeholder(leaf.Value) }) {
		unless = "a value that only the cluster knows prevents it"
	}
	at := (&upgrade{before: r.twin, after: r}).trigger()
	for _, f := range chartcheck.Masked(faults, r.Effective, r.Key.Name, r.Key.Namespace, r.Chart.Ref.Name) {
		if f.Severity == finding.Error {
			f.Message = "the upgrade fails, although an install would not: " + f.Message
			if unless != "" {
				f.Severity, f.Message = finding.Warning, f.Message+", unless "+unless
			}
		}
		c.report(r.entry, at, f)
	}
}

// trigger returns an edit that makes Flux upgrade the release.
func (u *upgrade) trigger() edit {
	if written, _ := u.changedValues(); len(written) > 0 {
		return u.edits(written[0], diff.Field{})[0]
	}
	if u.chartChanged() {
		return u.chartEdit("", diff.Field{})
	}
	if field := changedSetting(u.before, u.after); field != "" {
		return u.after.fieldEdit(field)
	}
	return editAt(u.after.entry.Locate(u.after.chartFault()), false)
}
