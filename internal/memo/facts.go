package memo

import (
	"bytes"
	"crypto/sha256"
	"slices"
)

// maxFacts is the number of facts above which Save drops the facts that this run did not use.
const maxFacts = 200_000

// Holds reports whether a check passes, and skips the check if it has passed before, in this run or an earlier
// one. The fact is a digest of the check's name and inputs. A failed check is not remembered.
func (c *Cache) Holds(fact Digest, check func() bool) bool {
	if c == nil {
		return check()
	}

	c.mu.Lock()
	passedInThisRun := c.usedFacts[fact]
	c.mu.Unlock()
	if passedInThisRun {
		return true
	}

	_, passedInEarlierRun := slices.BinarySearchFunc(c.savedFacts(), fact, compareDigests)
	if !passedInEarlierRun && !check() {
		return false
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	c.usedFacts[fact] = true
	if !passedInEarlierRun {
		c.hasUnsavedFacts = true
	}
	return true
}

// Save writes the facts that Holds has recorded to the Store. There are too many facts to give each its own
// entry, so their digests are sorted and concatenated into a single entry.
func (c *Cache) Save() {
	if !c.Persistent() {
		return
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.hasUnsavedFacts {
		return
	}

	var facts []Digest
	if len(c.savedFacts())+len(c.usedFacts) <= maxFacts {
		facts = slices.Clone(c.savedFacts())
	}
	for fact := range c.usedFacts {
		facts = append(facts, fact)
	}
	slices.SortFunc(facts, compareDigests)

	data := make([]byte, 0, len(facts)*sha256.Size)
	for _, fact := range slices.Compact(facts) {
		data = append(data, fact[:]...)
	}

	c.Put(c.factsKey, data)
	c.hasUnsavedFacts = false
}

// loadFacts reads the entry that Save wrote. A missing entry yields no facts.
func (c *Cache) loadFacts() []Digest {
	data, _ := c.Get(c.factsKey)

	facts := make([]Digest, len(data)/sha256.Size)
	for i := range facts {
		facts[i] = Digest(data[i*sha256.Size:])
	}
	return facts
}

func compareDigests(a, b Digest) int {
	return bytes.Compare(a[:], b[:])
}
