package gitlabcore_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	authenticationv1 "k8s.io/api/authentication/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// historyTransport carries every request of one history. Nothing else writes in its namespace, so it can answer a
// repeated read or apply from memory until that object is written. That saves the API server most of its work.
type historyTransport struct {
	mu sync.Mutex
	// answers has the responses by object or collection, and by request.
	answers map[string]map[string]storedAnswer
	// cacheDisabled sends every request to the API server.
	cacheDisabled bool
	// policies identifies the admission rules, on which the answer to an apply depends.
	policies string
	// unavailableGroup is an API group that does not answer the operator.
	unavailableGroup string
	// isReconciling says that a reconcile is under way.
	isReconciling bool
	// writes lists the requests of that reconcile that can store something.
	writes []string
}

// userWithShippedRoles returns a user who has the manager's ClusterRoles from the operator's chart, and no other right.
var userWithShippedRoles = sync.OnceValue(func() string {
	ctx := context.Background()
	const user = "operator-of-histories"

	// Each role has a right that shows when its binding has taken effect.
	rightOfRole := map[string]authorizationv1.ResourceAttributes{
		"manager-role": {Verb: "list", Resource: "pods"},
		"gitlab-role":  {Verb: "get", Resource: "namespaces"},
	}

	isClusterRole := func(obj *unstructured.Unstructured) bool { return obj.GetKind() == "ClusterRole" }
	for file, granted := range rightOfRole {
		objects := testfile.Objects(GinkgoTB(), "../../../charts/portcullis/files/"+file+".yaml")
		role := objects[slices.IndexFunc(objects, isClusterRole)]
		role.SetName(user + "-" + file)
		mustCreate(ctx, role)
		mustCreate(ctx, &rbacv1.ClusterRoleBinding{
			Name:     role.GetName(),
			RoleRef:  rbacv1.RoleRef{Kind: "ClusterRole", Name: role.GetName()},
			Subjects: []rbacv1.Subject{{Kind: rbacv1.UserKind, Name: user}},
		})

		Eventually(func() (bool, error) {
			review := &authorizationv1.SubjectAccessReview{
				Spec: authorizationv1.SubjectAccessReviewSpec{User: user, ResourceAttributes: &granted},
			}
			err := w.Live.Create(ctx, review)
			return review.Status.Allowed, err
		}).WithTimeout(time.Minute).Should(BeTrue(), "the binding of %s should take effect", file)
	}
	return user
})

// storedAnswer is a response that can be given more than once.
type storedAnswer struct {
	code   int
	header http.Header
	body   []byte
}

// response returns a copy with an unread body.
func (a storedAnswer) response() *http.Response {
	return &http.Response{StatusCode: a.code, Header: a.header.Clone(), Body: io.NopCloser(bytes.NewReader(a.body))}
}

// roundTripper makes a function an http.RoundTripper.
type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// subjectPath finds the collection of a request, and its object if it has one: /namespaces/a/secrets and /b.
// Any other path matches with both empty.
var subjectPath = regexp.MustCompile(`(/namespaces/[^/]+/[^/]+)(/[^/]+)?|$`)

// wrap puts the transport in front of another. The operator's requests are sent as the userWithShippedRoles, and
// logged.
func (t *historyTransport) wrap(next http.RoundTripper) http.RoundTripper {
	return roundTripper(func(r *http.Request) (*http.Response, error) {
		t.mu.Lock()
		defer t.mu.Unlock()

		if t.isReconciling && t.unavailableGroup != "" &&
			strings.HasPrefix(r.URL.Path, "/apis/"+t.unavailableGroup+"/") {
			return storedAnswer{code: http.StatusServiceUnavailable, header: http.Header{}}.response(), nil
		}
		if t.isReconciling {
			r = r.Clone(r.Context())
			r.Header.Set(authenticationv1.ImpersonateUserHeader, userWithShippedRoles())
		}

		if isWrite(r) && t.isReconciling {
			t.writes = append(t.writes, r.Method+" "+r.URL.Path)
		}
		return t.answer(r, next)
	})
}

// isWrite reports whether a request can store something.
func isWrite(r *http.Request) bool {
	return r.Method != http.MethodGet && !r.URL.Query().Has("dryRun")
}

// answer repeats a stored answer, or else sends the request. A write drops the answers that it may change.
func (t *historyTransport) answer(r *http.Request, next http.RoundTripper) (*http.Response, error) {
	match := subjectPath.FindStringSubmatch(r.URL.Path)
	subject := match[0]
	collection := match[1]

	key := r.Method + r.URL.String() + r.Header.Get("Accept") + r.Header.Get(authenticationv1.ImpersonateUserHeader)
	applies := r.Header.Get("Content-Type") == string(types.ApplyYAMLPatchType)
	if applies {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return nil, err
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		key += t.policies + string(body)
	}

	if answer, known := t.answers[subject][key]; known {
		return answer.response(), nil
	}

	if isWrite(r) {
		maps.DeleteFunc(t.answers, func(other string, _ map[string]storedAnswer) bool {
			mayBeCreated := r.Method == http.MethodPost && strings.HasPrefix(other, collection)
			return other == subject || other == collection || mayBeCreated
		})
	}

	response, err := next.RoundTrip(r)
	if err != nil {
		return nil, err
	}

	body, err := io.ReadAll(response.Body)
	if err := errors.Join(err, response.Body.Close()); err != nil {
		return nil, err
	}

	answer := storedAnswer{code: response.StatusCode, header: response.Header, body: body}
	repeatable := applies || r.Method == http.MethodGet
	if repeatable && !t.cacheDisabled && (answer.code == http.StatusOK || answer.code == http.StatusNotFound) {
		if t.answers[subject] == nil {
			t.answers[subject] = map[string]storedAnswer{}
		}
		t.answers[subject][key] = answer
	}
	return answer.response(), nil
}
