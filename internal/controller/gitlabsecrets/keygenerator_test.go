package gitlabsecrets

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/secretgen"
)

func declaring(keys ...string) *v2alpha1.GitLabSecrets {
	var generators []v2alpha1.Generator
	for _, key := range keys {
		generators = append(generators, v2alpha1.Generator{Type: v2alpha1.GeneratorRandom, Key: key, Charset: v2alpha1.CharsetHex, Length: 8})
	}
	return &v2alpha1.GitLabSecrets{
		ObjectMeta: metav1.ObjectMeta{Namespace: "spec", Name: "instance", UID: "first", Generation: 1},
		Spec:       v2alpha1.GitLabSecretsSpec{Secrets: []v2alpha1.SecretEntry{{Name: "tokens", Generators: generators}}},
	}
}

func jobs(resource *v2alpha1.GitLabSecrets) []secretgen.Job {
	return secretgen.Decide(resource.Spec, nil, nil).Work()
}

// stalled is a source of randomness that gives nothing until it is let go, and counts who asks.
type stalled struct {
	asked chan struct{}
	let   chan struct{}
}

func newStalled() *stalled {
	return &stalled{asked: make(chan struct{}, 100), let: make(chan struct{})}
}

func (s *stalled) Read(p []byte) (int, error) {
	s.asked <- struct{}{}
	<-s.let
	return rand.Read(p)
}

// within waits for something that has to happen.
func within[T any](t *testing.T, from <-chan T, what string) T {
	t.Helper()
	select {
	case v := <-from:
		return v
	case <-time.After(time.Minute):
		t.Fatalf("%s did not happen", what)
		panic("unreachable")
	}
}

func TestOneNamespaceGeneratesAsManyKeysAtOnceAsThereAreProcessorsAndHoldsNoCaller(t *testing.T) {
	source := newStalled()
	g := NewKeyGenerator(2, source, time.Now)
	resource := declaring("a", "b", "c", "d")
	for range 3 {
		made, unfinished, err := g.Collect(resource, jobs(resource))
		if err != nil || len(made) != 0 || unfinished != 4 {
			t.Fatalf("made %d, unfinished %d, error %v", len(made), unfinished, err)
		}
	}
	within(t, source.asked, "the first job")
	within(t, source.asked, "the second job")
	select {
	case <-source.asked:
		t.Error("a third job runs beside two")
	case <-time.After(50 * time.Millisecond):
	}
	close(source.let)
	woken := within(t, g.Done(), "the wake")
	if client.ObjectKeyFromObject(woken.Object) != client.ObjectKeyFromObject(resource) {
		t.Errorf("woke %v", client.ObjectKeyFromObject(woken.Object))
	}
	if len(g.Done()) > 0 {
		t.Error("one resource is woken more than once")
	}
	made, unfinished, err := g.Collect(resource, jobs(resource))
	if err != nil || unfinished != 0 || len(made) != 4 {
		t.Fatalf("made %d, unfinished %d, error %v", len(made), unfinished, err)
	}
}

func TestAGeneratedKeyIsDroppedWithItsReason(t *testing.T) {
	for name, ends := range map[string]func(g *KeyGenerator, resource *v2alpha1.GitLabSecrets){
		"when the resource is forgotten":         func(g *KeyGenerator, r *v2alpha1.GitLabSecrets) { g.Forget(client.ObjectKeyFromObject(r)) },
		"when nothing is asked for any more":     func(g *KeyGenerator, r *v2alpha1.GitLabSecrets) { _, _, _ = g.Collect(r, nil) },
		"when the spec has another generation":   func(_ *KeyGenerator, r *v2alpha1.GitLabSecrets) { r.Generation++ },
		"when the resource was deleted and made": func(_ *KeyGenerator, r *v2alpha1.GitLabSecrets) { r.UID = "second" },
	} {
		t.Run(name, func(t *testing.T) {
			g := NewKeyGenerator(1, rand.Reader, time.Now)
			resource := declaring("a")
			_, _, _ = g.Collect(resource, jobs(resource))
			within(t, g.Done(), "the wake")
			if made, _, _ := g.Collect(resource, jobs(resource)); len(made) != 1 {
				t.Fatalf("a result is kept until it is used, found %d", len(made))
			}
			ends(g, resource)
			if made, unfinished, _ := g.Collect(resource, jobs(resource)); len(made) != 0 || unfinished != 1 {
				t.Errorf("made %d, unfinished %d, want a fresh start", len(made), unfinished)
			}
		})
	}
}

func TestAJobNobodyWaitsForIsNotStarted(t *testing.T) {
	source := newStalled()
	g := NewKeyGenerator(1, source, time.Now)
	resource := declaring("a", "b", "c")
	_, _, _ = g.Collect(resource, jobs(resource))
	within(t, source.asked, "the first job")
	g.Forget(client.ObjectKeyFromObject(resource))
	other := declaring("x")
	other.Name = "other"
	_, _, _ = g.Collect(other, jobs(other))
	close(source.let)
	woken := within(t, g.Done(), "the wake of the other resource")
	if woken.Object.GetName() != "other" {
		t.Errorf("woke %s", woken.Object.GetName())
	}
	if n := len(source.asked); n > 1 {
		t.Errorf("%d jobs were started after their resource was forgotten", n-1)
	}
}

