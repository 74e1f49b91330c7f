package hazard

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// managedData is what an operator deletes together with one of its resources. It is zero if the operator keeps the data.
type managedData struct {
	what string
	// unless is a setting outside the resource that can keep the data.
	unless string
}

// Unless returns the condition under which the data of a deleted object survives. It is empty if Data is certain.
func Unless(u *unstructured.Unstructured) string { return managedBy(u).unless }

// managedBy follows the documented defaults of each operator.
func managedBy(u *unstructured.Unstructured) managedData {
	const volumes, retained = "the volumes of its database", "its volumes are retained"
	spec := u.Object["spec"]
	when := func(deletes bool, what, unless string) managedData {
		if !deletes {
			return managedData{}
		}
		return managedData{what, unless}
	}
	switch u.GroupVersionKind().GroupKind().String() {
	case "CompositeResourceDefinition.apiextensions.crossplane.io":
		return managedData{what: "every resource of its kind and what they provisioned"}
	case "Cluster.postgresql.cnpg.io":
		return managedData{what: volumes}
	case "PostgresCluster.postgres-operator.crunchydata.com", "CassandraDatacenter.cassandra.datastax.com", "K8ssandraCluster.k8ssandra.io":
		return managedData{volumes, retained}
	case "postgresql.acid.zalan.do":
		return managedData{volumes, "the operator is configured to keep claims"}
	case "PerconaXtraDBCluster.pxc.percona.com", "PerconaServerMongoDB.psmdb.percona.com", "PerconaPGCluster.pgv2.percona.com":
		deletes := slices.ContainsFunc(u.GetFinalizers(), func(name string) bool { return strings.HasSuffix(name, "-pvc") })
		return when(deletes, volumes, retained)
	case "ClickHouseInstallation.clickhouse.altinity.com":
		return when(values.At(spec, "templates", "volumeClaimTemplates") != nil && !sets(spec, "reclaimPolicy", "Retain"), volumes, retained)
	case "Elasticsearch.elasticsearch.k8s.elastic.co":
		return when(values.At(spec, "volumeClaimDeletePolicy") != "DeleteOnScaledownOnly", "the volumes of its indices", retained)
	case "RabbitmqCluster.rabbitmq.com":
		return managedData{"the volumes of its queues", retained}
	case "Kafka.kafka.strimzi.io", "KafkaNodePool.kafka.strimzi.io":
		keeps := sets(spec, "type", "persistent-claim") && !sets(spec, "deleteClaim", true)
		return when(!keeps, "the messages on its brokers", "the brokers have claims that are kept")
	case "KafkaTopic.kafka.strimzi.io":
		return when(u.GetAnnotations()["strimzi.io/managed"] != "false", "the messages of its topic", "the brokers forbid deleting topics")
	case "Database.k8s.mariadb.com":
		return when(values.At(spec, "cleanupPolicy") != "Skip", "its database", "the operator cannot reach the server")
	case "Database.postgresql.cnpg.io":
		return when(values.At(spec, "databaseReclaimPolicy") == "delete", "its database", "the operator cannot reach the server")
	case "ObjectBucketClaim.objectbucket.io":
		return managedData{"its bucket", "its storage class retains buckets"}
	}
	return when(provisionsStorage(u), "what it provisioned", "the provider protects that from deletion")
}

// provisionsStorage reports whether an object is a managed resource of Crossplane that holds data and is not orphaned.
func provisionsStorage(u *unstructured.Unstructured) bool {
	spec := u.Object["spec"]
	if values.At(spec, "forProvider") == nil || values.At(spec, "deletionPolicy") == "Orphan" {
		return false
	}
	if policies, set := values.At(spec, "managementPolicies").([]any); set && !slices.Contains(policies, "*") && !slices.Contains(policies, "Delete") {
		return false
	}
	service, _, _ := strings.Cut(u.GroupVersionKind().Group, ".")
	switch u.GetKind() {
	case "Bucket", "Database", "DatabaseInstance", "DBInstance", "DBCluster", "RDSInstance", "CloudSQLInstance", "FlexibleServer":
		return true
	case "Instance", "Cluster", "Table":
		return slices.Contains([]string{"rds", "docdb", "dynamodb", "spanner", "bigtable", "bigquery"}, service)
	}
	return false
}

// sets reports whether a key has a value anywhere in a tree.
func sets(tree any, key string, value any) bool {
	return values.Any(tree, nil, func(at values.Path, leaf any) bool { return len(at) > 0 && at[len(at)-1] == key && leaf == value })
}
