package tables

import (
	"context"
	"crypto/sha256"
	"errors"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/event"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/internal/runtime/turns"
)

// Source is where images are read from: a Registry or a Layout.
type Source interface {
	Digest(ctx context.Context, image string, pullSecret []byte) (string, error)
	Read(ctx context.Context, image string, pullSecret []byte) (Content, error)
}

// Request is what a resource wants to know.
type Request struct {
	// Image is the reference.
	Image string
	// PullSecret is the content of a .dockerconfigjson, nil for none.
	PullSecret []byte
	// Digest is that of the content the resource already has; empty for none.
	Digest string
}

// Answer is the end of a read.
type Answer struct {
	// Content is nil where the image still has the digest of the request, and with an error.
	Content *Content
	// Err is a *FetchError.
	Err error
}

const (
	// wakes is how many resources can be waiting to be told of their answer. One more is found by its interval.
	wakes = 1024
	// quiet is how long a read that failed on the network stays without an answer. How long it really took would tell a
	// closed port from a silent one.
	quiet = 30 * time.Second
)

// Reader reads images in the background, so that a registry that does not answer holds no reconcile. Equal requests of a
// namespace share one read. Those of two namespaces do not: neither waits for the turn of the other.
type Reader struct {
	source Source
	turns  *turns.Queue
	now    func() time.Time
	done   chan event.GenericEvent

	mu      sync.Mutex
	running map[identity]*reading
	// asked is what each resource waits for or has not taken yet.
	asked map[types.NamespacedName]*reading
}

// identity is the same for requests that share a read.
type identity struct {
	namespace, image, digest string
	anonymous                bool
	pullSecret               [sha256.Size]byte
}

// reading is one read.
type reading struct {
	id     identity
	cancel context.CancelFunc
	// askers are the resources that wait.
	askers map[types.NamespacedName]bool
	// answered is when the answer may be seen; zero while there is none.
	answered time.Time
	answer   Answer
}

// NewReader returns a reader of a source that reads this many images at once, for namespaces in turn.
func NewReader(source Source, atOnce int, now func() time.Time) *Reader {
	return &Reader{
		source: source, turns: turns.NewQueue(turns.Limits{Slots: atOnce}, nil), now: now, done: make(chan event.GenericEvent, wakes),
		running: map[identity]*reading{}, asked: map[types.NamespacedName]*reading{},
	}
}

// Done yields a resource when its answer is there. It does not for a failure of the network, which the resource finds
// when it asks again.
func (r *Reader) Done() <-chan event.GenericEvent { return r.done }

// Read returns the answer to a request, once, or false while it is pending. A resource that asks for something else gives
// up what it asked for before. The context lends its values alone: the read outlives it.
func (r *Reader) Read(ctx context.Context, resource types.NamespacedName, request Request) (Answer, bool) {
	id := identity{
		namespace: resource.Namespace, image: request.Image, digest: request.Digest,
		anonymous: request.PullSecret == nil, pullSecret: sha256.Sum256(request.PullSecret),
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	one := r.asked[resource]
	if one == nil || one.id != id {
		r.leave(resource)
		if one = r.running[id]; one == nil {
			one = &reading{id: id, askers: map[types.NamespacedName]bool{}}
			ctx, one.cancel = context.WithCancel(context.WithoutCancel(ctx))
			r.running[id] = one
			go r.run(ctx, one, request)
		}
		one.askers[resource], r.asked[resource] = true, one
	}
	if one.answered.IsZero() || r.now().Before(one.answered) {
		return Answer{}, false
	}
	delete(r.asked, resource)
	return one.answer, true
}

// Forget drops what a resource asked for. A read that nobody waits for ends.
func (r *Reader) Forget(resource types.NamespacedName) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.leave(resource)
}

func (r *Reader) leave(resource types.NamespacedName) {
	one := r.asked[resource]
	if one == nil {
		return
	}
	delete(r.asked, resource)
	delete(one.askers, resource)
	if len(one.askers) == 0 && r.running[one.id] == one {
		delete(r.running, one.id)
		one.cancel()
	}
}

// run reads when it is the turn of the namespace.
func (r *Reader) run(ctx context.Context, one *reading, request Request) {
	defer one.cancel()
	slot, err := r.turns.Take(ctx, one.id.namespace, turns.Normal)
	if err != nil {
		return // Nobody waits any more.
	}
	began := r.now()
	answer := r.read(ctx, request)
	slot.Release()
	r.finish(ctx, one, answer, began)
}

// read asks the source. A library that panics over what it was sent must not take the manager down.
func (r *Reader) read(ctx context.Context, request Request) (answer Answer) {
	defer func() {
		if recover() != nil {
			answer = Answer{Err: unfetched(request.Image, credentials{}, faultf(ErrDamaged, "reading it panicked"))}
		}
	}()
	ctx, cancel := context.WithTimeout(ctx, maxReadTime)
	defer cancel()
	if request.Digest != "" {
		digest, err := r.source.Digest(ctx, request.Image, request.PullSecret)
		if err != nil || digest == request.Digest {
			return Answer{Err: err}
		}
	}
	content, err := r.source.Read(ctx, request.Image, request.PullSecret)
	if err != nil {
		return Answer{Err: err}
	}
	return Answer{Content: &content}
}

// finish keeps the answer for those who wait and wakes them.
func (r *Reader) finish(ctx context.Context, one *reading, answer Answer, began time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.running[one.id] == one {
		delete(r.running, one.id)
	}
	if len(one.askers) == 0 {
		return
	}
	one.answer, one.answered = answer, began
	if failure, ok := errors.AsType[*FetchError](answer.Err); ok && failure.Summary != "" {
		logf.FromContext(ctx).Info("tables image not fetched", "image", failure.Image, "cause", failure.Cause.Error())
		one.answered = began.Add(quiet)
		return
	}
	for resource := range one.askers {
		select {
		case r.done <- event.GenericEvent{Object: &metav1.PartialObjectMetadata{
			ObjectMeta: metav1.ObjectMeta{Namespace: resource.Namespace, Name: resource.Name},
		}}:
		default:
		}
	}
}
