package rules_test

import (
	"fmt"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/harbor/rules"
)

// Moving a resource to another namespace in one commit deletes its object in Harbor.
func TestCompareRefusesACertainMoveAndWarnsOfAPossibleOne(t *testing.T) {
	const (
		certainMove    = "error DeletedByMove"
		possibleMove   = "warning DeletedByMove"
		possibleRename = "warning DeletedByRename"
	)
	type resources = []*unstructured.Unstructured

	// All resources use one shared connection, so equal names mean the same object in Harbor.
	named := func(kind, namespace, name, fields string) *unstructured.Unstructured {
		object := resource(t, kind, "{harborConnectionRef: {kind: ClusterHarborConnection, name: company}, "+fields+"}")
		object.SetNamespace(namespace)
		object.SetName(name)
		return object
	}
	member := func(namespace, projectRef string) *unstructured.Unstructured {
		const fields = "role: guest, memberUser: {username: oncall}, projectRef: "
		return named("Member", namespace, "oncall", fields+projectRef)
	}
	project := func(namespace, name string) *unstructured.Unstructured {
		return named("Project", namespace, name, "public: false")
	}
	projectAndPolicy := func(namespace, name string) resources {
		return resources{
			project(namespace, name),
			named("RetentionPolicy", namespace, name, fmt.Sprintf("projectRef: {name: %s}", name)),
		}
	}

	tests := []struct {
		name          string
		before, after resources
		want          []string
	}{
		{
			name:   "a project and its policy move from namespace a to b",
			before: projectAndPolicy("a", "shop"),
			after:  projectAndPolicy("b", "shop"),
			want:   []string{certainMove, certainMove},
		},
		{
			name:   "a Member moves and still refers to the same Project",
			before: resources{member("a", "{name: main}")},
			after:  resources{member("b", "{name: main, namespace: a}")},
			want:   []string{certainMove},
		},
		{
			name:   "a Member moves and refers to a Project that may be another",
			before: resources{member("a", "{name: main}")},
			after:  resources{member("b", "{name: main}")},
			want:   []string{possibleMove},
		},
		{
			name:   "the namespace is spelled out",
			before: resources{project("", "shop")},
			after:  resources{project("a", "shop")},
			want:   []string{possibleMove},
		},
		{
			name:   "the namespace is left to kubectl",
			before: resources{project("a", "shop")},
			after:  resources{project("", "shop")},
			want:   []string{possibleMove},
		},
		{
			name:   "one project goes and an unrelated one comes",
			before: projectAndPolicy("a", "legacy"),
			after:  projectAndPolicy("b", "payments"),
		},
		{
			name:   "a project is renamed within its namespace",
			before: projectAndPolicy("a", "legacy"),
			after:  projectAndPolicy("a", "payments"),
			want:   []string{possibleRename},
		},
		{
			name:   "a project moves and gets a similar name",
			before: projectAndPolicy("a", "shop"),
			after:  projectAndPolicy("b", "shop-eu"),
			want:   []string{possibleRename},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			isPruned := func(*unstructured.Unstructured) bool { return true }

			findings := rules.Compare(tt.before, tt.after, isPruned)

			var got []string
			for _, faults := range findings {
				for _, fault := range faults {
					got = append(got, fault.Severity.String()+" "+string(fault.Code))
				}
			}
			if !slices.Equal(got, tt.want) {
				t.Errorf("findings = %q, want %q", got, tt.want)
			}
		})
	}
}
