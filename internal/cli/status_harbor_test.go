package cli_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/cli"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// The namespace registry has four resources: a ready project, a project without a status, a robot in conflict, and a
// ready retention policy with a warning.
func TestStatusOfHarbor(t *testing.T) {
	const noSpec = ""
	var cluster harborCluster
	for _, text := range []string{
		harborYAML("Project", "shop", noSpec,
			`status: {conditions: [{type: Ready, status: "True", reason: Reconciled}]}`),
		projectYAML("web"),
		harborYAML("Robot", "ci", noSpec,
			`status: {username: robot$ci,`,
			`  conditions: [{type: Ready, status: "False", reason: Conflict, message: "taken\nby another"}]}`),
		harborYAML("RetentionPolicy", "ten", noSpec,
			`status: {schedule: "0 0 0 * * *", forecast: {total: 9, wouldDelete: 2},`,
			`  conditions: [{type: Ready, status: "True"},`,
			`    {type: DeletesMore, status: "True", reason: ScheduledRun, message: more}]}`),
	} {
		cluster.resources = append(cluster.resources, testfile.Object(t, text))
	}

	tests := []struct {
		name         string
		args         string
		forbidden    string // A resource that the user may not list.
		wantExitCode int
		wantOutput   string
	}{
		{name: "counts the ready resources", wantOutput: "Harbor: 2 of 4 resources ready"},
		{
			name:       "prints a failure on one line, with the next step",
			wantOutput: "Robot registry/ci: Conflict: taken by another\n    Next: ",
		},
		{
			name:       "suggests a kubectl command",
			wantOutput: "kubectl -n registry describe robot.harbor.harbor-operator.io ci",
		},
		{
			name:       "explains a resource without a status",
			wantOutput: "the operator has not seen the current spec",
		},
		{name: "shows the forecast of a retention policy", wantOutput: "deletes 2 of 9 artifacts"},
		{
			name:       "shows a warning condition of a ready resource",
			wantOutput: "RetentionPolicy registry/ten: ScheduledRun: more",
		},
		{name: "selects by kind and name", args: "project/shop", wantOutput: "1 of 1"},
		{name: "selects by name, and prints JSON", args: "ci -o json", wantOutput: `"reason": "Conflict"`},
		{
			name:         "fails for an unknown name",
			args:         "robot/none",
			wantExitCode: cli.ExitFailure,
			wantOutput:   `robot "none" not found`,
		},
		{
			name:       "tolerates a forbidden cluster-wide kind",
			forbidden:  "clusterharborconnections",
			wantOutput: "2 of 4",
		},
		{
			name:         "fails for a forbidden namespaced kind",
			forbidden:    "robots",
			wantExitCode: cli.ExitFailure,
			wantOutput:   "no right",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster.forbidden = tt.forbidden

			exitCode, output := runWithCluster(t, nil, cluster, "status "+tt.args)

			expectExitCode(t, exitCode, tt.wantExitCode, output)
			expectContains(t, output, tt.wantOutput)
		})
	}
}

// harborCluster serves only the Harbor kinds.
type harborCluster struct {
	cli.Cluster

	resources []*unstructured.Unstructured
	forbidden string
}

func (harborCluster) Namespace() string { return "registry" }

func (c harborCluster) List(
	_ context.Context,
	resource schema.GroupVersionResource,
	_ string,
	_ metav1.ListOptions,
) (*unstructured.UnstructuredList, error) {
	switch {
	case resource.Group != "harbor.harbor-operator.io":
		return nil, apierrors.NewNotFound(resource.GroupResource(), "")
	case resource.Resource == c.forbidden:
		return nil, apierrors.NewForbidden(resource.GroupResource(), "", errors.New("no right"))
	}

	list := &unstructured.UnstructuredList{}
	for _, u := range c.resources {
		stemOfPlural := strings.TrimSuffix(strings.ToLower(u.GetKind()), "y") // As in policy and policies.
		if strings.HasPrefix(resource.Resource, stemOfPlural) {
			list.Items = append(list.Items, *u)
		}
	}

	return list, nil
}
