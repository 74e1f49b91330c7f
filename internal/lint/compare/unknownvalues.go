package compare

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/kube/diff"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// trialText is another content for an unknown value. A render with it shows which fields depend on that value.
const trialText = "another0"

// SourceThatMayPrevent names an unknown source of Helm values that could prevent a predicted change, or returns "".
// The change is that of the given fields of an object or, without fields, of the object as a whole.
//
// A release can take values from a Secret that only the cluster has. Such a source is either a whole values file or
// a single value at a known path.
func (u *Upgrade) SourceThatMayPrevent(n *Node, fields []diff.Field) string {
	for _, source := range slices.Concat(u.After.UnknownSources, u.Before.UnknownSources) {
		if source.IsFile() && u.fileMayPrevent(source, n, fields) {
			return source.Name
		}
	}

	// The trials render an upgrade, which never has this object. Take the first source that can affect the render.
	if n.Stage == InstallOnly {
		return cmp.Or(u.Before.DecisiveSources...)
	}

	for _, trial := range u.valueTrials() {
		if trial.mayPrevent(n, fields) {
			return trial.source
		}
	}

	return ""
}

// valueTrial is a render of the release with another content for one unknown value.
type valueTrial struct {
	// source names the ConfigMap or Secret that holds the value.
	source string
	// effect is nil if the chart refuses that content.
	effect *renderEffect
}

// tryUnknownValues renders the release with other contents for each single unknown value. It tries an arbitrary text,
// and the choices that the chart suggests for the value.
func (r *ReleaseNode) tryUnknownValues(ctx context.Context) []valueTrial {
	var trials []valueTrial
	for _, source := range r.UnknownSources {
		if source.IsFile() {
			continue
		}

		use := chartcheck.UseOf(r.Tools, r.Chart, source.Path)
		choices := append([]any{trialText}, use.Choices...)
		for _, choice := range firstN(choices, maxProbes) {
			effect := r.trialRender(ctx, r.Chart, r.Effective.With(source.Path, choice))
			trials = append(trials, valueTrial{source: source.Name, effect: effect})
		}
	}

	return trials
}

// mayPrevent reports whether the tried value affects the existence of an object, one of its changed fields, or the way
// that its controller treats it.
func (t valueTrial) mayPrevent(n *Node, fields []diff.Field) bool {
	if t.effect == nil {
		return false
	}

	if len(fields) == 0 && n.InOtherRevision != nil {
		fields = diff.Fields(n.InOtherRevision.Object, n.Object)
	}

	changesField := slices.ContainsFunc(fields, func(field diff.Field) bool { return t.effect.affects(n, &field) })

	return t.effect.toggled[n.ID] || changesField || changesToolAnnotation(t.effect.fields[n.ID])
}

// toolAnnotation matches the field of an annotation that Helm, Flux or Argo CD reads, such as helm.sh/resource-policy.
var toolAnnotation = regexp.MustCompile(`^metadata\.annotations.*\b(helm\.sh|fluxcd\.io|argoproj\.io)/`)

// changesToolAnnotation reports whether the changed fields may include an annotation that keeps an object or makes it a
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

// fileMayPrevent reports whether an unknown values file could prevent a change. That is ruled out only if the edited
// values that cause the change take precedence over the file.
func (u *Upgrade) fileMayPrevent(file values.UnknownSource, n *Node, fields []diff.Field) bool {
	if len(fields) > 0 {
		return slices.ContainsFunc(fields, func(field diff.Field) bool {
			return fileMayOverride(file, u.causingInputs(n, &field))
		})
	}

	// For a whole object, the only certain case is a removal by a switch such as "persistence.enabled: false".
	isRemoved := n.Side.IsBase && n.InOtherRevision == nil
	if !isRemoved || u.ChartChanged() {
		return true
	}

	inputs := u.causingInputs(n, nil)
	isTurnedOff := slices.ContainsFunc(inputs, func(input Input) bool { return input.After == false })

	return !isTurnedOff || fileMayOverride(file, inputs) || fileMayKeep(file, n)
}

// fileMayOverride reports whether a file can set one of the inputs that cause a change. It is true if none is known.
func fileMayOverride(file values.UnknownSource, inputs []Input) bool {
	return len(inputs) == 0 || slices.ContainsFunc(inputs, func(input Input) bool { return file.CanSet(input.Path) })
}

// fileMayKeep reports whether the template of an object may let a values file keep the object or do without it, for
// example with persistence.annotations or persistence.existingClaim. It reads the template up to the object's spec.
func fileMayKeep(file values.UnknownSource, n *Node) bool {
	chartFiles := n.Release.Chart.Files()
	i := slices.IndexFunc(chartFiles, func(f chart.File) bool { return n.isRenderedFrom(f.Name) })
	if i < 0 {
		return true
	}

	template := chartFiles[i]
	text := string(template.Data)
	kindOffset := strings.LastIndex(text, "kind: "+n.GetKind())
	if kindOffset < 0 || !strings.HasPrefix(template.Name, "templates/") {
		return true // A named template or a subchart renders the object.
	}

	metadata, _, _ := strings.Cut(text[kindOffset:], "\nspec:")
	if strings.Contains(strings.ToLower(metadata), "annotations") {
		return true
	}

	actions := chartcheck.TemplateActions(text[:kindOffset] + metadata)

	return slices.ContainsFunc(actions, func(action string) bool { return fileMayControl(file, action) })
}

var (
	// controlAction matches a template action that starts a condition or a loop, such as {{- with .Values.labels }}.
	controlAction = regexp.MustCompile(`^\{\{-?\s*(else\s+)?(if|with|range)\b`)
	// plainSwitch captures the value in a simple condition, such as {{- if .Values.persistence.enabled }}.
	plainSwitch = regexp.MustCompile(`^\{\{-?\s*if\s+\.Values\.([\w.]+)\s*-?\}\}$`)
)

// fileMayControl reports whether a template action is a condition or a loop that may depend on a values file.
func fileMayControl(file values.UnknownSource, action string) bool {
	if match := plainSwitch.FindStringSubmatch(action); match != nil {
		return file.CanSet(strings.Split(match[1], "."))
	}

	return controlAction.MatchString(action)
}
