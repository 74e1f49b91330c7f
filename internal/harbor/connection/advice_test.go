package connection

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

func TestForbiddenRobotIsAdvisedToAddAPermission(t *testing.T) {
	harbor := refusedClient(t, "robot$ci", http.StatusForbidden, "robot$ci")

	err := harbor.Get(t.Context(), "/registries", new([]struct{}))

	const want = "add the permission"
	if message := describeFailure(err); !strings.Contains(message, want) {
		t.Errorf("describeFailure() = %q, want it to contain %q", message, want)
	}
}

// An object is created only after it was not found, so adopting it would fail too.
func TestConflictOnCreationGetsNoAdviceToAdopt(t *testing.T) {
	harbor := refusedClient(t, "admin", http.StatusConflict, "rule 1 is conflict with rule 0")

	_, err := harbor.Post(t.Context(), "/retentions", struct{}{}, nil)

	if message := describeFailure(err); !strings.HasSuffix(message, "with rule 0") {
		t.Errorf("describeFailure() = %q, want it to end with Harbor's own message", message)
	}
}

func TestForbiddenGetsAdviceOnRightsOnlyIfHarborNamesNoCause(t *testing.T) {
	tests := []struct {
		name, answer string
		wantAdvice   bool
	}{
		{name: "no cause", answer: "forbidden", wantAdvice: true},
		{name: "read-only mode", answer: "The system is in read only mode."},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			harbor := refusedClient(t, "dev", http.StatusForbidden, tt.answer)

			_, err := harbor.Post(t.Context(), "/projects", struct{}{}, nil)

			if message := describeFailure(err); strings.Contains(message, "rights") != tt.wantAdvice {
				t.Errorf("message = %q, want advice on rights: %t", message, tt.wantAdvice)
			}
		})
	}
}

// refusedClient returns a client whose requests Harbor refuses.
func refusedClient(t *testing.T, account string, status int, message string) *harborclient.Client {
	t.Helper()

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		_, _ = fmt.Fprintf(w, `{"errors":[{"code":"REFUSED","message":%q}]}`, message)
	}))
	t.Cleanup(server.Close)

	harbor, err := harborclient.New(harborclient.Options{BaseURL: server.URL, Username: account, Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	return harbor
}
