package gitlabsecrets

import (
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/secretgen"
	"github.com/portcullis-operator/portcullis/internal/runtime/turns"
)

// notifications is how many resources can be waiting to be told that their keys are ready. One more is found by its
// interval.
const notifications = 1024

// largeAtOnce bounds how many large keys are generated at once, however many processors there are: each takes a process.
const largeAtOnce = 2

// KeyGenerator generates keys in the background, a few at once. Namespaces take turns, and so do the resources of one
// namespace. What is generated stays in memory until the resource no longer needs it, so that a pass that fails to write
// does not pay again, and is never written without another look at what is there.
type KeyGenerator struct {
	// Command starts a process that calls GenerateRSA with its last argument. Large keys are generated there; without a
	// command they are generated in this process, where nothing ends them.
	Command []string

	random io.Reader
	now    func() time.Time
	atOnce int
	line   *turns.Line[*key]
	done   chan event.GenericEvent

	mu      sync.Mutex
	batches map[types.NamespacedName]*batch
}

// batch is what one generation of one resource needs, by the ID of its job.
type batch struct {
	uid        types.UID
	generation int64
	keys       map[string]*key
}

// key is one job and what came of it.
type key struct {
	resource types.NamespacedName
	job      secretgen.Job
	state    keyState
	made     secretgen.Generated
	err      error
	// dropped is closed when the key is not needed any more.
	dropped chan struct{}
}

// keyState says how far a key is.
type keyState int

const (
	pending keyState = iota
	// queued is in the line, or being generated.
	queued
	generated
)

// NewKeyGenerator returns a generator for this many processors. Large keys leave one of them to smaller ones.
func NewKeyGenerator(processors int, random io.Reader, now func() time.Time) *KeyGenerator {
	large := max(1, min(processors-1, largeAtOnce))
	return &KeyGenerator{
		random: random, now: now, atOnce: max(processors, 1),
		// Large keys have slots of their own, and one more than there are processors is left for the others: a namespace may
		// use all processors and another one starts at once.
		line:    turns.NewLine[*key](turns.Limits{Slots: processors + 1 + large, Long: large}, nil),
		done:    make(chan event.GenericEvent, notifications),
		batches: map[types.NamespacedName]*batch{},
	}
}

// Done yields a resource when the last of its keys is ready.
func (g *KeyGenerator) Done() <-chan event.GenericEvent { return g.done }

// Collect returns what was generated for the jobs and how many are unfinished, and queues those it does not know. It drops
// what the resource no longer asks for, and everything of another generation: a recipe may have changed with it. An error
// says which job failed; that one starts over with the next call.
func (g *KeyGenerator) Collect(resource *v2alpha1.GitLabSecrets, jobs []secretgen.Job) (map[string]secretgen.Generated, int, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	name := client.ObjectKeyFromObject(resource)
	b := g.batches[name]
	if b == nil || b.uid != resource.UID || b.generation != resource.Generation {
		g.drop(name)
		b = &batch{uid: resource.UID, generation: resource.Generation, keys: map[string]*key{}}
	}
	g.keep(name, b, jobs)
	made, unfinished := map[string]secretgen.Generated{}, 0
	var failed error
	for _, job := range jobs {
		id := job.ID()
		k := b.keys[id]
		switch {
		case k == nil:
			b.keys[id] = &key{resource: name, job: job, dropped: make(chan struct{})}
			unfinished++
		case k.state != generated:
			unfinished++
		case k.err != nil:
			delete(b.keys, id)
			failed = fmt.Errorf("generate %s: %w", id, k.err)
		default:
			made[id] = k.made
		}
	}
	g.advance(b)
	return made, unfinished, failed
}

// Retain drops everything of a resource but what these jobs generated or will generate: a value that is written must not
// stay in memory.
func (g *KeyGenerator) Retain(resource *v2alpha1.GitLabSecrets, jobs []secretgen.Job) {
	g.mu.Lock()
	defer g.mu.Unlock()
	name := client.ObjectKeyFromObject(resource)
	if b := g.batches[name]; b != nil {
		g.keep(name, b, jobs)
	}
}

