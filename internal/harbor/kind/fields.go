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
}

// fields compares and preserves objects of one kind. An adapter embeds it.
type fields[R any] []field[R]

// plain is a field whose values are compared with ==.
func plain[R any, V comparable](name string, at func(*R) *V) field[R] {
	return compared(name, at, func(live, want V) bool { return live == want })
}

// optional is a field that is not managed while it is nil. Harbor omits zero values from its answers.
func optional[R any, V comparable](name string, at func(*R) **V) field[R] {
	f := compared(name, at, func(live, want *V) bool { return want == nil || *want == *cmp.Or(live, new(V)) })
	f.reset = func(want *R) { *at(want) = cmp.Or(*at(want), new(V)) }
	return f
}

// nameField is the name of an object that can be renamed in Harbor. It is managed whether the spec has it or not.
func nameField[R any](of func(R) string) field[R] {
	return field[R]{name: "name", equal: func(live, want R) bool { return of(live) == of(want) }, keep: func(R, *R) {}}
}

// compared is a field with a comparison of its own.
func compared[R, V any](name string, at func(*R) *V, equal func(live, want V) bool, aliases ...string) field[R] {
	return field[R]{
		name: name, aliases: aliases,
		equal: func(live, want R) bool { return equal(*at(&live), *at(&want)) },
		keep:  func(live R, want *R) { *at(want) = *at(&live) },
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
