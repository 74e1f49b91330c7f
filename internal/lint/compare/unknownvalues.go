package compare

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// trialText replaces the stand-in of an unknown value, to show which fields are made of that value.
const trialText = "another0"

// valueTrial is the effect of another content of an unknown value.
type valueTrial struct {
	source string
	// effect is nil if the chart refuses that content.
	effect *effect
}

// newUpgrade returns an Upgrade that makes its trial renders only once a finding needs them.
func newUpgrade(ctx context.Context, before, after *ReleaseNode) *Upgrade {
	u := &Upgrade{Before: before, After: after}
	u.valueTrials = sync.OnceValue(func() []valueTrial {
		return slices.Concat(after.tryUnknownValues(ctx), before.tryUnknownValues(ctx))
	})
	u.inputsBehind = func(n *Node, f *diff.Field) []Input {
		var inputs []Input
		for _, p := range u.responsibleProbes(ctx, n, f) {
			inputs = append(inputs, p.inputs...)
		}

		return inputs
	}

	return u
}

// tryUnknownValues renders a release with other contents of each single value that is not known.
func (r *ReleaseNode) tryUnknownValues(ctx context.Context) []valueTrial {
	var trials []valueTrial
	for _, source := range r.UnknownSources {
		if source.IsFile() {
			continue
		}

		choices := append([]any{trialText}, chartcheck.UseOf(r.Tools, r.Chart, source.Path).Choices...)
		for _, choice := range choices[:min(len(choices), maxProbes)] {
			result := r.trialRender(ctx, r.Chart, r.Effective.With(source.Path, choice))
			trials = append(trials, valueTrial{source: source.Name, effect: result})
		}
	}

	return trials
}

// SourceThatMayPrevent names an unknown source of values that can prevent the change of some fields of an object.
// Without fields, it is about the object as a whole. The name is empty if no source can.
func (u *Upgrade) SourceThatMayPrevent(n *Node, fields []diff.Field) string {
	for _, source := range slices.Concat(u.After.UnknownSources, u.Before.UnknownSources) {
		if source.IsFile() && u.fileMayPrevent(source, n, fields) {
			return source.Name
		}
	}

	if n.Stage == InstallOnly { // The trials render an upgrade, which never has this object.
		return cmp.Or(u.Before.DecisiveSources...)
	}

	for _, trial := range u.valueTrials() {
		if trial.mayPrevent(n, fields) {
			return trial.source
		}
	}

	return ""
}

func (t valueTrial) mayPrevent(n *Node, fields []diff.Field) bool {
	if t.effect == nil {
		return false
	}

	if len(fields) == 0 && n.InOtherRevision != nil {
		fields = diff.Fields(n.InOtherRevision.Object, n.Object)
	}

	changesField := slices.ContainsFunc(fields, func(f diff.Field) bool { return t.effect.undoes(n, &f) })

	return t.effect.toggled[n.ID] || changesField || changesToolAnnotation(t.effect.fields[n.ID])
}

// toolAnnotation matches the field of an annotation that Helm, Flux or Argo CD reads.
var toolAnnotation = regexp.MustCompile(`^metadata\.annotations.*\b(helm\.sh|fluxcd\.io|argoproj\.io)/`)

// changesToolAnnotation reports whether the changed fields may have an annotation that keeps an object or makes it a
// hook. Other annotations, such as the checksum of a password, prevent nothing.
func changesToolAnnotation(changed diff.Index) bool {
	if changed["metadata.annotations"] { // The whole map is added or removed.
		return true
	}

	for field := range changed {
		if toolAnnotation.MatchString(field) {
			return true
		}
	}

	return false
}

// fileMayPrevent is false only if the edited values that cause a change win over the file.
func (u *Upgrade) fileMayPrevent(file values.UnknownSource, n *Node, fields []diff.Field) bool {
	if len(fields) > 0 {
		return slices.ContainsFunc(fields, func(f diff.Field) bool { return !winOver(file, u.inputsBehind(n, &f)) })
	}

	isRemoved := n.Side.IsBase && n.InOtherRevision == nil
	if !isRemoved || u.ChartChanged() {
		return true
	}

	inputs := u.inputsBehind(n, nil)
	isTurnedOff := slices.ContainsFunc(inputs, func(in Input) bool { return in.After == false })

	return !isTurnedOff || !winOver(file, inputs) || fileMayKeep(file, n)
}

// winOver reports whether there are inputs, and each is a value that a file cannot set.
func winOver(file values.UnknownSource, inputs []Input) bool {
	return len(inputs) > 0 && !slices.ContainsFunc(inputs, func(in Input) bool { return file.CanSet(in.Path) })
}

var (
	controlAction = regexp.MustCompile(`^\{\{-?\s*(else\s+)?(if|with|range)\b`)
	plainSwitch   = regexp.MustCompile(`^\{\{-?\s*if\s+\.Values\.([\w.]+)\s*-?\}\}$`)
)

// fileMayKeep reports whether the template of an object may let a file keep it or do without it, for example with
// persistence.annotations or persistence.existingClaim. It reads the template up to the spec of the object.
func fileMayKeep(file values.UnknownSource, n *Node) bool {
	for _, template := range n.Release.Chart.Files() {
		if !n.renderedFrom(template.Name) {
			continue
		}

		text := string(template.Data)
		kind := strings.LastIndex(text, "kind: "+n.GetKind())
		if kind < 0 || !strings.HasPrefix(template.Name, "templates/") {
			return true // A helper or a subchart renders it.
		}

		metadata, _, _ := strings.Cut(text[kind:], "\nspec:")
		if strings.Contains(strings.ToLower(metadata), "annotations") {
			return true
		}

		return slices.ContainsFunc(chartcheck.TemplateActions(text[:kind]+metadata), func(action string) bool {
			if found := plainSwitch.FindStringSubmatch(action); found != nil {
				return file.CanSet(strings.Split(found[1], "."))
			}

			return controlAction.MatchString(action)
		})
	}

	return true
}
