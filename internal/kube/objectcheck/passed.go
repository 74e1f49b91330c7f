package objectcheck

import (
	"context"
	"fmt"
	"hash/maphash"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// maxPassedObjects is the size at which the cache is emptied. Each entry takes about 40 bytes.
const maxPassedObjects = 50_000

// Type tags give different hashes to values of different types, such as an empty map and an empty list.
const (
	tagString = 's'
	tagMap    = 'm'
	tagList   = 'l'
	tagOther  = 'v'
)

// Passed is a cache of the objects that passed Check. Most objects are checked again unchanged: in an update, for
// another cluster, or in the base revision of a change. Passed is safe for concurrent use. A nil Passed caches nothing.
type Passed struct {
	// seed is random, so that an author cannot craft an invalid object with the hash of a valid object.
	seed maphash.Seed

	// mu guards hashes.
	mu sync.Mutex
	// hashes holds the hash of each checkInput that had no problems.
	hashes map[uint64]bool
}

// checkInput holds everything that the result of Check depends on.
type checkInput struct {
	target     Target
	objectHash uint64
}

// NewPassed returns an empty cache.
func NewPassed() *Passed {
	return &Passed{seed: maphash.MakeSeed(), hashes: map[uint64]bool{}}
}

// Check calls the function Check, unless an equal object has already passed for the same target.
func (p *Passed) Check(ctx context.Context, obj *unstructured.Unstructured, target Target) []Problem {
	if p == nil {
		return Check(ctx, obj, target)
	}

	key := maphash.Comparable(p.seed, checkInput{target: target, objectHash: p.hashValue(obj.Object)})
	if p.contains(key) {
		return nil
	}

	// An interrupted check may have missed problems, so it does not count as a pass.
	problems := Check(ctx, obj, target)
	if len(problems) > 0 || ctx.Err() != nil {
		return problems
	}

	p.add(key)
	return nil
}

func (p *Passed) contains(key uint64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.hashes[key]
}

func (p *Passed) add(key uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()

	if len(p.hashes) >= maxPassedObjects {
		clear(p.hashes)
	}
	p.hashes[key] = true
}

// hashValue hashes a decoded YAML value without encoding it first.
func (p *Passed) hashValue(value any) uint64 {
	switch value := value.(type) {
	case string:
		return p.combine(tagString, maphash.String(p.seed, value))

	case map[string]any:
		// A sum does not depend on the order in which the map is iterated.
		var sum uint64
		for key, child := range value {
			sum += p.combine(maphash.String(p.seed, key), p.hashValue(child))
		}
		return p.combine(tagMap, sum)

	case []any:
		var hash uint64
		for _, item := range value {
			hash = p.combine(hash, p.hashValue(item))
		}
		return p.combine(tagList, hash)

	default:
		typeAndValue := fmt.Sprintf("%T %[1]v", value)
		return p.combine(tagOther, maphash.String(p.seed, typeAndValue))
	}
}

// combine hashes an ordered pair of numbers.
func (p *Passed) combine(first, second uint64) uint64 {
	return maphash.Comparable(p.seed, [2]uint64{first, second})
}
