//go:build e2e

package e2e

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The prefixes of the users of managers that the chart installed, and of managers that a spec started itself.
const (
	chartUserPrefix = "system:serviceaccount:" + home + ":"
	localUserPrefix = "system:serviceaccount:" + accountsNamespace + ":"
)

// auditEvent is a line of the API server's audit log.
type auditEvent struct {
	Verb           string
	User           struct{ Username string }
	ObjectRef      struct{ APIGroup, Resource, Subresource, Namespace, Name string }
	ResponseStatus metav1.Status
	Annotations    map[string]string
}

// Every spec fails on an unexpected 403 for an account of the operator. The operator tolerates some of these
// answers without a word, so only the API server's audit log shows them all.
var _ = BeforeEach(func() {
	path := os.Getenv("AUDIT_LOG")
	if path == "" {
		AddReportEntry("AUDIT_LOG is not set, so forbidden requests are not noticed")
		return
	}

	log, err := os.Open(path)
	Expect(err).NotTo(HaveOccurred())
	DeferCleanup(log.Close)
	_, err = log.Seek(0, io.SeekEnd)
	Expect(err).NotTo(HaveOccurred())

	DeferCleanup(func(ctx context.Context) {
		Expect(unexpectedDenials(ctx, log)).To(BeEmpty(), "the API server answered the operator with 403")
	})
})

// unexpectedDenials reads the rest of the audit log, and returns each unexpected answer once.
func unexpectedDenials(ctx context.Context, log io.Reader) []string {
	GinkgoHelper()
	var denials []string
	lines := bufio.NewReader(log)
	for {
		line, err := lines.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			slices.Sort(denials)
			return slices.Compact(denials)
		}
		Expect(err).NotTo(HaveOccurred())

		var event auditEvent
		if json.Unmarshal(line, &event) != nil {
			continue // The spec began while this line was being written.
		}
		if event.deniesOperator() && !event.isExpected(ctx) {
			denials = append(denials, event.User.Username+": "+event.ResponseStatus.Message)
		}
	}
}

// deniesOperator reports whether the event is a 403 for an account of the operator.
func (e auditEvent) deniesOperator() bool {
	user := e.User.Username
	ofOperator := strings.HasPrefix(user, chartUserPrefix) || strings.HasPrefix(user, localUserPrefix)
	return ofOperator && e.ResponseStatus.Code == http.StatusForbidden
}

// isExpected reports whether a 403 is due to a namespace that is being deleted, or to a role that is being
// installed, upgraded or removed.
func (e auditEvent) isExpected(ctx context.Context) bool {
	GinkgoHelper()
	if apierrors.HasStatusCause(&apierrors.StatusError{ErrStatus: e.ResponseStatus}, corev1.NamespaceTerminatingCause) {
		return true
	}

	account, ofChart := strings.CutPrefix(e.User.Username, chartUserPrefix)
	byRBAC := e.Annotations["authorization.k8s.io/decision"] == "forbid"
	if !ofChart || !byRBAC {
		return false
	}

	// The local account of the same name has the same roles, and keeps them during the whole suite.
	review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
		User: localUserPrefix + account,
		ResourceAttributes: &authorizationv1.ResourceAttributes{
			Verb:        e.Verb,
			Group:       e.ObjectRef.APIGroup,
			Resource:    e.ObjectRef.Resource,
			Subresource: e.ObjectRef.Subresource,
			Namespace:   e.ObjectRef.Namespace,
			Name:        e.ObjectRef.Name,
		},
	}}
	Expect(cluster.Create(ctx, review)).To(Succeed())
	return review.Status.Allowed
}
