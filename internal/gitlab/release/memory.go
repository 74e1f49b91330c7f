package release

import (
	"maps"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/portcullis-operator/portcullis/internal/memo"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/runtime/apply"
	"github.com/portcullis-operator/portcullis/internal/runtime/outcome"
	"github.com/portcullis-operator/portcullis/internal/runtime/reconciler"
)

const (
	// fullInterval is how long an unchanged pass may stand in for a full one.
	fullInterval = 10 * time.Minute
	// contestWindow and contestLimit say when another writer is fighting back: that many repairs of one object within
	// the window.
	contestWindow = time.Minute
	contestLimit  = 5
	// contestPause is how long a contested object is left alone. The 30-second pass then tries again.
	contestPause = 5 * time.Minute
	// lookTimeout bounds a look into the metadata cache, which waits for kinds it has not listed yet.
	lookTimeout = 2 * time.Second
)

// Memory is what this process applied, so that a pass with nothing to do costs nothing and our own writes wake nobody.
// It is lost with the process, which then makes one full pass.
type Memory struct {
	mu     sync.Mutex
	owners map[types.UID]*remembered
	// holders finds the owner of an object, so that an event costs the same with one resource as with a thousand.
	holders  map[object.Ref]types.UID
	hooks    map[types.UID]*hookFailure
	jobNames map[types.UID]renderedJobs
	// sources has the resource versions of what each resource took its version and values from at its last pass.
	sources map[types.UID]map[sourceRef]string
	notices memo.Latest[types.UID, noticeState]
	// unreported has the change of each resource that is being applied, and has had no event yet.
	unreported memo.Latest[types.UID, *unreportedChange]
}

// remembered is the last full pass of one resource.
type remembered struct {
	digest string
	at     time.Time
	// settled says that every object applied and the pass left nothing for the next one to do.
	settled bool
	// failed is how the pass ended when an object did not apply, and failures how many passes with these inputs did so.
	failed    outcome.Outcome
	failures  int
	prints    map[object.Ref]string
	workloads []object.Ref
	excluded  []string
	repairs   map[object.Ref][]time.Time
	contested map[object.Ref]time.Time
	// ready holds the resource versions of the workloads when they were last seen rolled out.
	ready map[object.Ref]string
	// existed has every object of the pass. It is false for those that a change has added, and that could not be created.
	existed map[object.Ref]bool
	// scalable has the workloads whose replicas are left to others as they were applied, and rolledOut those that were
	// healthy at the last look, each with its object.DigestWithoutReplicas.
	scalable, rolledOut map[object.Ref]string
	// secrets holds the resource versions of the Secrets that the pods were last seen up to date with.
	secrets map[string]string
	// secretKeys has the Secrets that were looked up since, by name.
	secretKeys map[string]secretKeys
	mounts     missingMounts
	// claims are the name prefixes of the claims that need protection from Argo CD.
	claims []string
	// pendingPrune is set while the prune has not got through.
	pendingPrune *Wanted
	// finishedHooks is set until the hooks that the pass has completed are deleted.
	finishedHooks *finishedHooks
	// jobs has the Jobs that were read since, by name.
	jobs map[string]seenJob
	// statusWrite is the last write to the resource's status since the pass.
	statusWrite statusWrite
}

// NewMemory returns an empty memory.
func NewMemory() *Memory {
	return &Memory{
		owners: map[types.UID]*remembered{}, holders: map[object.Ref]types.UID{}, hooks: map[types.UID]*hookFailure{},
		sources: map[types.UID]map[sourceRef]string{}, jobNames: map[types.UID]renderedJobs{},
	}
}

// Applied is what a full pass did.
type Applied struct {
	// Digest identifies the inputs.
	Digest string
	// Changes is what became of each object, also when some failed.
	Changes apply.ChangeSet
	// Outcome is that of the apply.
	Outcome outcome.Outcome
	// More says that the next pass has something to do although every object applied.
	More bool
	// PendingPrune is set if the prune did not get through. Later passes repeat it without applying anything.
	PendingPrune *Wanted
	// Namespace is that of the release.
	Namespace string
	// ServedWhileRefused says that the last status had a refused apply and no outage.
	ServedWhileRefused bool
	// At is the time of the pass.
	At time.Time

	mounts        missingMounts
	finishedHooks *finishedHooks
}

