//go:build linux

package speed_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/portcullis-operator/portcullis/internal/harbor/importer"
	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

func harborInput() scaledInput {
	write := func(tb testing.TB, projects int) string {
		tb.Helper()
		tb.Setenv("HARBOR_PASSWORD", fakeharbor.Password)

		url, resources := importHarbor(tb, projects)
		manifests := toManifests(tb, resources)
		kept := toManifests(tb, resources[:len(resources)/2])
		addStatuses(resources, projects)

		return writeFiles(tb, map[string]string{
			"url":              url,
			"old/harbor.yaml":  manifests,
			"new/harbor.yaml":  strings.ReplaceAll(manifests, `"developer"`, `"guest"`),
			"half/harbor.yaml": kept,
			"existing.yaml":    strings.ReplaceAll(toManifests(tb, resources), `"Orphan"`, `"Delete"`),
		})
	}

	return scaledInput{name: "projects of Harbor", small: 30, write: write, commands: []scaledCommand{
		{args: "import harbor --url $URL", wantOutput: "not imported: 0"},
		{args: "plan harbor --url $URL new", wantOutput: "RetentionPolicy registry/team0030"},
		{args: "plan harbor --url $URL --existing existing.yaml --prune half", wantOutput: "delete     Robot"},
		{args: "validate new", wantOutput: " 0 failed"},
		{args: "validate --base old new", wantOutput: " 0 failed"},
		{args: "diff --base old new", wantOutput: "guest"},
	}}
}

// statusInput serves the lists of a Kubernetes API that has only Harbor resources.
func statusInput() scaledInput {
	write := func(tb testing.TB, projects int) string {
		tb.Helper()

		_, resources := importHarbor(tb, projects)
		addStatuses(resources, projects)

		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
			list := &unstructured.UnstructuredList{Object: map[string]any{"apiVersion": "v1", "kind": "List"}}
			for _, resource := range resources {
				plural := strings.Replace(strings.ToLower(resource.GetKind())+"s", "ys", "ies", 1)
				if plural == path.Base(request.URL.Path) {
					list.Items = append(list.Items, *resource)
				}
			}

			w.Header().Set("Content-Type", "application/json")
			_ = json.NewEncoder(w).Encode(list) // The command reports a broken response.
		}))
		tb.Cleanup(server.Close)

		return writeFiles(tb, map[string]string{"url": server.URL, "kubeconfig": "apiVersion: v1\nkind: Config\n"})
	}

	return scaledInput{name: "projects in a cluster", small: 50, write: write, commands: []scaledCommand{
		{args: "status --kubeconfig kubeconfig --server $URL -n registry", wantOutput: "team0050"},
	}}
}

// importHarbor starts a Harbor whose projects each have members, robots and policies, and returns its resources.
func importHarbor(tb testing.TB, projects int) (url string, resources []*unstructured.Unstructured) {
	tb.Helper()

	harbor := fakeharbor.Start(tb)
	harbor.AddTeams(tb, projects)
	harbor.AddPolicies(tb)

	imported, err := importer.Import(tb.Context(), importer.Options{
		URL:       harbor.URL,
		Username:  fakeharbor.Admin,
		Password:  fakeharbor.Password,
		Namespace: "registry",
	})
	must(tb, err)
	return harbor.URL, imported.Resources
}

// addStatuses makes the resources of the projects own their objects, which Harbor has numbered in the same order.
func addStatuses(resources []*unstructured.Unstructured, projects int) {
	idFields := map[string]string{
		"Project":          "harborProjectID",
		"Member":           "harborMemberID",
		"Robot":            "harborRobotID",
		"Label":            "harborLabelID",
		"WebhookPolicy":    "harborWebhookPolicyID",
		"ImmutableTagRule": "harborImmutableRuleID",
		"RetentionPolicy":  "harborRetentionID",
	}

	byKind := map[string][]*unstructured.Unstructured{}
	for _, resource := range resources {
		resource.SetUID(types.UID(resource.GetName()))
		if idFields[resource.GetKind()] != "" {
			byKind[resource.GetKind()] = append(byKind[resource.GetKind()], resource)
		}
	}

	for kind, ofKind := range byKind {
		for i, resource := range ofKind {
			project := int64(i*projects/len(ofKind) + 1)
			ownership := map[string]any{"origin": "Created"}
			if kind != "Project" {
				ownership["project"] = fmt.Sprintf("team%04d", project)
			}

			status := map[string]any{"harborProjectID": project, "ownership": ownership}
			status[idFields[kind]] = int64(i + 1)
			status["resolvedHarborConnection"] = map[string]any{
				"kind": "HarborConnection", "namespace": "registry", "name": "harbor", "uid": "harbor",
			}

			resource.Object["status"] = status
		}
	}
}

func toManifests(tb testing.TB, resources []*unstructured.Unstructured) string {
	tb.Helper()

	var manifests strings.Builder
	for _, resource := range resources {
		document, err := resource.MarshalJSON()
		must(tb, err)
		manifests.WriteString("---\n" + string(document))
	}
	return manifests.String()
}
