package changechecks

import (
	"context"
	"errors"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/helm"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/render"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// upgradeFaults returns what fails in the upgrade of a Flux release, which was checked as an install.
func upgradeFaults(ctx context.Context, c *compare.Comparison) []Finding {
	var out []Finding
	for _, r := range c.Head.Releases {
		if r.HasSameInputs || !r.Applier.RunsHelm() || r.Chart == nil {
			continue
		}
		out = append(out, skippedSchema(ctx, r)...)
		switch {
		case r.Upgrade == nil || r.InOtherRevision == nil:
		case r.Upgrade.Err == nil:
			out = append(out, upgradeFindings(r, refusedOnUpgrade(ctx, r), "")...)
		case r.Upgrade.Installed != nil && !needsLookup(r.Upgrade.Err): // Otherwise the failure of the install is reported.
			out = append(
				out,
				upgradeFindings(r, r.Check.Failure(r.Tools, r.Upgrade.Err), unansweredLookupCondition(r, r.InOtherRevision))...)
		case r.Upgrade.Installed != nil && isUpgradedByHelmCommand(r):
			out = append(out, failedLookup(r)...)
		}
	}

	return append(out, installOnlyObjects(c)...)
}

func needsLookup(err error) bool {
	failure, failed := errors.AsType[*render.Error](err)
	return failed && failure.AfterLookup
}

// comparedAsInstalls returns a note on the releases whose upgrade cannot be rendered without a cluster.
func comparedAsInstalls(c *compare.Comparison) []string {
	var names []string
	for _, r := range c.Head.Releases {
		isInstalled := r.Upgrade != nil && r.Upgrade.Installed != nil
		if isInstalled && needsLookup(r.Upgrade.Err) && !isUpgradedByHelmCommand(r) {
			names = append(names, r.Resource.String())
		}
	}
	if len(names) == 0 {
		return nil
	}
	slices.Sort(names)
	return []string{
		"compared as installs, because their upgrades look up live objects: " + joinNames(slices.Compact(names)),
	}
}

// skippedSchema makes errors of the schema violations of a release that skips validation only for
// the action that does not run.
func skippedSchema(ctx context.Context, r *compare.ReleaseNode) []Finding {
	action := "upgrade"
	other := "install"
	switch {
	case r.InOtherRevision == nil || r.InOtherRevision.ReinstallField() != "":
		action, other = other, action
	case r.Upgrade == nil:
		return nil
	}

	skips := func(action string) bool { return r.Resource.IsTrueAt("spec", action, "disableSchemaValidation") }
	if skips(action) || !skips(other) {
		return nil
	}

	faults, _, err := r.Check.CheckValues(ctx, r.Tools)
	if err != nil {
		return []Finding{{Entry: r.Entry, Failure: err}}
	}

	var out []Finding
	for _, f := range faults {
		if f.Code == finding.SchemaViolation && f.Severity == finding.Error {
			f = f.WithNote("this change is an " + action + ", and only spec." + other + " skips schema validation")
			out = append(out, Finding{Fault: f, Entry: r.Entry, Rendered: true}.covering(r.Resource))
		}
	}

	return out
}

// dependsOnInstallMethod holds for what only server-side apply refuses in a release that exists.
// Flux upgrades a release the way it was installed, which the repository does not show.
func dependsOnInstallMethod(r *compare.ReleaseNode, f lint.Finding) bool {
	return r.InOtherRevision != nil && f.DependsOnInstall
}

// onlyAtInstall reports whether the upgrade of a release does not render or apply what a finding is about.
func onlyAtInstall(r *compare.ReleaseNode, f lint.Finding) bool {
	if r.Upgrade == nil || r.Upgrade.Err != nil || f.Transition {
		return false
	}
	notRendered := f.Code == finding.RenderFailed && r.Upgrade.Installed == nil
	notApplied := f.Code == finding.ObjectInvalid && f.Others == 0 && appliedOnlyOnInstall(r, f.Object)
	return notRendered || notApplied
}

func appliedOnlyOnInstall(r *compare.ReleaseNode, o finding.Object) bool {
	named := func(u *unstructured.Unstructured) bool { return u.GetKind() == o.Kind && u.GetName() == o.Name }
	// A name may be masked, or differ in each render.
	if r.Upgrade.Installed == nil || !slices.ContainsFunc(r.Upgrade.Installed.WithHooks(), named) {
		return false
	}
	return !slices.ContainsFunc(r.Objects, func(n *compare.Node) bool {
		same := named(n.Unstructured) || named(asInstalled(n))
		return same && appliedOnUpgrade(n)
	})
}

func appliedOnUpgrade(n *compare.Node) bool {
	h := helm.HookOf(n.Unstructured, n.Release.Check.SkippedHooks)
	return h.Annotation == "" || h.OnUpdate
}

// refusedOnUpgrade returns the errors in the objects that only an upgrade renders in this form.
func refusedOnUpgrade(ctx context.Context, r *compare.ReleaseNode) []finding.Fault {
	install := render.Result{}
	if r.Upgrade.Installed != nil {
		install = *r.Upgrade.Installed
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

	known := r.Entry.Release.Check.Refused(ctx, r.Tools, install)
	return slices.DeleteFunc(faults, func(f finding.Fault) bool {
		return slices.ContainsFunc(known, func(k finding.Fault) bool {
			return k.Object.Template == f.Object.Template && k.Object.Field == f.Object.Field
		})
	})
}

// unansweredLookupCondition returns a condition if the templates ask for an object that only the cluster knows.
func unansweredLookupCondition(r, running *compare.ReleaseNode) string {
	live := running.LiveObjects()
	if slices.ContainsFunc(r.Rendered.Lookups, func(key render.LookupKey) bool { return live[key] == nil }) {
		return "what the chart looks up in the cluster prevents it"
	}
	return ""
}

// upgradeFindings returns what only an upgrade shows, at the edit that starts the upgrade.
func upgradeFindings(r *compare.ReleaseNode, faults []finding.Fault, unless string) []Finding {
	if len(faults) == 0 {
		return nil
	}
	at := (&compare.Upgrade{Before: r.InOtherRevision, After: r}).TriggeringEdit()
	faults = upgradeFailures(r, faults, unless)
	out := make([]Finding, len(faults))
	for i, f := range faults {
		out[i] = findingAtEdit(r.Entry, at, f)
	}
	return out
}

// upgradeFailures words the faults that only an upgrade has, and lowers them if something unknown may prevent them.
func upgradeFailures(r *compare.ReleaseNode, faults []finding.Fault, unless string) (out []finding.Fault) {
	// DecisiveSources covers the stand-ins of target paths.
	hasPlaceholder := func(leaf values.Leaf) bool {
		return leaf.Value != values.UnknownText && r.Resource.HasPlaceholder(leaf.Value)
	}

	if len(r.DecisiveSources) > 0 {
		unless = "the values of " + r.DecisiveSources[0] + " prevent it"
	} else if slices.ContainsFunc(r.Effective.Leaves(), hasPlaceholder) {
		unless = "a value that only the cluster knows prevents it"
	}

	for _, f := range chartcheck.Masked(faults, r.Effective, r.Key.Name, r.Key.Namespace, r.Chart.Ref.Name) {
		if f.Severity == finding.Error {
			f.Message = "the upgrade fails, although an install would not: " + f.Message
			if unless != "" {
				f = f.Lower(finding.Unless(unless))
			}
		}
		out = append(out, f)
	}

	return out
}
