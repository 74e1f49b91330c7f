package values

import "reflect"

// MaskAll returns a copy of a value in which mask has been applied to every string. Use it on a struct that is
// about to be printed: a field that is added later is then masked by default.
//
// It follows exported fields, pointers and slices, but not maps or interfaces. It skips fields with the tag
// `mask:"-"`, and named string types, which are enumerations.
func MaskAll[T any](value T, mask func(string) string) T {
	maskValue(reflect.ValueOf(&value).Elem(), mask)
	return value
}

// maskValue masks a settable value in place. Pointers and slices share memory with the caller's original, so
// their contents are copied first.
func maskValue(value reflect.Value, mask func(string) string) {
	if value.IsZero() {
		return
	}

	switch {
	case value.Type() == reflect.TypeFor[string]():
		value.SetString(mask(value.String()))

	case value.Kind() == reflect.Pointer:
		copied := reflect.New(value.Type().Elem())
		copied.Elem().Set(value.Elem())
		maskValue(copied.Elem(), mask)
		value.Set(copied)

	case value.Kind() == reflect.Slice:
		copied := reflect.MakeSlice(value.Type(), value.Len(), value.Len())
		reflect.Copy(copied, value)
		for i := range copied.Len() {
			maskValue(copied.Index(i), mask)
		}
		value.Set(copied)

	case value.Kind() == reflect.Struct:
		for i := range value.NumField() {
			field := value.Type().Field(i)
			if field.IsExported() && field.Tag.Get("mask") != "-" {
				maskValue(value.Field(i), mask)
			}
		}
	}
}
