package kind

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
)

// field ties a field of the spec to its place in Harbor's object.
type field[R any] struct {
	name string
	// aliases are other fields of the spec that set the same value.
	aliases []string
	equal   func(live, want R) bool
	keep    func(live R, want *R)
	// reset wants Harbor's default where the field is left open. It is nil for a field that never is.
	reset func(want *R)
	// show returns the value for people, without anything secret.
	show func(R) string
}

// shownAs returns the field with another way to show its value.
func (f field[R]) shownAs(show func(R) string) field[R] {
	f.show = show
	return f
}

// fields compares and preserves objects of one kind. An adapter embeds it.
type fields[R any] []field[R]

// plain is a field whose values are compared with ==.
func plain[R any, V comparable](name string, at func(*R) *V) field[R] {
	return compared(name, at, func(live, want V) bool {
		return live == want
	}).shownAs(func(o R) string {
		return describeValue(*at(&o))
	})
}

// optional is a field that is not managed while it is nil. Harbor omits zero values from its answers.
func optional[R any, V comparable](name string, at func(*R) **V) field[R] {
	f := compared(name, at, func(live, want *V) bool { return want == nil || *want == *cmp.Or(live, new(V)) })
	f.reset = func(want *R) { *at(want) = cmp.Or(*at(want), new(V)) }
	f.show = func(o R) string { return describeValue(*cmp.Or(*at(&o), new(V))) }
	return f
}

// nameField is the name of an object that can be renamed in Harbor. It is managed whether the spec has it or not.
func nameField[R any](of func(R) string) field[R] {
	return field[R]{
		name:  "name",
		equal: func(live, want R) bool { return of(live) == of(want) },
		keep:  func(R, *R) {},
		show:  func(o R) string { return describeValue(of(o)) },
	}
}

// compared is a field with a comparison of its own. Its value is masked unless shownAs says otherwise.
func compared[R, V any](name string, at func(*R) *V, equal func(live, want V) bool, aliases ...string) field[R] {
	return field[R]{
		name:    name,
		aliases: aliases,
		equal:   func(live, want R) bool { return equal(*at(&live), *at(&want)) },
		keep:    func(live R, want *R) { *at(want) = *at(&live) },
		show:    func(R) string { return lifecycle.Masked },
	}
}

// Diff names the fields that differ.
func (fs fields[R]) Diff(live, want R) []string {
	var names []string
	for _, f := range fs {
		if !f.equal(live, want) {
			names = append(names, f.name)
		}
	}
	return names
}

// Describe returns the values of a field.
func (fs fields[R]) Describe(name string, live, want R) (old, next string, known bool) {
	i := slices.IndexFunc(fs, func(f field[R]) bool { return f.name == name })
	if i < 0 || fs[i].show == nil {
		return "", "", false
	}
	return fs[i].show(live), fs[i].show(want), true
}

// Preserve keeps Harbor's value in each field that is not named.
func (fs fields[R]) Preserve(live, want R, named lifecycle.Fields) R {
	for _, f := range fs {
		if !named.Has(f.name) && !slices.ContainsFunc(f.aliases, named.Has) {
			f.keep(live, &want)
		}
	}
	return want
}

// Reset wants the zero value in each selected field that is left open.
func (fs fields[R]) Reset(_, want R, reset func(field string) bool) R {
	for _, f := range fs {
		if f.reset != nil && reset(f.name) {
			f.reset(&want)
		}
	}
	return want
}

func sameURL(a, b string) bool { return strings.TrimRight(a, "/") == strings.TrimRight(b, "/") }

// stamped is embedded in the objects whose creation time Harbor shows.
type stamped struct {
	Created time.Time `json:"creation_time,omitzero"`
}

// CreationTime is when Harbor created the object.
func (s stamped) CreationTime() time.Time { return s.Created }

func (s stamped) fingerprint() string { return lifecycle.CreationFingerprint(s.Created) }
