package templates

import (
	"fmt"
	"math"
	"reflect"
	"strings"
	"text/template"
)

// reserve fails if the render is canceled, or has no room for more bytes. The size is a float so that no product overflows.
func (r *run) reserve(size float64) error {
	if float64(r.held)+size > float64(r.options.Limit) {
		return ErrLimit
	}
	return r.canceled()
}

// buffer collects the output of one template within the limit of its run.
type buffer struct {
	run  *run
	text strings.Builder
}

func (b *buffer) Write(data []byte) (int, error) {
	if err := b.run.reserve(float64(len(data))); err != nil {
		return 0, err
	}
	b.run.held += len(data)
	b.text.Grow(len(data)) // It doubles, where append would copy large output many times.
	b.text.Write(data)
	return len(data), nil
}

// itemSize is what an item of a list takes in memory.
const itemSize = 16

// bound makes the functions that can build a large value from small ones check its size first.
func (r *run) bound(all template.FuncMap) {
	type arguments = []reflect.Value
	number := func(v reflect.Value) float64 { return float64(v.Int()) }
	all["print"], all["printf"] = fmt.Sprint, fmt.Sprintf
	for names, size := range map[string]func(arguments) float64{
		randomOfLength:   func(a arguments) float64 { return number(a[0]) },
		"repeat":         func(a arguments) float64 { return number(a[0]) * float64(a[1].Len()) },
		"indent nindent": func(a arguments) float64 { return number(a[0]) * float64(1+strings.Count(a[1].String(), "\n")) },
		"replace": func(a arguments) float64 {
			return float64(a[1].Len()) * float64(strings.Count(a[2].String(), a[0].String()))
		},
		"until":     func(a arguments) float64 { return listSize(0, number(a[0]), 1) },
		"untilStep": func(a arguments) float64 { return listSize(number(a[0]), number(a[1]), number(a[2])) },
		"seq":       func(a arguments) float64 { return sequenceSize(a[0]) },

		"print printf cat concat": func(a arguments) float64 { return totalSize(a[len(a)-1]) },
	} {
		for name := range strings.FieldsSeq(names) {
			all[name] = preceded(all[name], func(a arguments) {
				if err := r.reserve(size(a)); err != nil {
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

// preceded returns a function of the same type that shows its arguments to first and then calls the original.
func preceded(function any, first func([]reflect.Value)) any {
	original := reflect.ValueOf(function)
	return reflect.MakeFunc(original.Type(), func(arguments []reflect.Value) []reflect.Value {
		first(arguments)
		if original.Type().IsVariadic() {
			return original.CallSlice(arguments)
		}
		return original.Call(arguments)
	}).Interface()
}
