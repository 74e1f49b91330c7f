// Package fakeharbor is a Harbor in memory for tests. It refuses what the real one refuses: every rule here was seen in the answers of a
// development build after 2.15, or is that of the release which SetVersion names.
// A body that it accepts and Harbor does not is a defect.
package fakeharbor

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

// Prefix is what every path of the API begins with.
const Prefix = "/api/v2.0"

// Admin and Password log in. So does Robot, with all rights that a robot account can have; it may not see a project that does not exist.
const (
	Admin    = "admin"
	Robot    = "robot$all"
	Password = "Harbor12345"
)

// Object is one object, as its JSON.
type Object = map[string]any

// Harbor is one instance.
type Harbor struct {
	// URL is its address.
	URL string
	// Inspect, if set, sees each request first.
	Inspect func(*http.Request)

	mu     sync.Mutex
	mux    *http.ServeMux
	log    []string
	faults []*Fault
	// objects are those of each sort by their id, such as objects["labels"][3].
	objects map[string]map[int64]Object
	// sequences has the last id of each sort, and created is the last creation time given out.
	sequences map[string]int64
	created   time.Time
	// scannersMade never goes back, so that no UUID is given out twice.
	scannersMade int
	// ahead is how far Harbor's clock is ahead.
	ahead time.Duration
	// login is the password that is accepted.
	login string
	// version is the version that the simulator answers as.
	version Version
	// dropped are the fields that are removed from every write.
	dropped []string
	// behind has the objects where this one only stands before a real Harbor.
	behind *behind
}

// New returns a Harbor for a server to serve.
func New() *Harbor {
	h := &Harbor{mux: http.NewServeMux(), objects: map[string]map[int64]Object{}, sequences: map[string]int64{}, login: Password}
	h.version = Development
	h.system()
	h.projects()
	h.labels()
	h.ofProjects()
	h.ofAllHarbor()
	return h
}

// Start starts a Harbor that ends with the test.
func Start(tb testing.TB) *Harbor {
	tb.Helper()
	return New().serve(tb)
}

func (h *Harbor) serve(tb testing.TB) *Harbor {
	tb.Helper()
	server := httptest.NewServer(h)
	tb.Cleanup(server.Close)
	h.URL = server.URL
	return h
}

// SetPassword changes the password that is accepted.
func (h *Harbor) SetPassword(password string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.login = password
}

// Requests returns the requests since the last call, each as METHOD /path.
func (h *Harbor) Requests() []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	log := h.log
	h.log = nil
	return log
}

// Objects returns the objects of a sort, by their id.
func (h *Harbor) Objects(sort string) []Object {
	if h.behind != nil {
		return h.behind.objects(sort)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.sorted(sort)
}

// Change changes an object as a person would in Harbor's own interface.
func (h *Harbor) Change(sort string, change func(Object)) {
	if h.behind != nil {
		h.behind.change(sort, change)
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, o := range h.objects[sort] {
		change(o)
	}
}

// Remove deletes every object of a sort.
func (h *Harbor) Remove(sort string) {
	if h.behind != nil {
		h.behind.remove(sort)
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.objects, sort)
}

// Add puts an object there that no operator made, and returns its id.
func (h *Harbor) Add(sort string, o Object) int64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.add(sort, o)
}

func (h *Harbor) add(sort string, o Object) int64 {
	h.sequences[sort]++
	id := h.sequences[sort]
	h.stamp(sort, o)
	if h.objects[sort] == nil {
		h.objects[sort] = map[int64]Object{}
	}
	o["id"] = float64(id)
	h.objects[sort][id] = o
	return id
}

func (h *Harbor) sorted(sort string) []Object {
	out := make([]Object, 0, len(h.objects[sort]))
	for _, id := range slices.Sorted(maps.Keys(h.objects[sort])) {
		out = append(out, h.objects[sort][id])
	}
	return out
}

// ServeHTTP answers one request. Requests come one after the other, so that a handler needs no lock.
func (h *Harbor) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.Inspect != nil {
		h.Inspect(r)
	}
	at := strings.TrimPrefix(r.URL.Path, Prefix)
	h.log = append(h.log, r.Method+" "+at)
	if h.behind == nil {
		w.Header().Set("Date", h.now().Format(http.TimeFormat))
	}
	h.dropFields(r)
	fault := h.hit(r.Method, at)
	if fault != nil && !fault.After {
		fail(w, fault)
		return
	}
	if fault != nil {
		h.mux.ServeHTTP(httptest.NewRecorder(), r)
		fail(w, fault)
		return
	}
	w.Header().Set("Set-Cookie", "sid=anything; Path=/; HttpOnly")
	if _, err := r.Cookie("sid"); err == nil && r.Method != http.MethodGet && r.Method != http.MethodHead {
		refuse(w, http.StatusForbidden, "CSRF token not found in request")
		return
	}
	h.mux.ServeHTTP(w, r)
}

