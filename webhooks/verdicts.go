package webhooks

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"runtime/debug"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// errBroken says that the check itself broke. What it broke on stays in the log.
var errBroken = errors.New("the check broke")

// Verdicts carries verdicts over the moment between the two entries of one request, and lets equal requests that arrive
// at once share one check. It holds nothing but verdicts and digests. A refusal is not kept: after it the second entry
// is never asked, and whoever mends a referenced object must not be answered with what was true before.
type Verdicts struct {
	// TTL is how long a verdict is good for. It is short, because facts change.
	TTL time.Duration
	// Limit is how many verdicts are kept.
	Limit int
	// Now is the clock.
	Now func() time.Time
	// Admitted, unless it is nil, is called once for each check that admits an object.
	Admitted func(context.Context, *unstructured.Unstructured, finding.Verdict)
	// Unchecked, unless it is nil, is called for each ConfigMap or release that is admitted because its check failed.
	Unchecked func()
	// AdmitUncheckedDryRuns answers a dry run whose check did not finish like a real write, with a warning. Otherwise it is refused.
	AdmitUncheckedDryRuns bool

	flights singleflight.Group
	mu      sync.Mutex
	known   map[string]remembered
	// underWay is the size of the reviews of each namespace that are not answered yet.
	underWay map[string]int
}

const (
	// reviewsSize is how many bytes the reviews of one namespace that are under way may have together. Each takes memory and
	// processor time that the reviews of others need.
	reviewsSize = 4 << 20
	// reviewSize is what a review counts beside its objects, so that the number of small ones is bounded as well.
	reviewSize = 64 << 10
)

// begin counts a review of this many bytes and returns what ends it. It reports false when its namespace has too much under
// way. One review always may begin.
func (v *Verdicts) begin(namespace string, size int) (end func(), ok bool) {
	size += reviewSize
	v.mu.Lock()
	defer v.mu.Unlock()
	if before := v.underWay[namespace]; before > 0 && before+size > reviewsSize {
		return nil, false
	}
	if v.underWay == nil {
		v.underWay = map[string]int{}
	}
	v.underWay[namespace] += size
	return func() {
		v.mu.Lock()
		defer v.mu.Unlock()
		if v.underWay[namespace] -= size; v.underWay[namespace] == 0 {
			delete(v.underWay, namespace)
		}
	}, true
}

type remembered struct {
	verdict finding.Verdict
	until   time.Time
}

// get returns the verdict on an object in front of what is stored: from the check where it is to be fresh, else from
// memory if there is one. It returns when ctx ends; a check that others wait for goes on without this caller.
// Checks of different variants share no verdict.
func (v *Verdicts) get(
	ctx context.Context, variant string, next, stored *unstructured.Unstructured, fresh bool, check func(context.Context) (finding.Verdict, error),
) (finding.Verdict, error) {
	key, err := digest(next, stored)
	if err != nil {
		return finding.Verdict{}, err
	}
	key += variant
	if verdict, ok := v.recall(key); ok && !fresh {
		return verdict, nil
	}
	landed := v.flights.DoChan(key, func() (any, error) {
		// The check belongs to all who wait for it, not to the caller who came first and may leave first.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), reviewTimeout)
		defer cancel()
		verdict, err := guarded(ctx, check)
		if err == nil && !verdict.Refused() {
			v.remember(key, verdict)
			if v.Admitted != nil {
				v.Admitted(ctx, next, verdict)
			}
		}
		return verdict, err
	})
	select {
	case <-ctx.Done():
		return finding.Verdict{}, fmt.Errorf("wait for the check: %w", context.Cause(ctx))
	case result := <-landed:
		verdict, _ := result.Val.(finding.Verdict)
		return verdict, result.Err
	}
}

// guarded turns a panic of the check into an error: it runs in a goroutine of its own, where a panic would take the
// process down, and with it every other request. The panic's text may quote a value, so only its place is logged.
func guarded(ctx context.Context, check func(context.Context) (finding.Verdict, error)) (verdict finding.Verdict, err error) {
	defer func() {
		if broken := recover(); broken != nil {
			verdict, err = finding.Verdict{}, fmt.Errorf("%w (%T)", errBroken, broken)
			logf.FromContext(ctx).Error(err, "internal error, please report it with this stack", "stack", string(debug.Stack()))
		}
	}()
	return check(ctx)
}

func (v *Verdicts) recall(key string) (finding.Verdict, bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	r, ok := v.known[key]
	if !ok || !v.Now().Before(r.until) {
		return finding.Verdict{}, false
	}
	return r.verdict, true
}

func (v *Verdicts) remember(key string, verdict finding.Verdict) {
	v.mu.Lock()
	defer v.mu.Unlock()
	now := v.Now()
	if v.known == nil || len(v.known) >= v.Limit {
		kept := map[string]remembered{}
		for k, r := range v.known {
			if now.Before(r.until) && len(kept) < v.Limit/2 {
				kept[k] = r
			}
		}
		v.known = kept
	}
	v.known[key] = remembered{verdict: verdict, until: now.Add(v.TTL)}
}

// digest identifies a request by all that a verdict depends on of the objects themselves.
func digest(next, stored *unstructured.Unstructured) (string, error) {
	parts := []map[string]any{lasting(next)}
	// A status that comes in with a write of the object is dropped by the API server, and by the check as well.
	delete(parts[0], "status")
	if stored != nil {
		parts = append(parts, lasting(stored))
	}
	text, err := json.Marshal(parts)
	if err != nil {
		return "", fmt.Errorf("digest of the object: %w", err)
	}
	return fmt.Sprintf("%x", sha256.Sum256(text)), nil
}

// lasting returns an object without what the API server sets between the two entries of one request.
func lasting(u *unstructured.Unstructured) map[string]any {
	out := maps.Clone(u.Object)
	if metadata, ok := out["metadata"].(map[string]any); ok {
		metadata = maps.Clone(metadata)
		for _, passing := range []string{"uid", "creationTimestamp", "generation", "resourceVersion", "managedFields", "selfLink"} {
			delete(metadata, passing)
		}
		out["metadata"] = metadata
	}
	return out
}
