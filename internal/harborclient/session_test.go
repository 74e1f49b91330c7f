package harborclient_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

func TestACommandGivesUpAfterOneTimeoutIfHarborHangs(t *testing.T) {
	tests := []struct {
		name string
		// hangs is a part of the paths that get no answer.
		hangs    string
		reads    int
		wantTime time.Duration
	}{
		{name: "many reads", hangs: "/", reads: 100, wantTime: requestTimeout},
		{name: "few reads wait for a probe", hangs: "/", reads: 3, wantTime: requestTimeout + 5*time.Second},
		{name: "only the probe is answered", hangs: "/labels", reads: 100, wantTime: requestTimeout},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var requests atomic.Int64
				client := dialHandler(t, true, func(_ http.ResponseWriter, request *http.Request) {
					if strings.Contains(request.URL.Path, tt.hangs) {
						requests.Add(1)
						<-request.Context().Done()
					}
				})

				start := time.Now()
				errs := getConcurrently(t.Context(), client, tt.reads)

				if got := time.Since(start); got > tt.wantTime+time.Second {
					t.Errorf("the reads took %s, want about %s", got, tt.wantTime)
				}
				if got := requests.Load(); got > 2*harborclient.MaxInFlight {
					t.Errorf("Harbor got %d requests, want only those of the first moment", got)
				}
				if got := fmt.Sprint(errs[len(errs)-1]); !strings.Contains(got, "no answer in time") {
					t.Errorf("error = %s, want the timeout", got)
				}
			})
		})
	}
}

func TestACommandRepeatsOneRequestThatHangsWhileOthersAreAnswered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var requests atomic.Int64
		client := dialHandler(t, true, func(_ http.ResponseWriter, request *http.Request) {
			if requests.Add(1) == 1 {
				<-request.Context().Done()
			}
			time.Sleep(2 * time.Second)
		})

		for i, err := range getConcurrently(t.Context(), client, 100) {
			if err != nil {
				t.Errorf("read %d: %v", i, err)
			}
		}
	})
}

func TestACommandGoesOnIfOnlySlowRequestsAreLeft(t *testing.T) {
	tests := []struct {
		name string
		// fail handles the requests for the labels 0 and 1, of which this many fail.
		fail       http.HandlerFunc
		failures   int64
		wantFailed int
	}{
		{
			name:     "two requests are lost",
			fail:     func(_ http.ResponseWriter, request *http.Request) { <-request.Context().Done() },
			failures: 2,
		},
		{
			name: "a gateway always gives up on two objects",
			fail: func(w http.ResponseWriter, _ *http.Request) {
				time.Sleep(16 * time.Second)
				w.WriteHeader(http.StatusBadGateway)
			},
			failures:   100,
			wantFailed: 2,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var requests atomic.Int64
				client := dialHandler(t, true, func(w http.ResponseWriter, request *http.Request) {
					if label := path.Base(request.URL.Path); label != "0" && label != "1" {
						return
					}
					if requests.Add(1) <= tt.failures {
						tt.fail(w, request)
					}
				})

				errs := getConcurrently(t.Context(), client, 10)

				failed := slices.DeleteFunc(errs, func(err error) bool { return err == nil })
				if len(failed) != tt.wantFailed {
					t.Errorf("errors = %v, want %d", failed, tt.wantFailed)
				}
				if err := client.Err(); err != nil {
					t.Errorf("Err() = %v, want the command to go on", err)
				}
			})
		})
	}
}

func TestACommandNamesAPauseThatItDoesNotWaitFor(t *testing.T) {
	client := dialHandler(t, true, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "90")
		w.WriteHeader(http.StatusTooManyRequests)
	}).WithCache()

	err := client.Get(t.Context(), "/labels/1", &named{})

	if got, want := fmt.Sprint(err), "try again in 1m30s"; !strings.HasSuffix(got, want) {
		t.Errorf("Get() error = %s, want it to end with %q", got, want)
	}
}

func TestACommandOutlastsARateLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var lastServed atomic.Int64
		client := dialHandler(t, true, func(w http.ResponseWriter, _ *http.Request) {
			isServed := lastServed.Swap(time.Now().Unix()) != time.Now().Unix()
			if !isServed {
				time.Sleep(time.Millisecond)
				w.Header().Set("Retry-After", "1")
				w.WriteHeader(http.StatusTooManyRequests)
			}
		})

		for i, err := range getConcurrently(t.Context(), client, 20) {
			if err != nil {
				t.Errorf("read %d: %v", i, err)
			}
		}
	})
}

func TestACommandStopsPausingIfThatDoesNotHelp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := dialHandler(t, true, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Retry-After", "60")
			w.WriteHeader(http.StatusTooManyRequests)
		})

		start := time.Now()
		for range 10 {
			if err := client.Get(t.Context(), "/labels/1", &named{}); !harborclient.Is(err, harborclient.Throttled) {
				t.Errorf("Get() error = %v, want Harbor's answer", err)
			}
		}

		if got, want := time.Since(start), 2*time.Minute; got != want {
			t.Errorf("ten reads took %s, want the %s of the first", got, want)
		}
	})
}

