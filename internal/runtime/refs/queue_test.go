package refs_test

import (
	"strconv"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/portcullis-operator/portcullis/internal/runtime/refs"
)

func queueOf(t *testing.T, workers int) workqueue.TypedRateLimitingInterface[reconcile.Request] {
	t.Helper()
	options := refs.Options(workers, time.Millisecond, time.Second, nil)
	queue := options.NewQueue("", options.RateLimiter)
	t.Cleanup(queue.ShutDown)
	return queue
}

func request(namespace string, i int) reconcile.Request {
	return reconcile.Request{NamespacedName: types.NamespacedName{Namespace: namespace, Name: strconv.Itoa(i)}}
}

func TestTheBacklogOfANamespaceLeavesWorkersToOthers(t *testing.T) {
	queue := queueOf(t, 8)
	for i := range 1000 {
		queue.Add(request("hostile", i))
	}
	var held []reconcile.Request
	for range 2 {
		r, _ := queue.Get()
		held = append(held, r)
	}
	if queue.Len() != 0 {
		t.Errorf("%d more requests of the namespace may run", queue.Len())
	}
	// A worker that sleeps wakes up for another namespace, and is free again for the next.
	got := make(chan reconcile.Request)
	go func() {
		for range 2 {
			r, _ := queue.Get()
			got <- r
			queue.Done(r)
		}
	}()
	for i := range 2 {
		queue.Add(request("quiet", i))
		if r := <-got; r != request("quiet", i) {
			t.Errorf("next is %s", r)
		}
	}
	queue.Done(held[0])
	if r, _ := queue.Get(); r.Namespace != "hostile" {
		t.Errorf("after one is done, next is %s", r)
	}
}

func TestARequestThatComesBackWhileItIsReconciledRunsOnceMore(t *testing.T) {
	queue := queueOf(t, 4)
	queue.Add(request("team", 1))
	r, _ := queue.Get()
	queue.Add(r)
	if queue.Len() != 0 {
		t.Error("it runs twice at once")
	}
	queue.Done(r)
	if again, _ := queue.Get(); again != r {
		t.Errorf("next is %s", again)
	}
}

// TestEveryRequestRuns lets workers of many namespaces run to the end: none may sleep while something can run.
func TestEveryRequestRuns(t *testing.T) {
	const workers, each = 4, 300
	queue := queueOf(t, workers)
	var all, work sync.WaitGroup
	for namespace := range 3 {
		for i := range each {
			all.Add(1)
			queue.Add(request(strconv.Itoa(namespace), i))
		}
	}
	for range workers {
		work.Go(func() {
			for {
				r, ended := queue.Get()
				if ended {
					return
				}
				queue.Done(r)
				all.Done()
			}
		})
	}
	all.Wait()
	queue.ShutDown()
	work.Wait()
}
