//go:build bridge

package ci_test

import (
	"cmp"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strconv"
	"strings"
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

// commentAPI is GitHub's issue comments API or GitLab's merge request notes API, for request 7.
type commentAPI struct {
	mu     sync.Mutex
	notes  []note
	writes int
}

func (a *commentAPI) serve(t *testing.T, github bool) string {
	t.Helper()
	list, edit, limit, own := "/projects/3/merge_requests/7/notes", "PUT /projects/3/merge_requests/7/notes/{id}", 1_000_000, note{Author: account{ID: 9}}
	if github {
		list, edit, limit, own = "/repos/o/r/issues/7/comments", "PATCH /repos/o/r/issues/comments/{id}", 65_536, note{User: account{9, "Bot"}}
	}
	mux := http.NewServeMux()
	handle := func(pattern string, answer func(r *http.Request, sent note) (int, any)) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			a.mu.Lock()
			defer a.mu.Unlock()
			sent, token := own, r.Header.Get("Authorization")
			switch writes := r.Method != http.MethodGet; {
			case token == "Bearer limited":
				w.Header().Set("Retry-After", "60")
				http.Error(w, `{"message": "rate limit exceeded"}`, http.StatusForbidden)
			case token != "Bearer write" && token != "Bearer read":
				w.WriteHeader(http.StatusUnauthorized)
			case writes && token != "Bearer write", github && r.URL.Path == "/user":
				w.WriteHeader(http.StatusForbidden)
			case writes && (r.Header.Get("Content-Type") != "application/json" || json.NewDecoder(r.Body).Decode(&sent) != nil),
				writes && (sent.Body == "" || len(sent.Body) > limit):
				w.WriteHeader(http.StatusUnprocessableEntity)
			default:
				status, body := answer(r, sent)
				w.WriteHeader(status)
				_ = json.NewEncoder(w).Encode(body)
			}
		})
	}
	handle("GET /user", func(*http.Request, note) (int, any) { return http.StatusOK, own.Author })
	handle("GET "+list, func(r *http.Request, _ note) (int, any) {
		page, _ := strconv.Atoi(cmp.Or(r.FormValue("page"), "1"))
		size, _ := strconv.Atoi(cmp.Or(r.FormValue("per_page"), "20"))
		size = min(size, 100)
		return http.StatusOK, a.notes[min(len(a.notes), (page-1)*size):min(len(a.notes), page*size)]
	})
	handle("POST "+list, func(_ *http.Request, sent note) (int, any) {
		// People are faster with a page of copies, marker included.
		for range 120 {
			a.notes = append(a.notes, note{ID: len(a.notes) + 1, Body: sent.Body, User: account{1, "User"}, Author: account{ID: 1}})
		}
		sent.ID = len(a.notes) + 1
		a.notes, a.writes = append(a.notes, sent), a.writes+1
		return http.StatusCreated, sent
	})
	handle(edit, func(r *http.Request, sent note) (int, any) {
		i := slices.IndexFunc(a.notes, func(n note) bool { return strconv.Itoa(n.ID) == r.PathValue("id") })
		if i < 0 {
			return http.StatusNotFound, nil
		}
		a.notes[i].Body, a.writes = sent.Body, a.writes+1
		return http.StatusOK, a.notes[i]
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return server.URL
}

// state returns the text of the job's comments, and how often it wrote.
func (a *commentAPI) state() (own []string, writes int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, n := range a.notes {
		if n.Author.ID != 1 {
			own = append(own, n.Body)
		}
	}
	return own, a.writes
}

func TestPipelinesKeepOneCommentUpToDate(t *testing.T) {
	programs := buildPrograms(t)
	for _, platform := range []string{"GitHub", "GitLab"} {
		t.Run(platform, func(t *testing.T) {
			r, api := newRepository(t, programs), &commentAPI{}
			if err := os.CopyFS(r.dir, os.DirFS("../examples/shop")); err != nil {
				t.Fatal(err)
			}
			base := r.must(t, "git init -qb topic && "+commit+" && git update-ref refs/remotes/origin/main HEAD && git rev-parse HEAD")
			url, temp, mirror := api.serve(t, platform == "GitHub"), t.TempDir(), r.mirror(t)
			run := func(token string) (string, bool) {
				if platform == "GitHub" {
					expressions := map[string]string{
						"inputs.comment": "true", "github.token": token,
						"github.event.pull_request.number": "7", "github.event.pull_request.head.sha": base,
					}
					return r.action(t, temp, expressions, "GITHUB_API_URL="+url, "GITHUB_REPOSITORY=o/r", "GITHUB_BASE_REF=main")
				}
				return r.component(t, mirror, map[string]string{"comment": "true"}, "PORTCULLIS_TOKEN="+token,
					"CI_API_V4_URL="+url, "CI_MERGE_REQUEST_PROJECT_ID=3", "CI_MERGE_REQUEST_IID=7", "CI_MERGE_REQUEST_DIFF_BASE_SHA="+base)
			}
			for i, step := range []struct {
				edit, token, log, comment string
				fails                     bool
				writes                    int
			}{
				{token: "write"},
				{edit: "mkdir src && echo 'print(1)' > src/main.py", token: "write", log: "src/main.py"},
				{edit: "rm -r src", token: "write"},
				{edit: "echo '    existingClaim: shop-data' >> apps/shop.yaml", token: "write", log: "DataLoss", comment: "DataLoss", fails: true, writes: 1},
				{token: "write", comment: "Result for commit " + base, fails: true, writes: 1},
				{token: "limited", log: "403 Forbidden: \"rate limit exceeded\"\n", fails: true, writes: 1},
				{edit: "git checkout -q apps", token: "read", log: "The comment was not updated", comment: "DataLoss", writes: 1},
				{token: "write", comment: "No changes", writes: 2},
				{edit: "git checkout -q --orphan alone", token: "write", log: "fetch-depth: 0", comment: "No changes", writes: 2},
			} {
				r.must(t, step.edit)
				out, failed := run(step.token)
				if failed != step.fails || !strings.Contains(out, step.log) || i > 0 && strings.Contains(out, "building") {
					t.Fatalf("step %d: failed %v, want %q and no second build in:\n%s", i, failed, step.log, out)
				}
				if own, writes := api.state(); writes != step.writes || len(own) > 1 || !strings.Contains(strings.Join(own, ""), step.comment) {
					t.Fatalf("step %d: %d writes, comments %q\n%s", i, writes, own, out)
				}
			}
		})
	}
}
