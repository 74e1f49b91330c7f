package policy

import (
	"fmt"
	"strconv"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Cause is the value that broke a rule.
type Cause struct {
	// Variable is the one it is in: values, objects, object.
	Variable string
	// Path leads there, and Value is what is there, nil for nothing.
	Path  values.Path
	Value any
	// Object is the rendered object that Path leads through; empty where it is about several of them.
	Object string
	// Index is that of the object in Input.Objects.
	Index int

	// identity names the offender in a way that survives reordered lists and generated names.
	identity string
}

// place is where a value stands.
type place struct {
	variable string
	path     values.Path
}

// cause returns the value of an offence.
func (r *review) cause(s *scope, o offence) *Cause {
	if o.at == nil {
		return nil
	}
	c := &Cause{Variable: o.at.variable, Path: o.at.path}
	root := s.roots[c.Variable].Value()
	c.Value, c.identity = values.At(root, c.Path...), c.Variable+stablePath(root, c.Path)
	if o.at.inObject() {
		if i, err := strconv.Atoi(c.Path[0]); err == nil && i >= 0 && i < len(r.Objects) {
			object := r.Objects[i]
			c.Index, c.Object, c.Path = i, fmt.Sprintf("%s %s", object.GetKind(), object.GetName()), c.Path[1:]
			path := c.Path
			if c.Value == nil && o.subject.inObject() && o.subject.contains(o.at) {
				path = o.subject.path[1:] // Setting limits.cpu does not make the missing limits.memory a new offender.
			}
			c.identity = stableName(object) + stablePath(object.Object, path)
		}
	}
	c.identity += o.items
	return c
}
