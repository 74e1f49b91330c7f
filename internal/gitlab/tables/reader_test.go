package tables_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/portcullis-operator/portcullis/internal/gitlab/tables"
)

// pending is a source that answers when the test says so.
type pending struct {
	mu sync.Mutex
	// reads are the images being read, in the order they began, and most is the largest number of them at once.
	reads []string
	most  int
	began int
	// answer ends the reads of an image.
	answer map[string]chan error
}

func waitingFor(images ...string) *pending {
	p := &pending{answer: map[string]chan error{}}
	for _, image := range images {
		p.answer[image] = make(chan error)
	}
	return p
}

func (p *pending) Digest(context.Context, string, []byte) (string, error) { return "sha256:one", nil }

func (p *pending) Read(ctx context.Context, image string, _ []byte) (tables.Content, error) {
	p.mu.Lock()
	p.began++
	p.reads = append(p.reads, image)
	p.most = max(p.most, len(p.reads))
	p.mu.Unlock()
	defer func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		at := slices.Index(p.reads, image)
		p.reads = slices.Delete(p.reads, at, at+1)
	}()
	select {
	case err := <-p.answer[image]:
		return tables.Content{Digest: "sha256:" + image}, err
	case <-ctx.Done():
		return tables.Content{}, fmt.Errorf("read: %w", ctx.Err())
	}
}

func in(namespace, name string) types.NamespacedName {
	return types.NamespacedName{Namespace: namespace, Name: name}
}

// woken returns the resources that were told of an answer.
func woken(r *tables.Reader) []string {
	var out []string
	for {
		select {
		case e := <-r.Done():
			out = append(out, e.Object.GetNamespace()+"/"+e.Object.GetName())
		default:
			slices.Sort(out)
			return out
		}
	}
}

func TestEqualRequestsOfANamespaceShareARead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source := waitingFor("a")
		r := tables.NewReader(source, 9, time.Now)
		ask := func(who types.NamespacedName, secret []byte) (tables.Answer, bool) {
			return r.Read(t.Context(), who, tables.Request{Image: "a", PullSecret: secret})
		}
		for range 3 {
			for _, who := range []types.NamespacedName{in("team", "one"), in("team", "two"), in("other", "one")} {
				if _, known := ask(who, nil); known {
					t.Fatal("there is an answer before the source gave one")
				}
			}
			synctest.Wait()
		}
		if source.began != 2 {
			t.Errorf("%d reads, want one for each namespace", source.began)
		}
		source.answer["a"] <- nil
		source.answer["a"] <- nil
		synctest.Wait()
		if got := woken(r); !slices.Equal(got, []string{"other/one", "team/one", "team/two"}) {
			t.Errorf("woke %v", got)
		}
		for _, who := range []string{"one", "two"} {
			if answer, known := ask(in("team", who), nil); !known || answer.Content.Digest != "sha256:a" {
				t.Errorf("%s got %v, %v", who, answer, known)
			}
		}
		if _, known := ask(in("team", "one"), nil); known {
			t.Error("an answer was given twice")
		}
		if _, known := ask(in("team", "two"), []byte("{}")); known {
			t.Error("the answer to another pull Secret was given")
		}
		synctest.Wait()
		r.Forget(in("team", "one"))
		r.Forget(in("team", "two"))
	})
}

func TestANamespaceThatStallsDelaysNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source := waitingFor("mine")
		r := tables.NewReader(source, 3, time.Now)
		for i := range 20 {
			r.Read(t.Context(), in("attacker", strconv.Itoa(i)), tables.Request{Image: fmt.Sprint("stalls", i)})
		}
		r.Read(t.Context(), in("team", "siphon"), tables.Request{Image: "mine"})
		synctest.Wait()
		source.answer["mine"] <- nil
		synctest.Wait()
		source.mu.Lock()
		most := source.most
		source.mu.Unlock()
		if _, known := r.Read(t.Context(), in("team", "siphon"), tables.Request{Image: "mine"}); !known || most != 3 {
			t.Errorf("answered: %v, with %d reads at once", known, most)
		}
		time.Sleep(time.Hour)
		synctest.Wait()
		if source.began != 21 || len(source.reads) != 0 {
			t.Errorf("after an hour %d reads began and %d go on", source.began, len(source.reads))
		}
	})
}

func TestAllNamespacesTogetherReadAFewAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source := waitingFor()
		r := tables.NewReader(source, 3, time.Now)
		for i := range 20 {
			r.Read(t.Context(), in(strconv.Itoa(i), "siphon"), tables.Request{Image: "stalls"})
		}
		time.Sleep(time.Hour)
		synctest.Wait()
		if source.most != 3 || source.began != 20 {
			t.Errorf("%d reads, %d at once", source.began, source.most)
		}
	})
}

// How long it takes until a failure shows would tell a closed port from a silent one.
func TestAFailureShowsAfterTheSameTime(t *testing.T) {
	for name, host := range map[string]string{"a refused address": "127.0.0.1:1", "an invalid reference": "UPPER CASE"} {
		synctest.Test(t, func(t *testing.T) {
			local := name == "an invalid reference"
			r := tables.NewReader(tables.Registry{Transport: refusing{}}, 1, time.Now)
			began := time.Now()
			for {
				answer, known := r.Read(t.Context(), in("team", "siphon"), tables.Request{Image: host + "/a:b"})
				if known {
					if took := time.Since(began); answer.Err == nil || (took < 30*time.Second) != local {
						t.Errorf("%s showed after %s: %v", name, took, answer.Err)
					}
					return
				}
				time.Sleep(time.Second)
			}
		})
	}
}

// refusing is a network that answers at once.
type refusing struct{}

func (refusing) RoundTrip(*http.Request) (*http.Response, error) { return nil, errors.New("refused") }

func TestARequestThatNobodyWaitsForEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source := waitingFor()
		r := tables.NewReader(source, 1, time.Now)
		reads := func() int {
			synctest.Wait()
			source.mu.Lock()
			defer source.mu.Unlock()
			return len(source.reads)
		}
		r.Read(t.Context(), in("team", "one"), tables.Request{Image: "a"})
		r.Read(t.Context(), in("team", "two"), tables.Request{Image: "a"})
		r.Forget(in("team", "one"))
		if reads() != 1 {
			t.Error("the read ended although one waits")
		}
		r.Read(t.Context(), in("team", "two"), tables.Request{Image: "b"})
		if reads() != 1 || source.reads[0] != "b" {
			t.Errorf("%v is read, want what was asked for last", source.reads)
		}
		r.Forget(in("team", "two"))
		if reads() != 0 {
			t.Error("a read goes on that nobody waits for")
		}
	})
}

func TestAnImageThatDidNotMoveIsNotRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source := waitingFor()
		r := tables.NewReader(source, 1, time.Now)
		request := tables.Request{Image: "a", Digest: "sha256:one"}
		r.Read(t.Context(), in("team", "one"), request)
		synctest.Wait()
		if answer, known := r.Read(t.Context(), in("team", "one"), request); !known || answer.Content != nil || answer.Err != nil || source.began > 0 {
			t.Errorf("answer %v, %v after %d reads", answer, known, source.began)
		}
	})
}

func TestASourceThatPanicsIsAFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := tables.NewReader(panicking{}, 1, time.Now)
		r.Read(t.Context(), in("team", "one"), tables.Request{Image: "a"})
		time.Sleep(time.Minute)
		if answer, known := r.Read(t.Context(), in("team", "one"), tables.Request{Image: "a"}); !known || !errors.Is(answer.Err, tables.ErrDamaged) {
			t.Errorf("answer %v, %v", answer, known)
		}
	})
}

type panicking struct{ tables.Source }
