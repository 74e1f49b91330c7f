package kind

import (
	"slices"
	"time"

	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
)

// fields is a table that maps the spec fields of one kind to the Harbor object of type R. An adapter embeds the table,
// and so gets the methods Diff, Describe, Preserve and Reset. For example:
//
//	fields[robotBody]{
//		plain("description", func(b *robotBody) *string { return &b.Description }),
//		optional("disable", func(b *robotBody) **bool { return &b.Disable }),
//	}
type fields[R any] []field[R]

// field is one row of the table. In its functions, live is the object in Harbor and want is the desired object.
type field[R any] struct {
	// name is the path below spec.
	name string
	// aliases are other spec fields that set the same value, such as caCertificateRef for caCertificate.
	aliases []string
	// equal reports whether Harbor already has the desired value.
	equal func(live, want R) bool
	// keep changes want so that an update leaves Harbor's value as it is.
	keep func(live R, want *R)
	// reset sets an unset value to Harbor's default. It is nil for a field that always has a value.
	reset func(want *R)
	// show formats the value for a plan, without any secrets.
	show func(R) string
}

// Diff returns the names of the fields in which the live object differs from the desired object.
func (fs fields[R]) Diff(live, want R) []string {
	var names []string
	for _, row := range fs {
		if !row.equal(live, want) {
			names = append(names, row.name)
		}
	}
	return names
}

// Describe formats the live and the desired value of a field. It returns false if the table cannot show the field.
func (fs fields[R]) Describe(name string, live, want R) (oldValue, newValue string, known bool) {
	i := slices.IndexFunc(fs, func(row field[R]) bool { return row.name == name })
	if i < 0 || fs[i].show == nil {
		return "", "", false
	}
	return fs[i].show(live), fs[i].show(want), true
}

// Preserve keeps Harbor's value in each field that is not in named, so that adopting an object changes only
// the fields that the spec sets.
func (fs fields[R]) Preserve(live, want R, named lifecycle.Fields) R {
	for _, row := range fs {
		isNamed := named.Has(row.name) || slices.ContainsFunc(row.aliases, named.Has)
		if !isNamed {
			row.keep(live, &want)
		}
	}
	return want
}

// Reset sets each unset optional field that shouldReset selects to its zero value.
func (fs fields[R]) Reset(_, want R, shouldReset func(field string) bool) R {
	for _, row := range fs {
		if row.reset != nil && shouldReset(row.name) {
			row.reset(&want)
		}
	}
	return want
}

// compared returns a field with a custom comparison. locate returns the address of the value within an object.
// A plan masks the value, unless shownAs sets a format.
func compared[R, V any](name string, locate func(*R) *V, equal func(live, want V) bool, aliases ...string) field[R] {
	return field[R]{
		name:    name,
		aliases: aliases,
		equal:   func(live, want R) bool { return equal(*locate(&live), *locate(&want)) },
		keep:    func(live R, want *R) { *locate(want) = *locate(&live) },
		show:    func(R) string { return lifecycle.Masked },
	}
}

// plain returns a field whose values are compared with == and shown in a plan.
func plain[R any, V comparable](name string, locate func(*R) *V) field[R] {
	equal := func(live, want V) bool { return live == want }
	show := func(object R) string { return describeValue(*locate(&object)) }
	return compared(name, locate, equal).shownAs(show)
}

// optional returns a field that is not managed while its desired value is nil.
// Harbor omits zero values from its responses, so a live nil equals the zero value.
func optional[R any, V comparable](name string, locate func(*R) **V) field[R] {
	equal := func(live, want *V) bool { return want == nil || *want == valueOrZero(live) }

	row := compared(name, locate, equal)
	row.show = func(object R) string { return describeValue(valueOrZero(*locate(&object))) }
	row.reset = func(want *R) {
		if value := locate(want); *value == nil {
			*value = new(V)
		}
	}

	return row
}

// nameField returns the field for the name of an object that can be renamed in Harbor.
// The name is managed even if the spec does not set it, so Harbor's value is never kept.
func nameField[R any](nameOf func(R) string) field[R] {
	return field[R]{
		name:  "name",
		equal: func(live, want R) bool { return nameOf(live) == nameOf(want) },
		keep:  func(R, *R) {},
		show:  func(object R) string { return describeValue(nameOf(object)) },
	}
}

// shownAs returns a copy of the field that formats its value with show.
func (f field[R]) shownAs(show func(R) string) field[R] {
	f.show = show
	return f
}

func valueOrZero[V any](pointer *V) V {
	if pointer == nil {
		var zero V
		return zero
	}
	return *pointer
}

// stamped is embedded in the objects whose creation time Harbor shows.
type stamped struct {
	Created time.Time `json:"creation_time,omitzero"`
}

// CreationTime returns when Harbor created the object.
func (s stamped) CreationTime() time.Time { return s.Created }

// fingerprint tells the object from another object that gets the same id after Harbor is restored.
func (s stamped) fingerprint() string { return lifecycle.CreationFingerprint(s.Created) }
