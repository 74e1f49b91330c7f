package changechecks_test

import (
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// Some operators delete volumes, databases or buckets along with their custom resource.
func TestDeletingACustomResourceThatOwnsDataIsDataLoss(t *testing.T) {
	type resource struct{ apiVersion, kind, body string }
	remove := func(r resource) Files {
		return FluxCluster(Files{
			"apps/all.yaml": EmptyConfigMap("a") +
				Removed(Object{
					APIVersion: r.apiVersion,
					Kind:       r.kind,
					Name:       "db",
					Namespace:  "web",
					Body:       r.body,
				}.YAML()),
		})
	}

	type spec struct{ ensure, owner string }
	database := func(s spec) Files {
		return FluxCluster(Files{
			"apps/all.yaml": Object{
				APIVersion: "postgresql.cnpg.io/v1",
				Kind:       "Database",
				Name:       "db",
				Namespace:  "web",
				Body:       "spec: {ensure: " + s.ensure + ", owner: " + s.owner + "}",
			}.YAML(),
		})
	}

	RunCases(t, []Case{
		{
			Name: "refuses a removed CloudNativePG Cluster",
			Files: remove(resource{
				apiVersion: "postgresql.cnpg.io/v1",
				kind:       "Cluster",
				body:       "spec: {instances: 1}",
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "Cluster web/db is deleted with the volumes",
		},
		{
			Name:  "accepts a removed Cluster of another API group",
			Files: remove(resource{apiVersion: "example.com/v1", kind: "Cluster", body: "spec: {}"}),
		},
		{
			Name: "refuses a removed Kafka pool that deletes its claims",
			Files: remove(resource{
				apiVersion: "kafka.strimzi.io/v1",
				kind:       "KafkaNodePool",
				body:       "spec: {storage: {type: persistent-claim, deleteClaim: true}}",
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "warns of a removed unknown kind that asks for storage",
			Files: remove(resource{
				apiVersion: "example.com/v1",
				kind:       "Ledger",
				body:       "spec: {storage: {size: 1Gi}}",
			}),
			WantFindings: []string{"warning DataLoss"},
			WantOutput:   "the storage that it asks for",
		},
		{
			Name:         "refuses a Database that becomes absent",
			Files:        database(spec{ensure: Changed("present", "absent"), owner: "a"}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "all.yaml:5:.*tells its operator to delete its database",
		},
		{
			Name:  "accepts an edit of a Database that was already absent",
			Files: database(spec{ensure: "absent", owner: Changed("a", "b")}),
		},
		{
			Name: "accepts a removed Kafka pool that keeps its claims",
			Files: remove(resource{
				apiVersion: "kafka.strimzi.io/v1",
				kind:       "KafkaNodePool",
				body:       "spec: {storage: {type: persistent-claim}}",
			}),
		},
		{
			Name: "refuses a removed managed bucket",
			Files: remove(resource{
				apiVersion: "s3.aws.upbound.io/v1beta1",
				kind:       "Bucket",
				body:       "spec: {forProvider: {region: a}}",
			}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name: "accepts a removed bucket that is orphaned",
			Files: remove(resource{
				apiVersion: "s3.aws.upbound.io/v1beta1",
				kind:       "Bucket",
				body:       "spec: {deletionPolicy: Orphan, forProvider: {region: a}}",
			}),
		},
	})
}
