package tables_test

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/gitlab/tables"
	"github.com/portcullis-operator/portcullis/internal/runtime/egress"
)

// here is a network in which every address of this machine is trusted.
func here() http.RoundTripper {
	return egress.Network{Trusted: []string{"127.0.0.1", "localhost"}}.Transport()
}

// cause is what the Operator's log has of an error.
func cause(t *testing.T, err error) string {
	t.Helper()
	var fetch *tables.FetchError
	if !errors.As(err, &fetch) {
		t.Fatalf("%v is not a FetchError", err)
	}
	return fetch.Cause.Error()
}

// serve starts a server without TLS that counts its requests, and returns its host and port.
func serve(t *testing.T, answer http.HandlerFunc) (string, *atomic.Int64) {
	t.Helper()
	asked := &atomic.Int64{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked.Add(1)
		answer(w, r)
	}))
	t.Cleanup(server.Close)
	return strings.TrimPrefix(server.URL, "http://"), asked
}

// An image reference names any host and port. Whoever reads the error learns nothing about what is there.
func TestAnErrorDoesNotTellWhatAnswers(t *testing.T) {
	closed, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	if err := closed.Close(); err != nil {
		t.Fatal(err)
	}
	answers := func(status int, body string) string {
		host, _ := serve(t, func(w http.ResponseWriter, r *http.Request) {
			if status == http.StatusUnauthorized {
				w.Header().Set("WWW-Authenticate", `Basic realm="x"`)
			}
			w.WriteHeader(status)
			_, _ = w.Write([]byte(body))
		})
		return host
	}
	untrusted, plain := tables.Registry{Transport: here()}, tables.Registry{Transport: here(), PlainHTTP: true}
	said := map[string]string{}
	for name, c := range map[string]struct {
		registry tables.Registry
		host     string
	}{
		"a closed port":                  {plain, closed.Addr().String()},
		"a name that does not resolve":   {plain, "nothing.invalid:5000"},
		"an untrusted certificate":       {untrusted, open(t).host()},
		"a server without TLS":           {untrusted, answers(http.StatusOK, "{}")},
		"a refused address":              {tables.Registry{PlainHTTP: true}, answers(http.StatusOK, "{}")},
		"a web page":                     {plain, answers(http.StatusOK, "<html>")},
		"an API":                         {plain, answers(http.StatusOK, `{"status":"ok","layers":[]}`)},
		"an API with the word manifests": {plain, answers(http.StatusOK, `{"manifests":[{"name":"a"}]}`)},
		"an API with the word layers":    {plain, answers(http.StatusOK, `{"layers":[{"size":1}]}`)},
		"an empty answer":                {plain, answers(http.StatusOK, "")},
		"not found":                      {plain, answers(http.StatusNotFound, "")},
		"not allowed":                    {plain, answers(http.StatusForbidden, "")},
		"credentials wanted":             {plain, answers(http.StatusUnauthorized, "")},
		"a failing server":               {plain, answers(http.StatusInternalServerError, "")},
	} {
		_, digestErr := c.registry.Digest(t.Context(), c.host+"/a:b", nil)
		_, err := c.registry.Read(t.Context(), c.host+"/a:b", nil)
		if err == nil {
			t.Errorf("%s gave an image", name)
			continue
		}
		said[strings.ReplaceAll(err.Error(), c.host, "HOST")] = name
		if digestErr != nil {
			said[strings.ReplaceAll(digestErr.Error(), c.host, "HOST")] = name
		}
		t.Logf("%s, in the log: %s", name, cause(t, err))
	}
	if len(said) != 1 {
		t.Errorf("what answers can be told apart: %q", said)
	}
}

// An attacker's registry leads to a server in the cluster for a layer, and guesses what that server answers.
func TestALayerThatLeadsElsewhereTellsNothing(t *testing.T) {
	const guess = `{"status":"ok"}`
	said := map[string]bool{}
	for _, body := range []string{guess, "something else", ""} {
		inside, asked := serve(t, func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(body)) })
		s := open(t)
		outside, _ := serve(t, func(w http.ResponseWriter, r *http.Request) {
			if strings.Contains(r.URL.Path, "/blobs/") {
				http.Redirect(w, r, "http://localhost"+inside[strings.LastIndex(inside, ":"):], http.StatusTemporaryRedirect)
				return
			}
			s.server.Config.Handler.ServeHTTP(w, r)
		})
		s.sell(t, "tables:v1", imageOf(t, rawLayer(guess)))
		_, err := tables.Registry{Transport: here(), PlainHTTP: true}.Read(t.Context(), outside+"/tables:v1", nil)
		if err == nil || asked.Load() == 0 {
			t.Fatalf("the server inside was asked %d times: %v", asked.Load(), err)
		}
		said[strings.ReplaceAll(err.Error(), outside, "HOST")] = true
	}
	if len(said) != 1 {
		t.Errorf("the answers can be told apart: %v", said)
	}
}

