package status_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlab/status"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

func TestStatusWarnsUnlessOneOpenBaoPodIsActive(t *testing.T) {
	tests := []struct {
		name string
		// labels has the value of openbao-active for each ready pod.
		labels      []string
		forbidden   string // A resource that the user may not list.
		wantWarning string
	}{
		{
			name:   "a leader and a standby",
			labels: []string{"true", "false"},
		},
		{
			name:        "pods that lack the Role to label themselves",
			labels:      []string{"", ""},
			wantWarning: "--role=gitlab-openbao-leader --serviceaccount=prod:bao",
		},
		{
			name:        "no leader",
			labels:      []string{"false", "false"},
			wantWarning: "0 ready OpenBao pods",
		},
		{
			name:        "two leaders",
			labels:      []string{"true", "true"},
			wantWarning: "2 ready OpenBao pods",
		},
		{
			name:      "pods that may not be listed",
			labels:    []string{"", ""},
			forbidden: "pods",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			objects := append(testfile.Objects(t, "testdata/healthy.yaml"), openBaoWithPods(t, tt.labels)...)

			report := readReport(t, fakeCluster{objects: objects, forbidden: tt.forbidden}, status.Query{})

			instance := report.Instances[0]
			if !instance.Ready {
				t.Errorf("the instance is not Ready: %s", instance.Message)
			}
			if tt.wantWarning == "" && len(instance.Problems) > 0 {
				t.Errorf("problems = %+v, want none", instance.Problems)
			}
			if text := report.Text(now); !strings.Contains(text, tt.wantWarning) {
				t.Errorf("the report lacks %q:\n%s", tt.wantWarning, text)
			}
		})
	}
}

// openBaoWithPods returns OpenBao's Deployment, and a ready pod for each value of the label openbao-active.
func openBaoWithPods(t *testing.T, activeLabels []string) []*unstructured.Unstructured {
	t.Helper()
	fixture := testfile.Objects(t, "testdata/openbao.yaml")
	deployment, unlabelledPod := fixture[0], fixture[1]

	objects := make([]*unstructured.Unstructured, 0, len(activeLabels)+1)
	for _, active := range activeLabels {
		pod := unlabelledPod.DeepCopy()
		if active != "" {
			pod.SetLabels(map[string]string{"app.kubernetes.io/name": "openbao", "openbao-active": active})
		}
		objects = append(objects, pod)
	}
	return append(objects, deployment)
}