func TestACommandGoesOnAfterTheFailureOfOneRead(t *testing.T) {
	answerWith := func(status int, retryAfter string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Retry-After", retryAfter)
			w.WriteHeader(status)
		}
	}

	tests := []struct {
		name string
		fail http.HandlerFunc
		// failures is how many requests fail before Harbor works again.
		failures    int64
		wantErr     bool
		wantMaxTime time.Duration
	}{
		{
			name:        "the only request is lost",
			fail:        func(_ http.ResponseWriter, request *http.Request) { <-request.Context().Done() },
			failures:    1,
			wantMaxTime: requestTimeout + time.Second,
		},
		{
			name:        "every attempt asks for a short pause",
			fail:        answerWith(http.StatusServiceUnavailable, "1"),
			failures:    3,
			wantErr:     true,
			wantMaxTime: 3 * time.Second,
		},
		{
			name:     "a maintenance page asks for an hour",
			fail:     answerWith(http.StatusServiceUnavailable, "3600"),
			failures: 1,
			wantErr:  true,
		},
		{name: "a proxy refuses once", fail: answerWith(http.StatusForbidden, ""), failures: 1, wantErr: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var requests atomic.Int64
				client := dialHandler(t, true, func(w http.ResponseWriter, request *http.Request) {
					if requests.Add(1) <= tt.failures {
						tt.fail(w, request)
					}
				}).WithCache()

				start := time.Now()
				err := client.Get(t.Context(), "/labels/1", &named{})

				if (err != nil) != tt.wantErr {
					t.Errorf("first Get() error = %v, want an error: %t", err, tt.wantErr)
				}
				if got := time.Since(start); got > tt.wantMaxTime {
					t.Errorf("the first read took %s, want at most %s", got, tt.wantMaxTime)
				}
				if err := client.Get(t.Context(), "/labels/1", &named{}); err != nil {
					t.Errorf("second Get() error = %v", err)
				}
			})
		})
	}
}

func TestAPrefetchSendsEachReadOnceAndEightAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const objects = 80
		var requests atomic.Int64
		client := dialHandler(t, true, func(http.ResponseWriter, *http.Request) {
			requests.Add(1)
			time.Sleep(time.Second)
		}).WithCache()
		read := func(ctx context.Context, i int) error { return client.Get(ctx, fmt.Sprint("/labels/", i/2), &named{}) }

		start := time.Now()
		client.Prefetch(t.Context(), 2*objects, read)
		err := read(t.Context(), 0)

		if err != nil || requests.Load() != objects {
			t.Errorf("got %d requests and the error %v, want %d and none", requests.Load(), err, objects)
		}
		if got, want := time.Since(start), objects/8*time.Second; got != want {
			t.Errorf("the reads took %s, want %s", got, want)
		}
	})
}

func TestAPrefetchStopsWhenTheCacheIsFull(t *testing.T) {
	const pages = 500
	page := strings.Repeat(" ", 1<<20)
	var requests atomic.Int64
	client := dialHandler(t, true, func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		_, _ = io.WriteString(w, page)
	}).WithCache()

	client.Prefetch(t.Context(), pages, func(ctx context.Context, i int) error {
		_, err := client.GetText(ctx, fmt.Sprint("/page/", i))
		return err
	})

	if got := requests.Load(); got > pages/4 {
		t.Errorf("the prefetch read %d MiB, want it to stop near 64", got)
	}
}

func TestTheCacheForgetsTheEmptyListOfALockedAccount(t *testing.T) {
	var isLocked atomic.Bool
	client := dialHandler(t, true, func(w http.ResponseWriter, request *http.Request) {
		switch {
		case !isLocked.Load():
			_, _ = io.WriteString(w, `[{"name": "shop"}]`)
		case strings.HasSuffix(request.URL.Path, "/projects"):
			_, _ = io.WriteString(w, `[]`)
		default:
			w.WriteHeader(http.StatusUnauthorized)
		}
	}).WithCache()
	if err := client.CheckLogin(t.Context()); err != nil {
		t.Fatalf("CheckLogin() error = %v", err)
	}

	isLocked.Store(true)
	_, err := harborclient.List[named](t.Context(), client, "/projects", nil)
	if !harborclient.Is(err, harborclient.Unauthorized) {
		t.Errorf("List() error = %v while the account is locked, want Unauthorized", err)
	}

	isLocked.Store(false)
	projects, err := harborclient.List[named](t.Context(), client, "/projects", nil)
	if err != nil || len(projects) != 1 {
		t.Errorf("List() = %v, %v after the lock, want the project", projects, err)
	}
}

// getConcurrently reads that many objects at once, and returns the error of each.
func getConcurrently(ctx context.Context, client *harborclient.Client, count int) []error {
	errs := make([]error, count)
	var reads sync.WaitGroup
	for i := range count {
		reads.Go(func() { errs[i] = client.Get(ctx, fmt.Sprint("/labels/", i), &named{}) })
	}
	reads.Wait()
	return errs
}