// handle registers an answer to those who log in; others get 401. An ordinary user gets 403 for registries.
func (h *Harbor) handle(pattern string, answer func(http.ResponseWriter, *http.Request)) {
	h.open(pattern, func(w http.ResponseWriter, r *http.Request) {
		user := h.requestingUser(r)
		isAdministrator := h.loggedIn(r) || user["sysadmin_flag"] == true
		if !isAdministrator && user != nil && strings.Contains(pattern, " /registries") {
			refuse(w, http.StatusForbidden, text(user, "username"))
			return
		}
		if !isAdministrator {
			refuse(w, http.StatusUnauthorized, "unauthorized")
			return
		}
		answer(w, r)
	})
}

// open registers an answer to everyone.
func (h *Harbor) open(pattern string, answer func(http.ResponseWriter, *http.Request)) {
	method, at, _ := strings.Cut(pattern, " ")
	h.mux.HandleFunc(method+" "+Prefix+at, answer)
}

func (h *Harbor) loggedIn(r *http.Request) bool {
	name, password, ok := r.BasicAuth()
	return ok && (name == Admin || name == Robot) && password == h.login
}

// refuse answers with an error in Harbor's form.
func refuse(w http.ResponseWriter, status int, message string) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(Object{"errors": []Object{{"code": strings.ToUpper(strings.ReplaceAll(http.StatusText(status), " ", "_")), "message": message}}})
}

// send answers with JSON.
func send(w http.ResponseWriter, value any) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(value)
}

// created answers that an object was made.
func created(w http.ResponseWriter, r *http.Request, id int64) {
	w.Header().Set("Location", r.URL.Path+"/"+strconv.FormatInt(id, 10))
	w.WriteHeader(http.StatusCreated)
}

// body reads the JSON of a request; false means that it was refused.
func body(w http.ResponseWriter, r *http.Request) (Object, bool) {
	var o Object
	if err := json.NewDecoder(r.Body).Decode(&o); err != nil {
		refuse(w, http.StatusUnprocessableEntity, "parsing body body from \"\" failed")
		return nil, false
	}
	return o, true
}

// find returns the object that a path names.
func (h *Harbor) find(w http.ResponseWriter, r *http.Request, sort string) (Object, int64, bool) {
	id, err := strconv.ParseInt(r.PathValue("id"), 10, 64)
	if err != nil {
		refuse(w, http.StatusUnprocessableEntity, "id in path must be of type int64")
		return nil, 0, false
	}
	o, ok := h.objects[sort][id]
	if !ok {
		refuse(w, http.StatusNotFound, fmt.Sprintf("%s %d not found", sort, id))
	}
	return o, id, ok
}

// text and whole read a field of a body.
func text(o Object, field string) string { s, _ := o[field].(string); return s }

func whole(o Object, field string) int64 { n, _ := o[field].(float64); return int64(n) }

// taken reports whether another object of a sort has the same values in the given fields.
func (h *Harbor) taken(sort string, o Object, but int64, fields ...string) bool {
	for id, other := range h.objects[sort] {
		if id != but && !slices.ContainsFunc(fields, func(f string) bool { return fmt.Sprint(cmp.Or(other[f], "")) != fmt.Sprint(cmp.Or(o[f], "")) }) {
			return true
		}
	}
	return false
}

// system answers what concerns all of Harbor.
func (h *Harbor) system() {
	h.open("GET /ping", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("Pong")) })
	h.open("GET /users/current/permissions", h.checkLogin)
}
