package operator

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyAStoppingPodEndsItsConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pod := startDrainingPod(t)
		if closesConnection := pod.sendRequest(0); closesConnection {
			t.Error("a running pod ends a connection, so every request needs a TLS handshake")
		}

		pod.terminate()
		if closesConnection := pod.sendRequest(0); !closesConnection {
			t.Error("a stopping pod keeps a connection open")
		}
	})
}

func TestAnIdlePodStopsAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pod := startDrainingPod(t)
		pod.sendRequest(0)
		time.Sleep(time.Minute)

		pod.terminate()
		if took := pod.timeToStop(); took != 0 {
			t.Errorf("the pod stopped after %s, want at once", took)
		}
	})
}

func TestTheManagerRunsUntilAfterTheLastAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const check = 5 * time.Second
		pod := startDrainingPod(t)
		go pod.sendRequest(check)
		synctest.Wait()

		pod.terminate()
		if took := pod.timeToStop(); took < check+quietPeriod || took >= drainLimit {
			t.Errorf("the pod stopped after %s, want %s", took, check+quietPeriod)
		}
	})
}

func TestAPodThatStillGetsRequestsStopsAtTheLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pod := startDrainingPod(t)
		pod.sendRequest(0)
		pod.terminate()
		took := make(chan time.Duration, 1)
		go func() { took <- pod.timeToStop() }()

		for range 2 * drainLimit / time.Second {
			pod.sendRequest(time.Second)
		}
		if got := <-took; got != drainLimit {
			t.Errorf("the pod stopped after %s, want %s", got, drainLimit)
		}
	})
}

// drainingPod is a pod's webhook server on the fake clock of synctest.
type drainingPod struct {
	drain     *drain
	terminate func()
	// stopped is closed when the manager may stop.
	stopped <-chan struct{}
}

// startDrainingPod returns a running pod. Its function terminate stands for SIGTERM.
func startDrainingPod(t *testing.T) drainingPod {
	t.Helper()
	signal, terminate := context.WithCancel(t.Context())
	d := newDrain(signal.Done(), false)
	running, stop := d.outlast(signal)
	t.Cleanup(stop)
	return drainingPod{drain: d, terminate: terminate, stopped: running.Done()}
}

// sendRequest sends a request whose check takes the given time, and reports whether the answer ends the connection.
func (p drainingPod) sendRequest(check time.Duration) bool {
	answer := httptest.NewRecorder()
	handler := p.drain.track(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { time.Sleep(check) }))
	handler.ServeHTTP(answer, httptest.NewRequest(http.MethodPost, "/", http.NoBody))
	return answer.Header().Get("Connection") == "close"
}

// timeToStop waits until the manager may stop.
func (p drainingPod) timeToStop() time.Duration {
	begun := time.Now()
	<-p.stopped
	return time.Since(begun)
}
