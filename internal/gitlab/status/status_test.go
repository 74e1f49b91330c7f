package status_test

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/status"
	"github.com/portcullis-operator/portcullis/internal/object"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

var update = flag.Bool("update", false, "write the golden files")

// now is the time at which the clusters in testdata are seen.
var now = time.Date(2026, time.May, 2, 3, 0, 0, 0, time.UTC)

// To add a case, put the objects of a cluster into testdata/NAME.yaml, and write NAME.txt with -update.
func TestTextReportMatchesItsGoldenFile(t *testing.T) {
	// Remedies are the manual's words, which change without this package.
	remedyLine := regexp.MustCompile(`(?m)^  Fix: .*\n`)

	for _, name := range []string{"healthy", "window", "preflight", "upgrading", "migration", "canceled", "broken"} {
		t.Run(name, func(t *testing.T) {
			text := readReport(t, loadCluster(t, name), status.Query{}).Text(now)

			testfile.Golden(t, *update, "testdata/"+name+".txt", remedyLine.ReplaceAllString(text, ""))
		})
	}
}

func TestJSONReportMatchesItsGoldenFile(t *testing.T) {
	report := readReport(t, loadCluster(t, "upgrading"), status.Query{})

	text, err := json.MarshalIndent(report, "", "  ")
	if err != nil {
		t.Fatalf("encoding the report: %v", err)
	}

	testfile.Golden(t, *update, "testdata/upgrading.json", string(text)+"\n")
}

func TestReportOfLostKeysDoesNotSayThatAllReferencesExist(t *testing.T) {
	cluster := loadCluster(t, "healthy")
	cluster.addFalseCondition(t, v2alpha1.ConditionKeysPresent, v2alpha1.ReasonSecretLost)

	text := readReport(t, cluster, status.Query{}).Text(now)

	if want := "depends on are lost"; !strings.Contains(text, want) {
		t.Errorf("want %q in the report:\n%s", want, text)
	}
	if unwanted := "all references exist"; strings.Contains(text, unwanted) {
		t.Errorf("want no %q in the report:\n%s", unwanted, text)
	}
}

func TestProblemHasTheRemedyOfTheManual(t *testing.T) {
	const page = "../../../docs/reference/conditions-gitlab.md"

	problems := readReport(t, loadCluster(t, "broken"), status.Query{}).Instances[0].Problems

	i := slices.IndexFunc(problems, func(p status.Problem) bool { return p.Reason == v2alpha1.ReasonReferenceNotFound })
	if i < 0 {
		t.Fatalf("problems = %+v, want ReferenceNotFound among them", problems)
	}
	if got := problems[i].Remedy; got == "" || !strings.Contains(testfile.Text(t, page), got) {
		t.Errorf("remedy = %q, want a text from %s", got, page)
	}
}

func TestSuggestedCommandsKeepTheContextAndDeleteNothing(t *testing.T) {
	query := status.Query{KubectlFlags: []string{"--context", "prod"}}

	problems := readReport(t, loadCluster(t, "broken"), query).Instances[0].Problems

	if len(problems) == 0 {
		t.Fatal("the broken instance has no problems, want some")
	}
	for _, problem := range problems {
		if len(problem.Commands) == 0 {
			t.Errorf("%s suggests no command, want one", problem.Reason)
		}
		for _, command := range problem.Commands {
			if strings.Contains(command, "delete") {
				t.Errorf("%s suggests %q, want no deletion", problem.Reason, command)
			}
			if strings.HasPrefix(command, "kubectl") && !strings.HasPrefix(command, "kubectl --context prod ") {
				t.Errorf("%s suggests %q, want it with --context prod", problem.Reason, command)
			}
		}
	}
}

func TestForbiddenResourceIsReportedOnce(t *testing.T) {
	const want = "pods is forbidden"
	cluster := loadCluster(t, "broken")
	cluster.forbidden = "pods"

	report := readReport(t, cluster, status.Query{})

	if !slices.Equal(report.Unread, []string{want}) {
		t.Errorf("Unread = %q, want only %q", report.Unread, want)
	}
	if text := report.Text(now); !strings.Contains(text, want) {
		t.Errorf("want %q in the report:\n%s", want, text)
	}
}

func TestManualShowsTheRealReportOfAnUpgrade(t *testing.T) {
	want := readReport(t, loadCluster(t, "upgrading"), status.Query{}).Text(now)

	if !strings.Contains(testfile.Text(t, "../../../docs/gitlab/status.md"), want) {
		t.Errorf("docs/gitlab/status.md does not show:\n%s", want)
	}
}

// readReport calls Read, which must succeed.
func readReport(t *testing.T, cluster fakeCluster, query status.Query) status.Report {
	t.Helper()

	report, err := status.Read(t.Context(), &cluster, query)
	if err != nil {
		t.Fatalf("Read() error = %v", err)
	}

	return report
}

// fakeCluster lists objects from memory. It forbids Secrets, and one more resource if that is set.
type fakeCluster struct {
	objects   []*unstructured.Unstructured
	forbidden string
}

// loadCluster returns a cluster with the objects of testdata/NAME.yaml.
func loadCluster(t *testing.T, name string) fakeCluster {
	t.Helper()

	return fakeCluster{objects: testfile.Objects(t, "testdata/"+name+".yaml")}
}

// addToRelease adds an object to the release prod/gitlab, with the given label "app".
func (c *fakeCluster) addToRelease(obj *unstructured.Unstructured, app string) {
	releaseLabels := object.ReleaseKey{Namespace: "prod", Name: "gitlab", Kind: "gitlabcore"}.Labels()
	releaseLabels["app"] = app
	obj.SetLabels(releaseLabels)
	obj.SetNamespace("prod")
	c.objects = append(c.objects, obj)
}

// addFalseCondition adds a condition to the status of the GitLabCore.
func (c *fakeCluster) addFalseCondition(t *testing.T, conditionType, reason string) {
	t.Helper()

	isCore := func(obj *unstructured.Unstructured) bool { return obj.GetKind() == v2alpha1.KindGitLabCore }
	core := c.objects[slices.IndexFunc(c.objects, isCore)]

	conditions, _, err := unstructured.NestedSlice(core.Object, "status", "conditions")
	if err != nil {
		t.Fatalf("reading the conditions: %v", err)
	}
	conditions = append(conditions, map[string]any{"type": conditionType, "status": "False", "reason": reason})
	if err := unstructured.SetNestedSlice(core.Object, conditions, "status", "conditions"); err != nil {
		t.Fatalf("writing the conditions: %v", err)
	}
}

func (c *fakeCluster) List(
	_ context.Context,
	resource schema.GroupVersionResource,
	_ string,
	options metav1.ListOptions,
) (*unstructured.UnstructuredList, error) {
	selector, err := labels.Parse(options.LabelSelector)
	if err != nil {
		return nil, err
	}
	if resource.Resource == c.forbidden || resource.Resource == "secrets" {
		return nil, errors.New(resource.Resource + " is forbidden")
	}

	list := &unstructured.UnstructuredList{}
	for _, o := range c.objects {
		plural, singular := apimeta.UnsafeGuessKindToResource(o.GroupVersionKind())
		if (plural == resource || singular == resource) && selector.Matches(labels.Set(o.GetLabels())) {
			list.Items = append(list.Items, *o)
		}
	}
	return list, nil
}