// Forget drops everything of a resource. What is being generated is ended, or thrown away when it is done.
func (g *KeyGenerator) Forget(name types.NamespacedName) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.drop(name)
}

// drop takes all keys of a resource out of the line and forgets them. The caller has the lock.
func (g *KeyGenerator) drop(name types.NamespacedName) {
	if b := g.batches[name]; b != nil {
		g.keep(name, b, nil)
	}
}

// keep drops the keys that are not asked for any more. The caller has the lock.
func (g *KeyGenerator) keep(name types.NamespacedName, b *batch, jobs []secretgen.Job) {
	asked := make(map[string]bool, len(jobs))
	for _, job := range jobs {
		asked[job.ID()] = true
	}
	for id, k := range b.keys {
		if asked[id] {
			continue
		}
		if k.state == queued {
			g.line.Remove(name.Namespace, k)
		}
		close(k.dropped)
		delete(b.keys, id)
	}
	if len(jobs) == 0 {
		delete(g.batches, name)
		return
	}
	g.batches[name] = b
}

// advance puts keys of a resource into the line, small ones first, and starts what has its turn. Only as many are in the
// line as could run at once: the next one goes to its end, behind the other resources of the namespace. The caller has the
// lock.
func (g *KeyGenerator) advance(b *batch) {
	for k := b.next(g.atOnce); k != nil; k = b.next(g.atOnce) {
		k.state = queued
		class := turns.Normal
		if k.job.Large() {
			class = turns.Long
		}
		g.line.Add(k.resource.Namespace, class, k)
	}
	g.start()
}

// next returns the key to queue next; nil when none is left or enough are in the line.
func (b *batch) next(atOnce int) *key {
	var next *key
	for _, k := range b.keys {
		switch {
		case k.state == queued:
			if atOnce--; atOnce <= 0 {
				return nil
			}
		case k.state == pending && (next == nil || next.job.Large()):
			next = k
		}
	}
	return next
}

// start generates every key whose turn it is.
func (g *KeyGenerator) start() {
	for k, _, ok := g.line.Next(); ok; k, _, ok = g.line.Next() {
		go g.generate(k)
	}
}

// generate makes one key, stores it if it is still wanted, and hands its turn on.
func (g *KeyGenerator) generate(k *key) {
	random := g.random
	if k.job.Large() && len(g.Command) > 0 {
		random = keyProcess{Reader: g.random, command: g.Command, dropped: k.dropped}
	}
	made, err := g.run(k.job, random)
	g.line.Done(k)
	g.mu.Lock()
	defer g.mu.Unlock()
	if b := g.batches[k.resource]; b != nil && b.keys[k.job.ID()] == k {
		k.state, k.made, k.err = generated, made, err
		g.advance(b)
		g.notify(k.resource, b)
		return
	}
	g.start()
}

// errPanic says that a recipe broke off. What it broke off with may hold a value, so it is not told.
var errPanic = errors.New("generation failed internally")

// run makes one value. A recipe that breaks off must not take the manager, and every other kind, down with it.
func (g *KeyGenerator) run(job secretgen.Job, random io.Reader) (made secretgen.Generated, err error) {
	defer func() {
		if recover() != nil {
			err = errPanic
		}
	}()
	return job.Generate(random, g.now())
}

// notify wakes a resource when the last of its keys is ready.
func (g *KeyGenerator) notify(name types.NamespacedName, b *batch) {
	for _, k := range b.keys {
		if k.state != generated {
			return
		}
	}
	resource := &v2alpha1.GitLabSecrets{ObjectMeta: metav1.ObjectMeta{Namespace: name.Namespace, Name: name.Name}}
	select {
	case g.done <- event.GenericEvent{Object: resource}:
	default:
	}
}
