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
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

var update = flag.Bool("update", false, "write the golden files")

var now = time.Date(2026, time.May, 2, 3, 0, 0, 0, time.UTC)

// cluster answers lists from a file. test/envtest/manager reads a real one.
type cluster struct {
	objects   []*unstructured.Unstructured
	forbidden string
}

func (c cluster) List(_ context.Context, resource schema.GroupVersionResource, _ string, options metav1.ListOptions) (*unstructured.UnstructuredList, error) {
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

func read(t *testing.T, name, forbidden string, q status.Query) status.Report {
	t.Helper()
	report, err := status.Read(t.Context(), cluster{testfile.Objects(t, "testdata/"+name+".yaml"), forbidden}, q)
	if err != nil {
		t.Fatal(err)
	}
	return report
}

func TestGolden(t *testing.T) {
	for _, name := range []string{"healthy", "window", "preflight", "upgrading", "migration", "canceled", "broken"} {
		t.Run(name, func(t *testing.T) {
			// Remedies are the manual's words, which change without this package.
			text := regexp.MustCompile(`(?m)^  Fix: .*\n`).ReplaceAllString(read(t, name, "", status.Query{}).Text(now), "")
			testfile.Golden(t, *update, "testdata/"+name+".txt", text)
		})
	}
	text, err := json.MarshalIndent(read(t, "upgrading", "", status.Query{}), "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	testfile.Golden(t, *update, "testdata/upgrading.json", string(text)+"\n")
}

func TestLostKeysAreNotShownAsReferencesThatExist(t *testing.T) {
	objects := testfile.Objects(t, "testdata/healthy.yaml")
	core := objects[slices.IndexFunc(objects, func(o *unstructured.Unstructured) bool { return o.GetKind() == v2alpha1.KindGitLabCore })]
	conditions, _, _ := unstructured.NestedSlice(core.Object, "status", "conditions")
	conditions = append(conditions, map[string]any{"type": v2alpha1.ConditionKeysPresent, "status": "False", "reason": v2alpha1.ReasonSecretLost})
	if err := unstructured.SetNestedSlice(core.Object, conditions, "status", "conditions"); err != nil {
		t.Fatal(err)
	}
	report, err := status.Read(t.Context(), cluster{objects: objects}, status.Query{})
	if text := report.Text(now); err != nil || !strings.Contains(text, "depends on are lost") || strings.Contains(text, "all references exist") {
		t.Errorf("%v\n%s", err, text)
	}
}

func TestAProblemHasTheRemedyOfTheManual(t *testing.T) {
	problems := read(t, "broken", "", status.Query{}).Instances[0].Problems
	at := slices.IndexFunc(problems, func(p status.Problem) bool { return p.Reason == v2alpha1.ReasonReferenceNotFound })
	if at < 0 || problems[at].Remedy == "" || !strings.Contains(testfile.Text(t, "../../../docs/reference/conditions-gitlab.md"), problems[at].Remedy) {
		t.Errorf("problems: %+v", problems)
	}
}

func TestCommandsReachTheSameClusterAndNoOtherNamespace(t *testing.T) {
	for _, p := range read(t, "broken", "", status.Query{KubectlFlags: []string{"--context", "prod"}}).Instances[0].Problems {
		if len(p.Commands) == 0 {
			t.Errorf("%s has no command", p.Reason)
		}
		for _, command := range p.Commands {
			if strings.Contains(command, "delete") || strings.HasPrefix(command, "kubectl") && !strings.HasPrefix(command, "kubectl --context prod ") {
				t.Errorf("%s suggests %s", p.Reason, command)
			}
		}
	}
}

func TestWhatCannotBeReadIsNamedOnce(t *testing.T) {
	report := read(t, "broken", "pods", status.Query{})
	if !slices.Equal(report.Unread, []string{"pods is forbidden"}) || !strings.Contains(report.Text(now), "pods is forbidden") {
		t.Errorf("unread: %q", report.Unread)
	}
}

func TestTheManualShowsRealOutput(t *testing.T) {
	manual := testfile.Text(t, "../../../docs/gitlab/status.md")
	if want := read(t, "upgrading", "", status.Query{}).Text(now); !strings.Contains(manual, want) {
		t.Errorf("docs/gitlab/status.md does not show:\n%s", want)
	}
}
