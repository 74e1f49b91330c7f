package values

import "reflect"

// MaskAll returns a copy of a value that is about to be printed, in which every string has gone
// through mask. It follows exported fields, pointers and slices. It leaves alone named string
// types, which are enumerations, and fields with the tag `mask:"-"`. So a field that is added to an
// output is masked by default.
func MaskAll[T any](value T, mask func(string) string) T {
	maskValue(reflect.ValueOf(&value).Elem(), mask)
	return value
}

// maskValue replaces what a settable value refers to by a copy before it changes that.
func maskValue(v reflect.Value, mask func(string) string) {
	switch kind := v.Kind(); {
	case v.IsZero():
	case v.Type() == reflect.TypeFor[string]():
		v.SetString(mask(v.String()))
	case kind == reflect.Pointer:
		copied := reflect.New(v.Type().Elem())
		copied.Elem().Set(v.Elem())
		maskValue(copied.Elem(), mask)
		v.Set(copied)
	case kind == reflect.Slice:
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		for i := range v.Len() {
			maskValue(v.Index(i), mask)
		}
	case kind == reflect.Struct:
		for i := range v.NumField() {
			if field := v.Type().Field(i); field.IsExported() && field.Tag.Get("mask") != "-" {
				maskValue(v.Field(i), mask)
			}
		}
	}
}
