package chartcheck

import (
	"slices"
	"strconv"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// mismatch is a written value of another type than the chart's default.
type mismatch struct {
	path         values.Path
	wrote, wants string
	// defaults is the chart's map, if it has one.
	defaults map[string]any
	// guessed says that the chart has no default, and only a template seems to read below the value.
	guessed bool
	// wantsSecret says that a scalar, such as a password, stands where the chart reads the name and key of a Secret.
	wantsSecret bool
	// wroteVariables says that the value is a list like the env of a container.
	wroteVariables bool
}

// The types of values as a person knows them.
const (
	aMap     = "a map"
	aList    = "a list"
	aBoolean = "a boolean"
	aNumber  = "a number"
)

// String returns the sentence without its subject.
func (m mismatch) String() string { return "must be " + m.wants + ", not " + m.wrote }

// explains reports whether the type is the reason of a problem. A chart that refuses a value says why itself, and a
// template that reads below a text fails before it has any output.
func (m mismatch) explains(one problem) bool {
	return one.failure != nil && (!m.guessed || !isInOutput(one.failure))
}

// minor returns the warning for a mismatch that the chart seems to take, with the reason.
func (m mismatch) minor(reason string) finding.Fault {
	f := Fault(finding.Warning, finding.TableReplaced, "", "is "+m.wrote+", but the chart's default is "+m.wants).WithNote(reason)
	f.Minor = true
	return f
}

// warning returns the finding for a mismatch. The effect continues its sentence.
func (m mismatch) warning(effect string) finding.Fault {
	return Fault(finding.Warning, finding.TableReplaced, "", m.String()+effect).Advise(m.remedy())
}

// remedy says how to write the value.
func (m mismatch) remedy() string {
	if m.wantsSecret {
		return "store the value in a Secret, and write {secret: NAME, key: KEY} here with that Secret's name and key"
	}
	if m.wroteVariables && m.wants == aMap {
		return "write a map: replace each item {name: NAME, value: VALUE} with NAME: VALUE"
	}
	return "write " + m.wants + ", as in the chart's values.yaml"
}

// isVariableList reports whether a value is a list whose items have only a name and a value.
func isVariableList(value any) bool {
	items, _ := value.([]any)
	for _, item := range items {
		fields, _ := item.(map[string]any)
		if len(fields) != 2 || fields["name"] == nil || fields["value"] == nil {
			return false
		}
	}
	return len(items) > 0
}

// mismatches compares written values with the defaults of the chart and with what its templates read, by their paths. A default
// of null says nothing, and neither does a null that takes a default away.
func (r Release) mismatches(tools Tools) map[string]mismatch {
	out := map[string]mismatch{}
	r.compare(tools, r.Effective.Written(), tools.Schemas.Known(r.Chart), nil, out)
	return out
}

func (r Release) compare(tools Tools, written, fallback any, at values.Path, out map[string]mismatch) {
	defaults, _ := fallback.(map[string]any)
	wrote, wants := typeOf(written), typeOf(fallback)
	if wants == "" && wrote != "" && wrote != aMap && wrote != aList && tools.Schemas.ReadsBelow(r.Chart, at) {
		wants = aMap
	}
	if wrote != "" && wants != "" && wrote != wants {
		isTextOrNumber := values.IsScalar(written) && wrote != aBoolean
		wantsSecret := isTextOrNumber && tools.Schemas.TakesSecretReference(r.Chart, at)
		out[at.String()] = mismatch{at, wrote, wants, defaults, fallback == nil, wantsSecret, isVariableList(written)}
		return
	}
	switch v := written.(type) {
	case map[string]any:
		for key, below := range v {
			r.compare(tools, below, defaults[key], append(slices.Clip(at), key), out)
		}
	case []any:
		for i, item := range v {
			r.compare(tools, item, nil, append(slices.Clip(at), strconv.Itoa(i)), out)
		}
	}
}

// isWholeVariable reports whether the value at a path is only a variable of Flux, such as ${PROBE}.
func (r Release) isWholeVariable(path values.Path) bool {
	value, _ := r.Effective.Lookup(path)
	text, _ := value.(string)
	isVariable := values.IsPlaceholder(text) && values.HasVariable(text)

	return isVariable && r.Applier == Flux && r.Target.HasPlaceholder(text)
}

// lostDefaults warns where something else than a map takes the place of a map of the chart, or a map or list that of a switch or
// number. Helm logs the first and goes on. It also warns of a switch that is set to "false".
func (r Release) lostDefaults(tools Tools, violations []finding.Fault) []finding.Fault {
	var out []finding.Fault
	for _, m := range r.mismatches(tools) {
		origin := r.Effective.Origin(m.path)
		if slices.ContainsFunc(violations, func(f finding.Fault) bool { return f.Field == origin.Field }) {
			continue
		}
		if r.isWholeVariable(m.path) {
			continue // Flux substitutes it before the YAML is parsed, so it can have any type.
		}
		wantsScalar := m.wants == aBoolean || m.wants == aNumber
		wroteCollection := m.wrote == aMap || m.wrote == aList
		replacesScalar := wantsScalar && wroteCollection
		switch {
		case r.missesSubcharts(tools, m):
			out = append(out, m.warning(": Helm does not pass it to the subcharts").At(origin))
		case tools.Schemas.AsksType(r.Chart, m.path), r.switchesOff(tools, m.path):
		case r.listsAllDefaults(tools, m):
			out = append(out, m.minor("the list names every key of that map").At(origin))
		case len(m.defaults) > 0:
			out = append(out, m.warning(": all defaults of the chart there are lost").At(origin))
		case replacesScalar && tools.Schemas.PassesOn(r.Chart, m.path):
			out = append(out, m.minor("the templates only pass it on").At(origin))
		case replacesScalar:
			out = append(out, m.warning(", as the chart's default is").At(origin))
		}
	}
	for _, s := range r.quotedFalse(tools) {
		if s.Likely && !slices.ContainsFunc(violations, func(f finding.Fault) bool { return f.Field == s.Fault.Field }) {
			out = append(out, s.Fault)
		}
	}
	return out
}

// missesSubcharts reports whether Helm drops a global value on its way to the subcharts, and leaves them the chart's empty map.
func (r Release) missesSubcharts(tools Tools, m mismatch) bool {
	value, _ := r.Effective.Lookup(m.path)
	text, _ := value.(string)
	hasContent := entries(value) > 0 || text != "" && !values.Unknown(text)
	return hasContent && len(m.defaults) == 0 && tools.Schemas.SharesOnlyMap(r.Chart, m.path)
}

// listsAllDefaults reports whether a list has an item named after each default that it replaces, and a template asks for the type of
// the items. Charts that take environment variables in both forms do so.
func (r Release) listsAllDefaults(tools Tools, m mismatch) bool {
	value, _ := r.Effective.Lookup(m.path)
	items, _ := value.([]any)
	if len(items) == 0 || len(m.defaults) == 0 {
		return false
	}
	for key, fallback := range m.defaults {
		isListed := slices.ContainsFunc(items, func(item any) bool { return values.At(item, "name") == key })
		if fallback != nil && !isListed {
			return false
		}
	}
	return tools.Schemas.AsksType(r.Chart, append(slices.Clip(m.path), "0"))
}

// switchesOff reports whether a value is empty where a template tests for that.
func (r Release) switchesOff(tools Tools, path values.Path) bool {
	value, _ := r.Effective.Lookup(path)
	list, isList := value.([]any)
	return (value == false || value == "" || isList && len(list) == 0) && tools.Schemas.Tests(r.Chart, path)
}

// typeOf names the type of a value as a person knows it; of a null it is empty.
func typeOf(value any) string {
	switch value.(type) {
	case nil:
		return ""
	case string:
		return "text"
	}
	return values.TypeName(value)
}