// Remember records a full pass, one in which objects failed too: what it did apply is still ours. It returns the objects
// that another writer keeps undoing: each is named once, when it becomes contested.
func (m *Memory) Remember(owner types.UID, a Applied) []object.Ref {
	m.mu.Lock()
	defer m.mu.Unlock()
	before := m.owners[owner]
	same := before != nil && before.digest == a.Digest
	next := &remembered{
		digest:        a.Digest,
		at:            a.At,
		settled:       !a.Outcome.Stops() && !a.More,
		prints:        map[object.Ref]string{},
		workloads:     Workloads(a.Changes),
		excluded:      excluded(a.Changes),
		repairs:       map[object.Ref][]time.Time{},
		contested:     map[object.Ref]time.Time{},
		claims:        prunableClaims(a.Changes),
		pendingPrune:  a.PendingPrune,
		scalable:      scalableOf(a.Changes),
		existed:       existedAfter(before, a),
		mounts:        a.mounts,
		finishedHooks: a.finishedHooks,
	}
	if before != nil {
		next.rolledOut = maps.Clone(before.rolledOut)
		for _, c := range a.Changes.Of(apply.Configured) {
			delete(next.rolledOut, c.Ref) // Corrected drift gives the earlier spec, whose pods are gone by then.
		}
	}
	if a.Outcome.Stops() {
		next.failed, next.failures = a.Outcome, 1
		if same {
			next.failures = before.failures + 1
		}
	}
	var newly []object.Ref
	for _, c := range a.Changes {
		if c.Live != nil {
			next.prints[c.Ref] = object.Fingerprint(c.Live)
		} else if before != nil && before.prints[c.Ref] != "" && (c.Action != apply.Skipped || before.isContested(c.Ref, a.At)) {
			next.prints[c.Ref] = before.prints[c.Ref]
		}
		if same && before.note(next, c, a.At) {
			newly = append(newly, c.Ref)
		}
	}
	m.drop(owner)
	m.owners[owner] = next
	for ref := range next.prints {
		m.holders[ref] = owner
	}
	return newly
}

// drop removes an owner and what it holds. The caller has the lock.
func (m *Memory) drop(owner types.UID) {
	if known := m.owners[owner]; known != nil {
		for ref := range known.prints {
			if m.holders[ref] == owner {
				delete(m.holders, ref)
			}
		}
	}
	delete(m.owners, owner)
}

// note carries the history of repairs of one object on and reports whether it has just become contested.
func (r *remembered) note(next *remembered, c apply.Change, now time.Time) bool {
	if r.isContested(c.Ref, now) {
		next.contested[c.Ref] = r.contested[c.Ref]
		return false
	}
	var recent []time.Time
	for _, t := range r.repairs[c.Ref] {
		if now.Sub(t) < contestWindow {
			recent = append(recent, t)
		}
	}
	if c.Action == apply.Configured || c.Action == apply.Created {
		recent = append(recent, now)
	}
	if len(recent) < contestLimit {
		if len(recent) > 0 {
			next.repairs[c.Ref] = recent
		}
		return false
	}
	next.contested[c.Ref] = now.Add(contestPause)
	return true
}

// isContested reports whether an object is left to another writer for now.
func (r *remembered) isContested(ref object.Ref, now time.Time) bool {
	until, ok := r.contested[ref]
	return ok && now.Before(until)
}

// Contested reports which objects a pass leaves to another writer: those that were repaired again and again with the same
// inputs, until the pause has passed. Other inputs are applied whole.
func (m *Memory) Contested(owner types.UID, digest string, now time.Time) []object.Ref {
	known := m.recall(owner)
	if known.digest != digest {
		return nil
	}
	var out []object.Ref
	for ref := range known.contested {
		if known.isContested(ref, now) {
			out = append(out, ref)
		}
	}
	return out
}

// Drifted returns what a pass had to make or change although its inputs are those of the last one: what somebody else
// deleted or changed.
func (m *Memory) Drifted(owner types.UID, digest string, changes apply.ChangeSet) apply.ChangeSet {
	known := m.recall(owner)
	if known.digest != digest {
		return nil
	}
	var out apply.ChangeSet
	for _, c := range changes {
		// An object that was as we left it, and changes with the same apply, was changed by admission.
		moved := c.Action == apply.Created || c.Action == apply.Configured && c.Before != known.prints[c.Ref]
		if moved && known.prints[c.Ref] != "" {
			out = append(out, c)
		}
	}
	return out
}

// Forget drops what is known of a resource that is deleted.
func (m *Memory) Forget(owner types.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.drop(owner)
	delete(m.hooks, owner)
	delete(m.sources, owner)
	delete(m.jobNames, owner)
	m.notices.Delete(owner)
	m.unreported.Delete(owner)
}

// ForceFullPass makes the next pass of a resource a full one. What was applied is still known for ours.
func (m *Memory) ForceFullPass(owner types.UID) {
	m.update(owner, func(known *remembered) { known.settled, known.failed = false, nil })
}

// recall returns a copy of the last full reconcile of a resource, zero for none. Its maps are replaced and never changed.
func (m *Memory) recall(owner types.UID) (out remembered) {
	m.update(owner, func(known *remembered) { out = *known })
	return out
}

// update changes the last full reconcile of a resource, if there was one.
func (m *Memory) update(owner types.UID, change func(*remembered)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if known := m.owners[owner]; known != nil {
		change(known)
	}
}

// lasts is how long a pass may stand in for another full one.
func (r *remembered) lasts() time.Duration {
	switch {
	case r.settled:
		return fullInterval
	case r.failed != nil:
		return backOff(reconciler.FirstRetry, r.failures, reconciler.Interval)
	}
	return 0
}

// IsOwnWrite reports whether an object is just as we left it, so that an event about it is the echo of our own write.
func (m *Memory) IsOwnWrite(ref object.Ref, live metav1.Object, now time.Time) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	known := m.owners[m.holders[ref]]
	if known == nil {
		return false
	}
	if known.isContested(ref, now) {
		return true
	}
	return known.prints[ref] == object.Fingerprint(live)
}
