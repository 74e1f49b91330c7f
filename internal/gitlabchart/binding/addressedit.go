package binding

import (
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// addressPart is one part of the address of a database or a Redis server.
type addressPart struct {
	// keys are the keys of the chart values that can set the part.
	keys []string
	// of returns the part of a place. A list of Sentinels has several hosts.
	of func(Place) []string
}

// addressParts returns the parts of an address, starting with the part that best explains a move.
func addressParts() []addressPart {
	return []addressPart{
		{
			keys: []string{"host", "url", "sentinels", "cluster"},
			of:   func(p Place) []string { return append(strings.Split(p.Nodes, ","), p.Host, p.Name) },
		},
		{
			keys: []string{"database", "dbName", "name", "url"},
			of:   func(p Place) []string { return []string{p.Database} },
		},
		{
			keys: []string{"port", "url"},
			of:   func(p Place) []string { return []string{p.Port} },
		},
	}
}

// preferAddressEdit returns the edit of the address that moves a database or Redis, or else the guess.
// A move usually edits the login too, but reverting the login brings no data back.
func (c Context) preferAddressEdit(change Change, edits []values.Leaf, guess values.Leaf) values.Leaf {
	if change.Kind != Database && change.Kind != Redis {
		return guess
	}

	patterns := change.Kind.Values()
	rank := func(edit values.Leaf) int { return indexOfPattern(patterns, edit.Path) }
	isGuess := func(edit values.Leaf) bool { return slices.Equal(edit.Path, guess.Path) }

	for _, part := range addressParts() {
		candidates := slices.DeleteFunc(slices.Clone(edits), func(edit values.Leaf) bool {
			return rank(edit) < 0 || !c.changesPart(edit, change, part)
		})
		if slices.ContainsFunc(candidates, isGuess) {
			return guess
		}
		if len(candidates) > 0 {
			best := slices.MinFunc(candidates, func(a, b values.Leaf) int { return rank(a) - rank(b) })
			return c.withoutHiddenKey(best)
		}
	}
	return guess
}

// changesPart reports whether an edit writes the new part of an address, or removes the old part.
func (c Context) changesPart(edit values.Leaf, change Change, part addressPart) bool {
	if len(edit.Path) == 0 || !slices.Contains(part.keys, edit.Path[len(edit.Path)-1]) {
		return false
	}
	if c.Hidden {
		return true // Choosing an edit by its value would reveal the hidden location.
	}

	edited, other := part.of(change.To), part.of(change.From)
	if _, isKept := c.After.Lookup(edit.Path); !isKept {
		edited, other = other, edited
	}
	return slices.ContainsFunc(edited, func(name string) bool {
		return name != "" && !slices.Contains(other, name) && mentions(edit.Value, name)
	})
}

// mentions reports whether a scalar, a URL or a list has a name as a word. A place has the short name of a host, so
// "https://Lake.data.svc:8443" mentions "lake.data".
func mentions(value any, name string) bool {
	isSeparator := func(char rune) bool { return strings.ContainsRune(" :/@[]", char) }
	words := strings.FieldsFunc(strings.ToLower(fmt.Sprint(value)), isSeparator)

	prefix := strings.ToLower(name) + "."
	return slices.ContainsFunc(words, func(word string) bool { return strings.HasPrefix(word+".", prefix) })
}
