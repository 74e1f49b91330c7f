package harborclient_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

type named struct {
	ID   int64  `json:"id"`
	Name string `json:"name"`
}

func dial(t *testing.T, url, password string, change ...func(*harborclient.Options)) *harborclient.Client {
	t.Helper()
	options := harborclient.Options{BaseURL: url, Username: fakeharbor.Admin, Password: password, Timeout: time.Minute}
	for _, c := range change {
		c(&options)
	}
	c, err := harborclient.New(options)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestAListHasAllItsPages(t *testing.T) {
	h := fakeharbor.Start(t)
	for i := range 250 {
		h.Add("projects", fakeharbor.Object{"name": fmt.Sprint("p", i), "metadata": fakeharbor.Object{}})
	}
	all, err := harborclient.List[named](t.Context(), dial(t, h.URL, fakeharbor.Password), "/projects", nil)
	if err != nil || len(all) != 250 {
		t.Errorf("got %d, %v", len(all), err)
	}
	one, err := harborclient.List[named](t.Context(), dial(t, h.URL, fakeharbor.Password), "/projects", harborclient.Exactly("name", "p17"))
	if err != nil || len(one) != 1 || one[0].Name != "p17" {
		t.Errorf("got %v, %v", one, err)
	}
}

func TestAnEmptyListWithAWrongPasswordIsNoAnswer(t *testing.T) {
	h := fakeharbor.Start(t)
	if _, err := harborclient.List[named](t.Context(), dial(t, h.URL, "wrong"), "/projects", nil); !harborclient.Is(err, harborclient.Unauthorized) {
		t.Errorf("got %v", err)
	}
	if list, err := harborclient.List[named](t.Context(), dial(t, h.URL, fakeharbor.Password), "/projects", nil); err != nil || len(list) > 0 {
		t.Errorf("got %v, %v", list, err)
	}
}

// answers is a server that gives one answer to everything, and counts.
func answers(t *testing.T, status int, header http.Header, body string) (url string, asked *atomic.Int64) {
	t.Helper()
	asked = &atomic.Int64{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked.Add(1)
		if r.Header.Get("Cookie") != "" {
			t.Error("a cookie was sent, which Harbor answers with 403")
		}
		http.SetCookie(w, &http.Cookie{Name: "sid", Value: "anything"})
		maps.Copy(w.Header(), header)
		w.WriteHeader(status)
		_, _ = w.Write([]byte(body))
	}))
	t.Cleanup(server.Close)
	return server.URL, asked
}

func TestWhatAnAnswerMeans(t *testing.T) {
	said := `{"errors":[{"code":"UNKNOWN","message":"a  reason\nin two lines"}]}`
	for name, tc := range map[string]struct {
		status int
		header http.Header
		body   string
		class  harborclient.Class
		says   string
		reads  int64
	}{
		"a bad request":            {status: 400, body: said, class: harborclient.Invalid, says: "Harbor answers 400: a reason in two lines", reads: 1},
		"a wrong password":         {status: 401, class: harborclient.Unauthorized, says: "unauthorized", reads: 1},
		"something forbidden":      {status: 403, class: harborclient.Forbidden, says: "forbidden", reads: 1},
		"an object that is gone":   {status: 404, body: said, class: harborclient.NotFound, says: "a reason", reads: 1},
		"a 404 of an ingress":      {status: 404, body: "404 page not found", class: harborclient.Unavailable, says: "not from Harbor", reads: 3},
		"a 404 of a gateway":       {status: 404, body: `{"errors":[{"message":"no route"}]}`, class: harborclient.Unavailable, says: "not from Harbor", reads: 3},
		"a path that Harbor lacks": {status: 404, body: `{"errors":[{"code":"NOT_FOUND","message":"path /x was not found"}]}`, class: harborclient.Unavailable, says: "path /x", reads: 3},
		"a name that is taken":     {status: 409, body: said, class: harborclient.Conflict, says: "a reason", reads: 1},
		"an object that is in use": {status: 412, class: harborclient.Blocked, says: "precondition", reads: 1},
		"a server with much to do": {status: 429, class: harborclient.Throttled, says: "too many", reads: 3},
		"a server that fails":      {status: 502, class: harborclient.Unavailable, says: "bad gateway", reads: 3},
		"an address that moved": {status: 301, header: http.Header{"Location": {"https://user:secret@harbor.example.com/x"}}, class: harborclient.Invalid,
			says: "redirects to https://harbor.example.com", reads: 1},
		"no JSON": {status: 200, body: "<html>", class: harborclient.Unavailable, says: "no JSON", reads: 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			url, asked := answers(t, tc.status, tc.header, tc.body)
			c := dial(t, url, "secret")
			err := c.Get(t.Context(), "/labels/1", &named{})
			if !harborclient.Is(err, tc.class) || !strings.Contains(err.Error(), tc.says) || strings.Contains(err.Error(), "secret") {
				t.Errorf("got %v", err)
			}
			if asked.Load() != tc.reads {
				t.Errorf("asked %d times, want %d", asked.Load(), tc.reads)
			}
			if _, err := c.Post(t.Context(), "/labels", named{}, nil); tc.status != 200 && !harborclient.Is(err, tc.class) {
				t.Errorf("a write: got %v", err)
			}
			if asked.Load() != tc.reads+1 {
				t.Error("a write was sent twice")
			}
		})
	}
}

func TestAnAnswerThatDoesNotComeMayHaveArrived(t *testing.T) {
	h := fakeharbor.Start(t)
	h.Fail(fakeharbor.Fault{Method: http.MethodPost, After: true})
	_, err := dial(t, h.URL, fakeharbor.Password).Post(t.Context(), "/projects", map[string]any{"project_name": "alpha"}, nil)
	if e, ok := errors.AsType[*harborclient.Error](err); !ok || !e.Arrived || len(h.Objects("projects")) != 1 {
		t.Errorf("got %v", err)
	}
	_, err = dial(t, "http://127.0.0.1:1", "").Post(t.Context(), "/projects", nil, nil)
	if e, ok := errors.AsType[*harborclient.Error](err); !ok || e.Arrived {
		t.Errorf("a connection that was refused: %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := dial(t, h.URL, "").Ping(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("a pass that ended: %v", err)
	}
}

func TestEndpointsOfMetricsNameNoObject(t *testing.T) {
	const signature = "/projects/alpha/repositories/web/artifacts/sha256:1"
	got := map[string]string{}
	for _, at := range []string{"/projects/12/members/3", "/projects/alpha", "/scanners/0d9b-11", "/labels", "/system/gc/schedule", signature} {
		got[at] = harborclient.Endpoint(at)
	}
	want := map[string]string{
		"/projects/12/members/3": "/projects/:id/members/:id", "/projects/alpha": "/projects/:project", "/scanners/0d9b-11": "/scanners/:scanner",
		"/labels": "/labels", "/system/gc/schedule": "/system/gc/schedule", signature: "/projects/:project/repositories/:repository/artifacts/:digest",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}
