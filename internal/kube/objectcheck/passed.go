package objectcheck

import (
	"context"
	"fmt"
	"hash/maphash"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// maxPassed is how many objects are remembered. They take about 40 bytes each.
const maxPassed = 50_000

// Passed remembers the objects that had no problem, since most come again unchanged: in an update,
// another cluster or the base revision. It is safe for concurrent use, and nil remembers nothing.
type Passed struct {
	// seed is random, so that no author can write an object with the hash of another.
	seed   maphash.Seed
	mu     sync.Mutex
	hashes map[uint64]bool
}

// NewPassed returns an empty set.
func NewPassed() *Passed { return &Passed{seed: maphash.MakeSeed(), hashes: map[uint64]bool{}} }

// Check returns what the function Check does.
func (p *Passed) Check(ctx context.Context, u *unstructured.Unstructured, t Target) []Problem {
	return p.once(ctx, u, setting{Target: t}, func() []Problem { return Check(ctx, u, t) })
}

type setting struct {
	Target
	object uint64
}

func (p *Passed) once(ctx context.Context, u *unstructured.Unstructured, s setting, check func() []Problem) []Problem {
	if p == nil {
		return check()
	}

	s.object = p.hash(u.Object)
	key := maphash.Comparable(p.seed, s)
	p.mu.Lock()
	passed := p.hashes[key]
	p.mu.Unlock()
	if passed {
		return nil
	}
	if problems := check(); len(problems) > 0 || ctx.Err() != nil {
		return problems
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.hashes) >= maxPassed {
		clear(p.hashes)
	}

	p.hashes[key] = true
	return nil
}

func (p *Passed) hash(value any) uint64 {
	mix := func(a, b uint64) uint64 { return maphash.Comparable(p.seed, [2]uint64{a, b}) }
	var sum uint64
	switch v := value.(type) {
	case string:
		return mix('s', maphash.String(p.seed, v))
	case map[string]any:
		for key, below := range v {
			sum += mix(maphash.String(p.seed, key), p.hash(below))
		}
		return mix('m', sum)
	case []any:
		for _, item := range v {
			sum = mix(sum, p.hash(item))
		}
		return mix('l', sum)
	}

	return mix('v', maphash.String(p.seed, fmt.Sprintf("%T %[1]v", value)))
}
