package binding

import (
	"encoding/json"
	"fmt"
	"maps"
)

// storedSet is the JSON form of a Set. The operator stores it in the version record, a ConfigMap for each GitLab
// instance, to remember where the instance keeps its data:
//
//	{"bindings":[{"kind":"rails-keys","place":{"type":"secret","name":"gitlab-rails-secret"}}]}
type storedSet struct {
	// Coarse means that the bindings were carried over from the first record format, which stored less detail.
	Coarse   bool            `json:"coarse,omitempty"`
	Bindings []storedBinding `json:"bindings"`
}

// storedBinding is one entry of Set.Places. The entries form a list because a JSON object cannot have structs as keys.
type storedBinding struct {
	ID

	Place Place `json:"place"`
}

// MarshalJSON encodes the set for the version record. The bindings are sorted, so equal sets give equal bytes.
func (s Set) MarshalJSON() ([]byte, error) {
	stored := storedSet{Coarse: s.coarse}
	for _, id := range s.sortedIDs() {
		stored.Bindings = append(stored.Bindings, storedBinding{ID: id, Place: s.Places[id]})
	}

	data, err := json.Marshal(stored)
	if err != nil {
		return nil, fmt.Errorf("encode the bindings: %w", err)
	}
	return data, nil
}

// ParseSet decodes the bindings of a version record, in the current format or in an earlier one.
// Data in any other format gives an empty set, as if nothing had been recorded.
func ParseSet(data []byte) Set {
	// Earlier operators stored a flat map of descriptions, such as {"redis/queues": "redis:6379/0"}.
	var descriptions map[string]string
	if err := json.Unmarshal(data, &descriptions); err == nil {
		return parseDescriptions(descriptions)
	}

	var stored storedSet
	if err := json.Unmarshal(data, &stored); err != nil {
		return Set{}
	}

	set := Set{Places: map[ID]Place{}, coarse: stored.Coarse}
	for _, binding := range stored.Bindings {
		if !binding.Place.IsZero() {
			set.Places[binding.ID] = binding.Place
		}
	}
	return set
}

// Misses reports whether a record may be silent about a binding of the desired set only because release 97b20817 or an
// earlier one wrote it. Such a record does not show whether the binding is new or moves.
func (s Set) Misses(desired Set) bool {
	for id := range desired.Places {
		if isMissingInOldRecords(id.Kind) && s.Places[id].IsZero() {
			return true
		}
	}
	return false
}

// CompletedBy returns a record together with the bindings that it misses, as the live objects have them.
func (s Set) CompletedBy(live Set) Set {
	places := map[ID]Place{}
	for id, place := range live.Places {
		if isMissingInOldRecords(id.Kind) {
			places[id] = place
		}
	}

	maps.Copy(places, s.Places)
	s.Places = places
	return s
}

func isMissingInOldRecords(kind Kind) bool {
	return kind == GitalyFolder || kind == PraefectPassword || kind == PersistentValue
}
