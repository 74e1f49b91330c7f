package binding

import (
	"encoding/json"
	"fmt"
)

// storedSet is a Set in the version record.
type storedSet struct {
	// Coarse is Set.coarse.
	Coarse   bool            `json:"coarse,omitempty"`
	Bindings []storedBinding `json:"bindings"`
}

type storedBinding struct {
	ID

	Place Place `json:"place"`
}

// MarshalJSON writes the places for the version record.
func (s Set) MarshalJSON() ([]byte, error) {
	stored := storedSet{Coarse: s.coarse}
	for _, id := range s.ids() {
		stored.Bindings = append(stored.Bindings, storedBinding{ID: id, Place: s.Places[id]})
	}
	text, err := json.Marshal(stored)
	if err != nil {
		return nil, fmt.Errorf("encode the bindings: %w", err)
	}
	return text, nil
}

// ParseSet reads what MarshalJSON wrote, or the descriptions that earlier operators stored. It is
// empty for anything else.
func ParseSet(text []byte) Set {
	var described map[string]string
	if json.Unmarshal(text, &described) == nil {
		return parseDescriptions(described)
	}

	var stored storedSet
	if json.Unmarshal(text, &stored) != nil {
		return Set{}
	}

	set := Set{Places: map[ID]Place{}, coarse: stored.Coarse}
	for _, b := range stored.Bindings {
		if !b.Place.IsZero() {
			set.Places[b.ID] = b.Place
		}
	}

	return set
}
