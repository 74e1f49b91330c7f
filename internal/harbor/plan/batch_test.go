package plan_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/harbor/importer"
	"github.com/portcullis-operator/portcullis/internal/harbor/lifecycle"
	"github.com/portcullis-operator/portcullis/internal/harbor/plan"
	"github.com/portcullis-operator/portcullis/internal/harborclient"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

func TestAPlanMakesThreeRequestsForEachProjectWithMembersAndRobots(t *testing.T) {
	const projects, otherRequests = 50, 6
	harbor, options := importTeams(t, projects)
	steps := 0
	options.Progress = func(int) { steps++ }
	harbor.Requests()

	planned, err := plan.Make(t.Context(), options)
	if err != nil {
		t.Fatalf("Make() error = %v", err)
	}

	if got := len(harbor.Requests()); got > 3*projects+otherRequests {
		t.Errorf("Harbor got %d requests for %d projects, want three for each", got, projects)
	}
	if got, want := planned.Summary[lifecycle.Adopt], len(planned.Entries); got != want || got < 6*projects {
		t.Errorf("summary = %v, want all %d resources adopted", planned.Summary, want)
	}
	if want := len(options.Resources); steps != want {
		t.Errorf("Progress was called %d times, want %d", steps, want)
	}
}

func TestOfTwoResourcesInOneBatchOnlyTheFirstGetsTheObject(t *testing.T) {
	_, options := importTeams(t, 2)
	var rivals []*unstructured.Unstructured
	for _, resource := range options.Resources {
		if resource.GetKind() == "Member" {
			rival := resource.DeepCopy()
			rival.SetName(resource.GetName() + "-rival")
			rivals = append(rivals, rival)
		}
	}
	options.Resources = append(options.Resources, rivals...)

	planned, err := plan.Make(t.Context(), options)
	if err != nil {
		t.Fatalf("Make() error = %v", err)
	}

	for _, entry := range planned.Entries {
		if got, want := entry.Action == plan.Blocked, strings.HasSuffix(entry.Name, "-rival"); got != want {
			t.Errorf("%s %s is blocked: %t, want %t", entry.Kind, entry.Name, got, want)
		}
	}
}

func TestAPlanFailsAfterOneTimeoutIfHarborHangs(t *testing.T) {
	const timeout = 30 * time.Second
	_, options := importTeams(t, 20)

	synctest.Test(t, func(t *testing.T) {
		var err error
		options.Harbor, err = harborclient.New(harborclient.Options{
			BaseURL:   options.URL,
			Transport: hangingTransport{},
			Session:   harborclient.NewSession(time.Now),
			Timeout:   timeout,
		})
		if err != nil {
			t.Fatalf("New() error = %v", err)
		}

		start := time.Now()
		_, err = plan.Make(t.Context(), options)

		if got, want := time.Since(start), timeout+5*time.Second; got != want {
			t.Errorf("the plan took %s, want one timeout and a probe, %s", got, want)
		}
		if got, want := fmt.Sprint(err), options.URL+" is unavailable"; !strings.HasPrefix(got, want) {
			t.Errorf("Make() error = %s, want it to start with %q", got, want)
		}
	})
}

type hangingTransport struct{}

func (hangingTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	<-request.Context().Done()
	return nil, request.Context().Err()
}

// importTeams returns a Harbor with that many projects, and the options for a plan of its import.
func importTeams(t *testing.T, projects int) (*fakeharbor.Harbor, plan.Options) {
	t.Helper()

	harbor := fakeharbor.Start(t)
	harbor.AddTeams(t, projects)
	login := importer.Options{URL: harbor.URL, Username: fakeharbor.Admin, Password: fakeharbor.Password}

	imported, err := importer.Import(t.Context(), login)
	if err != nil {
		t.Fatalf("Import() error = %v", err)
	}
	client, err := importer.Connect(t.Context(), login)
	if err != nil {
		t.Fatalf("Connect() error = %v", err)
	}

	return harbor, plan.Options{Harbor: client, URL: harbor.URL, Resources: imported.Resources, Now: time.Now}
}
