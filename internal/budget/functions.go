package budget

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"text/template"
)

// A template function is volatile if two calls with the same arguments can return different results.
// Each constant is a list of Sprig functions, separated by spaces.
const (
	// RandomOfLength lists the functions that take a length and return a random string.
	RandomOfLength = "randAlpha randAlphaNum randAscii randNumeric randBytes"
	// RandomStrings lists the other volatile functions that return a string.
	RandomStrings = "uuidv4 shuffle bcrypt htpasswd encryptAES genPrivateKey ago"
	// Certificates lists the functions that generate a certificate.
	Certificates = "genCA genCAWithKey genSelfSignedCert genSelfSignedCertWithKey genSignedCert genSignedCertWithKey"
	// Volatile lists all volatile functions.
	Volatile = RandomOfLength + " " + RandomStrings + " " + Certificates + " randInt now"
)

// itemSize is the number of bytes that one list item takes in memory.
const itemSize = 16

// IsVolatile reports whether a template function depends on randomness or on the clock.
func IsVolatile(function string) bool {
	return slices.Contains(strings.Fields(Volatile), function)
}

// Bound wraps the template functions that can build a large value from small arguments, such as repeat.
// Each wrapper first passes the estimated size in bytes to reserve, and fails if reserve returns an error.
func Bound(functions template.FuncMap, reserve func(size float64) error) {
	// These two are built into text/template, so they must be added to the map before they can be wrapped.
	functions["print"] = fmt.Sprint
	functions["printf"] = fmt.Sprintf

	estimators := map[string]func(args []reflect.Value) float64{
		RandomOfLength:            estimateRandom,
		"repeat":                  estimateRepeat,
		"indent nindent":          estimateIndent,
		"replace":                 estimateReplace,
		"until":                   estimateUntil,
		"untilStep":               estimateUntilStep,
		"seq":                     estimateSeq,
		"print printf cat concat": estimateConcatenation,
	}
	for names, estimate := range estimators {
		for name := range strings.FieldsSeq(names) {
			if functions[name] == nil {
				continue
			}
			functions[name] = WithBeforeCall(functions[name], func(args []reflect.Value) {
				if err := reserve(estimate(args)); err != nil {
					panic(err) // text/template recovers and reports it as the error of the call.
				}
			})
		}
	}
}

// WithBeforeCall wraps a function of any type. The wrapper has the same type, and passes its arguments to before and
// then to the original function.
func WithBeforeCall(function any, before func(args []reflect.Value)) any {
	original := reflect.ValueOf(function)
	wrapper := reflect.MakeFunc(original.Type(), func(args []reflect.Value) []reflect.Value {
		before(args)
		if original.Type().IsVariadic() {
			return original.CallSlice(args)
		}
		return original.Call(args)
	})
	return wrapper.Interface()
}

// estimateRandom estimates a call such as "randAlpha LENGTH".
func estimateRandom(args []reflect.Value) float64 {
	return toFloat(args[0])
}

// estimateRepeat estimates "repeat COUNT TEXT".
func estimateRepeat(args []reflect.Value) float64 {
	return toFloat(args[0]) * float64(args[1].Len())
}

// estimateIndent counts the spaces that "indent WIDTH TEXT" adds.
func estimateIndent(args []reflect.Value) float64 {
	lines := 1 + strings.Count(args[1].String(), "\n")
	return toFloat(args[0]) * float64(lines)
}

// estimateReplace counts the bytes that "replace OLD NEW TEXT" inserts.
func estimateReplace(args []reflect.Value) float64 {
	replacements := strings.Count(args[2].String(), args[0].String())
	return float64(args[1].Len()) * float64(replacements)
}

// estimateUntil estimates "until END".
func estimateUntil(args []reflect.Value) float64 {
	return listSize(0, toFloat(args[0]), 1)
}

// estimateUntilStep estimates "untilStep START END STEP".
func estimateUntilStep(args []reflect.Value) float64 {
	return listSize(toFloat(args[0]), toFloat(args[1]), toFloat(args[2]))
}

// estimateSeq estimates the three forms of seq, whose variadic arguments arrive as one slice.
func estimateSeq(args []reflect.Value) float64 {
	variadic := args[0]
	arg := func(i int) float64 { return toFloat(variadic.Index(i)) }

	switch variadic.Len() {
	case 1: // seq END
		return listSize(1, arg(0), 1)
	case 2: // seq START END
		return listSize(arg(0), arg(1), 1)
	case 3: // seq START STEP END
		return listSize(arg(0), arg(2), arg(1))
	}
	return 0
}

// estimateConcatenation adds up the strings and lists among the variadic arguments of a call.
func estimateConcatenation(args []reflect.Value) float64 {
	variadic := args[len(args)-1]

	size := 0
	for i := range variadic.Len() {
		switch arg := variadic.Index(i).Interface().(type) {
		case string:
			size += len(arg)
		case []any:
			size += itemSize * len(arg)
		}
	}
	return float64(size)
}

// listSize returns the size in bytes of the list of numbers from start to end.
func listSize(start, end, step float64) float64 {
	return itemSize * math.Abs(end-start) / max(1, math.Abs(step))
}

// toFloat converts an integer argument, so that products of large arguments cannot overflow.
func toFloat(integer reflect.Value) float64 {
	return float64(integer.Int())
}
