// Package turns shares a few slots between namespaces, so that no namespace waits for another one's backlog.
//
// It is the only scheduler of the manager: render processes, key generation and the workers of every
// controller are handed out by it. Three rules decide, in a Line:
//
//   - Namespaces are served in turn. How much one of them has waiting makes no difference to the others.
//   - One namespace holds at most half of the slots, or less where Limits say so.
//   - Some slots are kept from long work: from what is known to take long, and from namespaces whose work took long lately,
//     by their Accounts.
package turns

import (
	"slices"
	"sync"
)

// Class says how a piece of work is treated. Within a namespace the lower class is served first.
type Class int

const (
	// Urgent is work whose requester gives up soon. Every other turn it passes the normal work of other namespaces.
	Urgent Class = iota
	// Normal is work without a hurry.
	Normal
	// Long is work that is known to take long.
	Long
)

// Limits bound what runs at once. At least one of each kind may always run.
type Limits struct {
	// Slots is how much runs at once.
	Slots int
	// Long is how many of the slots long work may hold; all but one if zero.
	Long int
	// Share is how many of the slots one namespace may hold; half of them if zero.
	Share int
}

// Line holds what waits and what runs. It starts nothing itself: whoever has a free slot asks for Next. It is safe for
// concurrent use.
type Line[T comparable] struct {
	slots, long, share int
	accounts           *Accounts

	mu         sync.Mutex
	namespaces map[string]*namespace[T]
	// order lists the namespaces that have something waiting, the next one first.
	order       []string
	running     map[T]run
	runningLong int
	// passed says that the last turn was that of urgent work which others had to let pass.
	passed bool
}

// namespace is what a Line knows of one namespace.
type namespace[T comparable] struct {
	waiting []entry[T]
	running int
}

type entry[T comparable] struct {
	item  T
	class Class
}

// run is an item that holds a slot.
type run struct {
	namespace string
	long      bool
}

// NewLine returns an empty line. Without accounts only what is known to take long is long.
func NewLine[T comparable](limits Limits, accounts *Accounts) *Line[T] {
	slots := max(limits.Slots, 1)
	long := limits.Long
	if long <= 0 {
		long = slots - 1
	}
	share := limits.Share
	if share <= 0 {
		share = (slots + 1) / 2
	}
	return &Line[T]{
		slots: slots, long: max(long, 1), share: share, accounts: accounts,
		namespaces: map[string]*namespace[T]{}, running: map[T]run{},
	}
}

// Add puts an item at the end of its namespace's line, behind its own class.
func (l *Line[T]) Add(name string, class Class, item T) {
	l.mu.Lock()
	defer l.mu.Unlock()
	n := l.namespaces[name]
	if n == nil {
		n = &namespace[T]{}
		l.namespaces[name] = n
	}
	if len(n.waiting) == 0 {
		l.order = append(l.order, name)
	}
	at := len(n.waiting)
	for at > 0 && n.waiting[at-1].class > class {
		at--
	}
	n.waiting = slices.Insert(n.waiting, at, entry[T]{item, class})
}

// Remove takes an item that gives up out of the line. It reports false when the item does not wait there any more.
func (l *Line[T]) Remove(name string, item T) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	n := l.namespaces[name]
	if n == nil {
		return false
	}
	at := slices.IndexFunc(n.waiting, func(e entry[T]) bool { return e.item == item })
	if at < 0 {
		return false
	}
	n.waiting = slices.Delete(n.waiting, at, at+1)
	if len(n.waiting) == 0 {
		l.order = slices.DeleteFunc(l.order, func(other string) bool { return other == name })
		l.forget(name)
	}
	return true
}

// Next gives a slot to the item whose turn it is and reports whether it runs as long work. There is none when nothing
// waits, no slot is free, or the free ones are kept from those who wait.
func (l *Line[T]) Next() (item T, long, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	at, long, passing := l.next()
	if at < 0 {
		return item, false, false
	}
	l.passed = passing
	name := l.order[at]
	n := l.namespaces[name]
	item = n.waiting[0].item
	n.waiting = slices.Delete(n.waiting, 0, 1)
	l.order = slices.Delete(l.order, at, at+1)
	if len(n.waiting) > 0 {
		l.order = append(l.order, name)
	}
	n.running++
	if long {
		l.runningLong++
	}
	l.running[item] = run{namespace: name, long: long}
	return item, long, true
}

// Ready returns how many items wait, and zero when Next would return none.
func (l *Line[T]) Ready() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	if at, _, _ := l.next(); at < 0 {
		return 0
	}
	waiting := 0
	for _, name := range l.order {
		waiting += len(l.namespaces[name].waiting)
	}
	return waiting
}

// next finds the namespace whose turn it is, by its place in the order, and says whether its work is long and passes that of
// others. The caller has the lock.
func (l *Line[T]) next() (at int, long, passing bool) {
	at = -1
	if len(l.running) >= l.slots {
		return at, false, false
	}
	for i, name := range l.order {
		n := l.namespaces[name]
		first := n.waiting[0].class
		isLong := first == Long || l.accounts.exhausted(name)
		if n.running >= l.share || (isLong && l.runningLong >= l.long) {
			continue
		}
		if at < 0 {
			at, long = i, isLong
		}
		if l.passed {
			break
		}
		if first == Urgent && !isLong {
			return i, false, i != at
		}
	}
	return at, long, false
}

// Done frees the slot of an item.
func (l *Line[T]) Done(item T) {
	l.mu.Lock()
	defer l.mu.Unlock()
	r, ok := l.running[item]
	if !ok {
		return
	}
	delete(l.running, item)
	if r.long {
		l.runningLong--
	}
	l.namespaces[r.namespace].running--
	l.forget(r.namespace)
}

// forget drops a namespace without anything in the line. The caller has the lock.
func (l *Line[T]) forget(name string) {
	if n := l.namespaces[name]; len(n.waiting) == 0 && n.running == 0 {
		delete(l.namespaces, name)
	}
}
