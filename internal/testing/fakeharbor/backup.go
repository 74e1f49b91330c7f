package fakeharbor

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"
)

// Backup saves the database and returns what restores it. As in PostgreSQL, the sequences go back too, so ids are
// given out a second time.
func (h *Harbor) Backup() (restore func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	sequences := maps.Clone(h.sequences)
	dump, err := json.Marshal(h.objects)
	return func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.sequences, h.objects = maps.Clone(sequences), nil
		if err := errors.Join(err, json.Unmarshal(dump, &h.objects)); err != nil {
			panic(err)
		}
	}
}

// stamp gives an object a creation time that no other has, if Harbor shows one for its sort.
func (h *Harbor) stamp(sort string, o Object) {
	withCreationTime := []string{"projects", "labels", "quotas", "registries", "replications", "users", "webhooks"}
	if slices.Contains(withCreationTime, sort) {
		o["creation_time"] = h.uniqueTime()
	}
}

// uniqueTime returns the time as Harbor shows it, later than any that it has returned before.
func (h *Harbor) uniqueTime() string {
	now := h.now().Truncate(time.Millisecond)
	if !now.After(h.created) {
		now = h.created.Add(time.Millisecond)
	}

	h.created = now
	return now.Format("2006-01-02T15:04:05.000Z")
}

// Advance moves Harbor's clock forward.
func (h *Harbor) Advance(by time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.ahead += by
}

// now returns the time on Harbor's clock.
func (h *Harbor) now() time.Time {
	return time.Now().Add(h.ahead).UTC()
}
