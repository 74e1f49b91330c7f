package budget

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"text/template"
)

// The functions whose result differs between two calls, by what they return.
const (
	RandomOfLength = "randAlpha randAlphaNum randAscii randNumeric randBytes"
	RandomStrings  = "uuidv4 shuffle bcrypt htpasswd encryptAES genPrivateKey ago"
	Certificates   = "genCA genCAWithKey genSelfSignedCert genSelfSignedCertWithKey genSignedCert genSignedCertWithKey"
	// Volatile are all of them.
	Volatile = RandomOfLength + " " + RandomStrings + " " + Certificates + " randInt now"
)

// IsVolatile reports whether the result of a function differs between two calls.
func IsVolatile(function string) bool { return slices.Contains(strings.Fields(Volatile), function) }

// itemSize is what an item of a list takes in memory.
const itemSize = 16

// Bound makes the functions that can build a large value from small ones check its size first.
func Bound(all template.FuncMap, reserve func(size float64) error) {
	type arguments = []reflect.Value
	number := func(v reflect.Value) float64 { return float64(v.Int()) }
	all["print"], all["printf"] = fmt.Sprint, fmt.Sprintf
	for names, size := range map[string]func(arguments) float64{
		RandomOfLength: func(a arguments) float64 { return number(a[0]) },
		"repeat":       func(a arguments) float64 { return number(a[0]) * float64(a[1].Len()) },
		"indent nindent": func(a arguments) float64 {
			return number(a[0]) * float64(1+strings.Count(a[1].String(), "\n"))
		},
		"replace": func(a arguments) float64 {
			return float64(a[1].Len()) * float64(strings.Count(a[2].String(), a[0].String()))
		},
		"until":     func(a arguments) float64 { return listSize(0, number(a[0]), 1) },
		"untilStep": func(a arguments) float64 { return listSize(number(a[0]), number(a[1]), number(a[2])) },
		"seq":       func(a arguments) float64 { return sequenceSize(a[0]) },

		"print printf cat concat": func(a arguments) float64 { return totalSize(a[len(a)-1]) },
	} {
		for name := range strings.FieldsSeq(names) {
			if all[name] == nil {
				continue
			}
			all[name] = Preceded(all[name], func(a arguments) {
				if err := reserve(size(a)); err != nil {
					panic(err) // text/template turns it into the error of the call.
				}
			})
		}
	}
}

func listSize(from, to, step float64) float64 {
	return itemSize * math.Abs(to-from) / max(1, math.Abs(step))
}

// sequenceSize takes the arguments of seq: the end; the start and the end; or the start, the step and the end.
func sequenceSize(list reflect.Value) float64 {
	at := func(i int) float64 { return float64(list.Index(i).Int()) }
	switch list.Len() {
	case 1:
		return listSize(1, at(0), 1)
	case 2:
		return listSize(at(0), at(1), 1)
	case 3:
		return listSize(at(0), at(2), at(1))
	}
	return 0
}

// totalSize adds up the strings and lists among variadic arguments.
func totalSize(list reflect.Value) float64 {
	size := 0
	for i := range list.Len() {
		switch item := list.Index(i).Interface().(type) {
		case string:
			size += len(item)
		case []any:
			size += itemSize * len(item)
		}
	}
	return float64(size)
}

// Preceded returns a function of the same type that shows its arguments to first and then calls the original.
func Preceded(function any, first func([]reflect.Value)) any {
	original := reflect.ValueOf(function)
	return reflect.MakeFunc(original.Type(), func(arguments []reflect.Value) []reflect.Value {
		first(arguments)
		if original.Type().IsVariadic() {
			return original.CallSlice(arguments)
		}
		return original.Call(arguments)
	}).Interface()
}
