package turns

import (
	"sync"
	"time"
)

// recovery is how many seconds it takes to earn one second of the allowance back. What several hostile namespaces can take
// of the slots that are kept from long work stays small.
const recovery = 5

// Accounts know how long the work of each namespace held a slot lately. Lines that share them treat a namespace alike,
// whatever its work is. They are safe for concurrent use.
type Accounts struct {
	allowance time.Duration
	now       func() time.Time

	mu       sync.Mutex
	accounts map[string]*account
}

// account is what a namespace had used up at a time, and how much work it has under way.
type account struct {
	used  time.Duration
	at    time.Time
	tasks int
}

// NewAccounts returns accounts with an allowance for each namespace. It comes back at a fifth of the speed of the clock
// while the namespace has no work under way.
func NewAccounts(allowance time.Duration, now func() time.Time) *Accounts {
	return &Accounts{allowance: allowance, now: now, accounts: map[string]*account{}}
}

// Begin notes that a namespace has work under way, waiting or not, and returns what notes its end. What waits for its turn
// must not earn the allowance back by waiting.
func (a *Accounts) Begin(namespace string) (end func()) {
	a.add(namespace, 0, 1)
	return func() { a.add(namespace, 0, -1) }
}

// Charge counts time against the allowance of a namespace. No more than twice the allowance is held against it, so that it
// recovers soon after it stopped.
func (a *Accounts) Charge(namespace string, took time.Duration) { a.add(namespace, took, 0) }

// Exhaust uses up the allowance of a namespace at once.
func (a *Accounts) Exhaust(namespace string) { a.add(namespace, 2*a.allowance, 0) }

func (a *Accounts) add(namespace string, took time.Duration, tasks int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	now := a.now()
	known := a.accounts[namespace]
	if known == nil {
		a.sweep(now)
		known = &account{}
		a.accounts[namespace] = known
	}
	known.used, known.at = min(known.left(now)+took, 2*a.allowance), now
	known.tasks += tasks
}

// sweep forgets the namespaces of which there is nothing to know. The caller has the lock.
func (a *Accounts) sweep(now time.Time) {
	for name, known := range a.accounts {
		if known.tasks == 0 && known.left(now) == 0 {
			delete(a.accounts, name)
		}
	}
}

// exhausted reports whether a namespace has used up its allowance.
func (a *Accounts) exhausted(namespace string) bool {
	if a == nil {
		return false
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	known := a.accounts[namespace]
	return known != nil && known.left(a.now()) >= a.allowance
}

// left returns what of the used time is not earned back.
func (a *account) left(now time.Time) time.Duration {
	if a.tasks > 0 {
		return a.used
	}
	return max(0, a.used-now.Sub(a.at)/recovery)
}