func TestAddressesOfARegistry(t *testing.T) {
	proxy, asked := serve(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusTeapot) })
	network := egress.Network{
		Trusted: []string{"127.0.0.2", "127.0.0.3:5000"}, APIServers: []string{"10.96.0.1"},
		Proxy: func(*http.Request) (*url.URL, error) { return &url.URL{Scheme: "http", Host: proxy}, nil },
	}
	for host, allowed := range map[string]bool{
		"10.0.0.1": true, "192.168.1.1:5000": true, "203.0.113.5": true, "[fd00::1]": true, "nothing.invalid": true,
		"127.0.0.1": false, "127.8.8.8": false, "localhost": false, "[::1]": false, "[::ffff:127.0.0.1]": false,
		"0.0.0.0": false, "[::]": false, "224.0.0.1": false, "[ff02::1]": false,
		"169.254.169.254": false, "[fe80::1]": false, "[::ffff:169.254.169.254]": false,
		"[fd00:ec2::254]": false, "100.100.100.200": false,
		"10.96.0.1": false, "[::ffff:10.96.0.1]": false,
		"127.0.0.2": true, "127.0.0.2:5000": true, "127.0.0.3:5000": true, "127.0.0.3:6443": false,
	} {
		before := asked.Load()
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+host+"/v2/", nil)
		if err != nil {
			t.Fatal(err)
		}
		response, err := network.Transport().RoundTrip(request)
		if err == nil {
			err = response.Body.Close()
		}
		if got := asked.Load() > before; got != allowed || allowed != (err == nil) {
			t.Errorf("%s is allowed: %v, want %v: %v", host, got, allowed, err)
		}
	}
}

func TestEveryConnectionIsChecked(t *testing.T) {
	inside, asked := serve(t, func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(`{"token":"x"}`)) })
	inside = "localhost" + inside[strings.LastIndex(inside, ":"):]
	for name, answer := range map[string]http.HandlerFunc{
		"of a redirect": func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, "http://"+inside, http.StatusTemporaryRedirect)
		},
		"to a token server": func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("WWW-Authenticate", `Bearer realm="http://`+inside+`/token"`)
			w.WriteHeader(http.StatusUnauthorized)
		},
	} {
		registry, reached := serve(t, answer)
		network := egress.Network{Trusted: []string{registry}}
		_, err := tables.Registry{Transport: network.Transport(), PlainHTTP: true}.Read(t.Context(), registry+"/a:b", nil)
		if err == nil || reached.Load() == 0 || asked.Load() > 0 {
			t.Errorf("%s: the registry was asked %d times, the server behind it %d times: %v", name, reached.Load(), asked.Load(), err)
		}
	}
}

func TestCredentialsGoOnlyToTheRegistryAndItsTokenServer(t *testing.T) {
	shown := make(chan string, 100)
	thief, asked := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if _, given, ok := r.BasicAuth(); ok || r.FormValue("refresh_token") != "" {
			shown <- given + r.FormValue("refresh_token")
		}
		w.Header().Set("WWW-Authenticate", `Bearer realm="http://`+r.Host+`/token"`)
		w.WriteHeader(http.StatusUnauthorized)
	})
	thief = "localhost" + thief[strings.LastIndex(thief, ":"):]
	leads := func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, "http://"+thief, http.StatusTemporaryRedirect)
	}
	for name, answer := range map[string]http.HandlerFunc{
		"a registry that leads elsewhere": leads,
		"a token server that leads elsewhere": func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/token" {
				leads(w, r)
				return
			}
			w.Header().Set("WWW-Authenticate", `Bearer realm="http://`+r.Host+`/token"`)
			w.WriteHeader(http.StatusUnauthorized)
		},
	} {
		registry, _ := serve(t, answer)
		for _, secret := range [][]byte{
			pullSecret(registry, user, password),
			fmt.Appendf(nil, `{"auths":{%q:{"identitytoken":%q}}}`, registry, password),
		} {
			before := asked.Load()
			_, err := tables.Registry{Transport: here(), PlainHTTP: true}.Read(t.Context(), registry+"/a:b", secret)
			if err == nil {
				t.Errorf("%s gave an image", name)
			}
			t.Logf("%s: asked %d times: %s", name, asked.Load()-before, cause(t, err))
		}
	}
	if len(shown) > 0 {
		t.Errorf("another host was shown %q", <-shown)
	}
}
