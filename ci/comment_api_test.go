//go:build bridge

package ci_test

import (
	"cmp"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"sync"
	"testing"
)

type account struct {
	ID   int    `json:"id"`
	Type string `json:"type,omitempty"`
}

type note struct {
	ID     int     `json:"id"`
	Body   string  `json:"body"`
	User   account `json:"user,omitzero"`
	Author account `json:"author,omitzero"`
}

// The IDs of the accounts that comment.
const (
	personID = 1
	jobID    = 9
)

// commentAPI is a mock of GitHub's issue comments or GitLab's merge request notes, for request 7.
// It knows three tokens: "write", "read", and "limited", which has hit the rate limit.
type commentAPI struct {
	isGitHub bool

	mu     sync.Mutex
	notes  []note
	writes int
}

// endpoint answers a request. For a write, sent is the comment in its body.
type endpoint func(r *http.Request, sent note) (status int, body any)

// serve starts the server, and returns its URL.
func (a *commentAPI) serve(t *testing.T) string {
	t.Helper()
	mux := http.NewServeMux()
	mux.Handle("GET /user", a.handler(a.currentUser))
	if a.isGitHub {
		mux.Handle("GET /repos/o/r/issues/7/comments", a.handler(a.list))
		mux.Handle("POST /repos/o/r/issues/7/comments", a.handler(a.create))
		mux.Handle("PATCH /repos/o/r/issues/comments/{id}", a.handler(a.update))
	} else {
		mux.Handle("GET /projects/3/merge_requests/7/notes", a.handler(a.list))
		mux.Handle("POST /projects/3/merge_requests/7/notes", a.handler(a.create))
		mux.Handle("PUT /projects/3/merge_requests/7/notes/{id}", a.handler(a.update))
	}

	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return server.URL
}

// handler checks the token and the body of a request before it calls the endpoint.
func (a *commentAPI) handler(answer endpoint) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		a.mu.Lock()
		defer a.mu.Unlock()
		token := r.Header.Get("Authorization")
		isWrite := r.Method != http.MethodGet
		sent, isValid := a.decodeNote(r)

		switch {
		case token == "Bearer limited":
			w.Header().Set("Retry-After", "60")
			http.Error(w, `{"message": "rate limit exceeded"}`, http.StatusForbidden)
		case token != "Bearer write" && token != "Bearer read":
			w.WriteHeader(http.StatusUnauthorized)
		case isWrite && token != "Bearer write", a.isGitHub && r.URL.Path == "/user":
			w.WriteHeader(http.StatusForbidden)
		case isWrite && !isValid:
			w.WriteHeader(http.StatusUnprocessableEntity)
		default:
			status, body := answer(r, sent)
			w.WriteHeader(status)
			_ = json.NewEncoder(w).Encode(body) // The job reports a lost answer.
		}
	}
}

// decodeNote returns the job's comment in a request, and whether the platform would accept it.
func (a *commentAPI) decodeNote(r *http.Request) (sent note, isValid bool) {
	sent = note{Author: account{ID: jobID}}
	maxLength := 1_000_000
	if a.isGitHub {
		sent = note{User: account{ID: jobID, Type: "Bot"}}
		maxLength = 65_536
	}

	if r.Header.Get("Content-Type") != "application/json" || json.NewDecoder(r.Body).Decode(&sent) != nil {
		return note{}, false
	}
	return sent, sent.Body != "" && len(sent.Body) <= maxLength
}

// currentUser answers with the job's account.
func (*commentAPI) currentUser(*http.Request, note) (int, any) {
	return http.StatusOK, account{ID: jobID}
}

// list answers with one page of at most 100 comments.
func (a *commentAPI) list(r *http.Request, _ note) (int, any) {
	page, _ := strconv.Atoi(cmp.Or(r.FormValue("page"), "1"))
	size, _ := strconv.Atoi(cmp.Or(r.FormValue("per_page"), "20"))
	size = min(size, 100)

	start := min(len(a.notes), (page-1)*size)
	end := min(len(a.notes), page*size)
	return http.StatusOK, a.notes[start:end]
}

// create adds the comment behind 120 copies by a person, so the job must turn a page and check authors to find it.
func (a *commentAPI) create(_ *http.Request, sent note) (int, any) {
	for range 120 {
		a.notes = append(a.notes, note{
			ID:     len(a.notes) + 1,
			Body:   sent.Body,
			User:   account{ID: personID, Type: "User"},
			Author: account{ID: personID},
		})
	}

	sent.ID = len(a.notes) + 1
	a.notes = append(a.notes, sent)
	a.writes++
	return http.StatusCreated, sent
}

// update replaces the text of a comment, whoever wrote it.
func (a *commentAPI) update(r *http.Request, sent note) (int, any) {
	i := slices.IndexFunc(a.notes, func(n note) bool { return strconv.Itoa(n.ID) == r.PathValue("id") })
	if i < 0 {
		return http.StatusNotFound, nil
	}

	a.notes[i].Body = sent.Body
	a.writes++
	return http.StatusOK, a.notes[i]
}

// jobComments returns the text of the job's comments, and how often it wrote.
func (a *commentAPI) jobComments() (own []string, writes int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, n := range a.notes {
		if n.Author.ID != personID {
			own = append(own, n.Body)
		}
	}
	return own, a.writes
}
