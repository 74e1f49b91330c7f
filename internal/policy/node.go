package policy

import (
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"

	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// tree is the value of one variable. Everything an expression reads of it knows its path.
type tree struct {
	// root is the name of the variable.
	root string
	// unknown reports whether something that is not there yet may set the value at a path, or add a missing one; nil where
	// nothing can.
	unknown func(at values.Path, found bool) bool
	// shown returns a value as a message may show it; nil where the value itself is wanted.
	shown func(at values.Path, value any) any
	// placeholder reports whether a string stands for a value that is not known; nil where none does.
	placeholder func(string) bool
	// counted is set once an expression takes a map as a whole that may get more keys.
	counted *bool
}

// node is a map or a list inside a tree.
type node struct {
	*tree
	at    values.Path
	value any
}

// mapNode and listNode are what CEL takes for a map and for a list.
type (
	mapNode  struct{ node }
	listNode struct{ node }
)

var (
	_ traits.Mapper = mapNode{}
	_ traits.Lister = listNode{}
)

// val returns the value at a path for CEL. Whole numbers are ints there, whatever read them.
func (t *tree) val(at values.Path, value any) ref.Val {
	switch v := value.(type) {
	case map[string]any:
		return mapNode{node{t, at, v}}
	case []any:
		return listNode{node{t, at, v}}
	case string:
		if t.placeholder != nil && t.placeholder(v) {
			return unknownVal(t.root)
		}
	}
	if t.shown != nil {
		value = t.shown(at, value)
	}
	if number, ok := value.(float64); ok && number == math.Trunc(number) && math.Abs(number) < 1<<53 {
		return types.Int(number)
	}
	return types.DefaultTypeAdapter.NativeToValue(value)
}

func (n node) below(key string) values.Path { return append(slices.Clip(n.at), key) }

// open reports whether a map may get more keys.
func (n node) open() bool { return n.unknown != nil && n.unknown(n.below("*"), false) }

// unknownVal is the value of what is not known yet.
func unknownVal(root string) ref.Val { return types.NewUnknown(0, types.NewAttributeTrail(root)) }

// whole is the value without paths, for what looks at all of it.
func (n node) whole() ref.Val {
	if _, isMap := n.value.(map[string]any); isMap && n.open() {
		*n.counted = true
	}
	value := n.value
	if n.shown != nil {
		value = n.shown(n.at, value)
	}
	return types.DefaultTypeAdapter.NativeToValue(value)
}

// ConvertToNative converts the whole value.
func (n node) ConvertToNative(to reflect.Type) (any, error) { return n.whole().ConvertToNative(to) } //nolint:wrapcheck // CEL asks itself

// ConvertToType converts the whole value.
func (n node) ConvertToType(to ref.Type) ref.Val { return n.whole().ConvertToType(to) }

// Equal compares the whole value.
func (n node) Equal(other ref.Val) ref.Val { return n.whole().Equal(other) }

// Value returns the value as it was read.
func (n node) Value() any { return n.value }

// Size is the number of keys or items.
func (n node) Size() ref.Val { return n.whole().(traits.Sizer).Size() }

// Type says that it is a map.
func (mapNode) Type() ref.Type { return types.MapType }

// Find returns the value of a key.
func (n mapNode) Find(key ref.Val) (ref.Val, bool) {
	name, ok := key.(types.String)
	if !ok {
		return nil, false
	}
	at := n.below(string(name))
	value, found := n.value.(map[string]any)[string(name)]
	if _, isMap := value.(map[string]any); !isMap && n.unknown != nil && n.unknown(at, found) {
		return unknownVal(n.root), true
	}
	if !found {
		return nil, false
	}
	return n.val(at, value), true
}

// Get returns the value of a key, or an error.
func (n mapNode) Get(key ref.Val) ref.Val {
	if value, found := n.Find(key); found {
		return value
	}
	return types.NewErr("no such key: %v", key)
}

// Contains reports whether a key is there.
func (n mapNode) Contains(key ref.Val) ref.Val {
	value, found := n.Find(key)
	if types.IsUnknown(value) {
		return value
	}
	return types.Bool(found)
}

// Iterator goes through the keys in order. Where there may be more of them, the last one is unknown.
func (n mapNode) Iterator() traits.Iterator {
	var keys []ref.Val
	for _, key := range slices.Sorted(maps.Keys(n.value.(map[string]any))) {
		keys = append(keys, types.String(key))
	}
	if n.open() {
		keys = append(keys, unknownVal(n.root))
	}
	return types.NewRefValList(types.DefaultTypeAdapter, keys).Iterator()
}

// Type says that it is a list.
func (listNode) Type() ref.Type { return types.ListType }

func (n listNode) items() []ref.Val {
	items := make([]ref.Val, len(n.value.([]any)))
	for i, item := range n.value.([]any) {
		items[i] = n.val(n.below(strconv.Itoa(i)), item)
	}
	return items
}

func (n listNode) list() traits.Lister {
	return types.NewRefValList(types.DefaultTypeAdapter, n.items())
}

// Get returns an item.
func (n listNode) Get(index ref.Val) ref.Val {
	i, err := types.IndexOrError(index)
	if items := n.value.([]any); err == nil && i >= 0 && i < len(items) {
		return n.val(n.below(strconv.Itoa(i)), items[i])
	}
	return types.NewErr("no such index: %v", index)
}

// Contains reports whether an item is in the list.
func (n listNode) Contains(item ref.Val) ref.Val {
	found := n.list().Contains(item)
	if found == types.False && n.placeholder != nil && slices.ContainsFunc(n.items(), types.IsUnknown) {
		return unknownVal(n.root)
	}
	return found
}

// Iterator goes through the items.
func (n listNode) Iterator() traits.Iterator { return n.list().Iterator() }

// Add puts another list behind this one.
func (n listNode) Add(other ref.Val) ref.Val { return n.list().Add(other) }