// rsaKeys is a resource of another namespace that declares this many RSA keys.
func rsaKeys(namespace string, count int, bits int32) *v2alpha1.GitLabSecrets {
	out := declaring()
	out.Namespace, out.UID = namespace, types.UID(namespace)
	for i := range count {
		out.Spec.Secrets[0].Generators = append(out.Spec.Secrets[0].Generators,
			v2alpha1.Generator{Type: v2alpha1.GeneratorRSA, Key: fmt.Sprint("key", i), Bits: bits})
	}
	return out
}

func TestLargeKeysOfAnyNumberOfNamespacesHoldUpNobodyElse(t *testing.T) {
	g := NewKeyGenerator(2, rand.Reader, time.Now)
	g.Command = command(t)
	for i := range 3 {
		hostile := rsaKeys(fmt.Sprint("hostile", i), 2048, 8192)
		if _, unfinished, err := g.Collect(hostile, jobs(hostile)); err != nil || unfinished != 2048 {
			t.Fatalf("unfinished %d, error %v", unfinished, err)
		}
		t.Cleanup(func() { g.Forget(client.ObjectKeyFromObject(hostile)) })
	}
	quiet := rsaKeys("quiet", 3, 2048)
	_, _, _ = g.Collect(quiet, jobs(quiet))
	if woken := within(t, g.Done(), "the wake"); woken.Object.GetNamespace() != "quiet" {
		t.Errorf("woke %s", client.ObjectKeyFromObject(woken.Object))
	}
}

// inTurn is a source of randomness that serves who asks first.
type inTurn chan chan struct{}

func (s inTurn) Read(p []byte) (int, error) {
	turn := make(chan struct{})
	s <- turn
	<-turn
	return rand.Read(p)
}

func TestResourcesOfOneNamespaceTakeTurns(t *testing.T) {
	source := make(inTurn)
	g := NewKeyGenerator(1, source, time.Now)
	var many []string
	for i := range 500 {
		many = append(many, fmt.Sprint("key", i))
	}
	first, second := declaring(many...), declaring("a")
	second.Name, second.UID = "second", "second"
	_, _, _ = g.Collect(first, jobs(first))
	waiting := []chan struct{}{within(t, source, "the first key")}
	_, _, _ = g.Collect(second, jobs(second))
	for {
		// Each gets its randomness bit by bit, and only while the other one waits, so that none is through before the other one runs.
		if len(waiting) == 2 {
			close(waiting[0])
			waiting = waiting[1:]
		}
		select {
		case turn := <-source:
			waiting = append(waiting, turn)
		case woken := <-g.Done():
			if woken.Object.GetName() != "second" {
				t.Errorf("woke %s first", woken.Object.GetName())
			}
			return
		case <-time.After(time.Minute):
			t.Fatal("the second resource got no key")
		}
	}
}

func TestSmallKeysOfAResourceComeBeforeItsLargeOnes(t *testing.T) {
	g := NewKeyGenerator(1, rand.Reader, time.Now)
	g.Command = command(t)
	resource := rsaKeys("mixed", 20, 8192)
	resource.Spec.Secrets = append(resource.Spec.Secrets, declaring("small").Spec.Secrets...)
	resource.Spec.Secrets[1].Name = "small"
	t.Cleanup(func() { g.Forget(client.ObjectKeyFromObject(resource)) })
	for made := 0; made == 0; {
		generated, unfinished, err := g.Collect(resource, jobs(resource))
		if err != nil || unfinished < 20 {
			t.Fatalf("unfinished %d, error %v", unfinished, err)
		}
		made = len(generated)
		time.Sleep(time.Millisecond)
	}
}

var errNoRandomness = errors.New("no randomness")

type dry struct{}

func (dry) Read([]byte) (int, error) { return 0, errNoRandomness }

var _ io.Reader = dry{}

func TestAJobThatFailsIsToldOnceAndStartsOver(t *testing.T) {
	g := NewKeyGenerator(1, dry{}, time.Now)
	resource := declaring("a")
	_, _, _ = g.Collect(resource, jobs(resource))
	within(t, g.Done(), "the wake")
	if _, _, err := g.Collect(resource, jobs(resource)); !errors.Is(err, errNoRandomness) {
		t.Fatalf("the failure is told as %v", err)
	}
	if _, unfinished, err := g.Collect(resource, jobs(resource)); err != nil || unfinished != 1 {
		t.Errorf("unfinished %d, error %v, want another attempt", unfinished, err)
	}
}

type explosive struct{}

func (explosive) Read([]byte) (int, error) { panic("0123456789abcdef") }

func TestARecipeThatBreaksOffTakesNothingElseDown(t *testing.T) {
	g := NewKeyGenerator(1, explosive{}, time.Now)
	resource := declaring("a")
	_, _, _ = g.Collect(resource, jobs(resource))
	within(t, g.Done(), "the wake")
	if _, _, err := g.Collect(resource, jobs(resource)); !errors.Is(err, errPanic) {
		t.Errorf("the failure is told as %v", err)
	}
}

func TestAnotherResourceIsNotMixedUp(t *testing.T) {
	g := NewKeyGenerator(1, rand.Reader, time.Now)
	first, second := declaring("a"), declaring("a")
	second.Name, second.UID = "second", "second"
	_, _, _ = g.Collect(first, jobs(first))
	within(t, g.Done(), "the wake")
	made, unfinished, err := g.Collect(second, jobs(second))
	if got := fmt.Sprint(len(made), unfinished, err); got != "0 1 <nil>" {
		t.Errorf("the second resource finds %s", got)
	}
}
