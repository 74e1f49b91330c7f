package hazard

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// dataLoss describes the data that an operator deletes together with one of its custom resources, such as the volumes
// of a CloudNativePG Cluster. The zero value means that no data is deleted.
type dataLoss struct {
	// description names the data in a message, such as "its database".
	description string
	// unless is a condition outside the resource under which the data survives. It is empty if the loss is certain.
	unless string
	// isGuess is true if nothing suggests that the operator deletes the data, so that the condition probably holds.
	isGuess bool
}

// onlyIf returns the loss if isDeleted is true, and no loss otherwise.
func (d dataLoss) onlyIf(isDeleted bool) dataLoss {
	if !isDeleted {
		return dataLoss{}
	}
	return d
}

// DataSurvivalCondition returns the condition under which the data of a deleted object survives, as a clause that
// follows "unless". It returns "" if the loss that DescribeData names is certain.
// isProbable is true for an unknown kind that only asks for storage.
func DataSurvivalCondition(obj *unstructured.Unstructured) (condition string, isProbable bool) {
	loss := customResourceLoss(obj)
	return loss.unless, loss.isGuess
}

// HasOperatorVolumes reports whether an operator creates claims that are named after a resource.
// A renamed resource does not find these claims again.
func HasOperatorVolumes(resource *unstructured.Unstructured) bool {
	return runsStatefulSet(groupKindOf(resource)) && requestsStorage(resource.Object["spec"])
}

// customResourceLoss returns the data that is deleted with a custom resource. The rules for known kinds follow the
// source or the documentation of each operator. For any other kind, the loss is guessed from the spec.
func customResourceLoss(resource *unstructured.Unstructured) dataLoss {
	// The group of a custom resource always contains a dot.
	if !strings.Contains(resource.GroupVersionKind().Group, ".") {
		return dataLoss{}
	}

	lookups := []func(*unstructured.Unstructured) (loss dataLoss, known bool){
		databaseVolumeLoss, otherVolumeLoss, serverContentLoss, infrastructureLoss, cloudResourceLoss,
	}
	for _, lookUp := range lookups {
		if loss, known := lookUp(resource); known {
			return loss
		}
	}
	return guessLoss(resource)
}

// databaseVolumeLoss covers the database servers whose operators create PersistentVolumeClaims.
func databaseVolumeLoss(resource *unstructured.Unstructured) (loss dataLoss, known bool) {
	kind := groupKindOf(resource)
	spec := resource.Object["spec"]
	volumes := dataLoss{description: "the volumes of its database"}

	switch kind {
	case "Cluster.postgresql.cnpg.io",
		"PostgresCluster.postgres-operator.crunchydata.com",
		"MySQLCluster.moco.cybozu.com",
		"CassandraDatacenter.cassandra.datastax.com",
		"K8ssandraCluster.k8ssandra.io":
		return volumes, true

	case "postgresql.acid.zalan.do":
		volumes.unless = "the operator is configured to keep claims"
		return volumes, true

	case "PerconaXtraDBCluster.pxc.percona.com",
		"PerconaServerMongoDB.psmdb.percona.com",
		"PerconaPGCluster.pgv2.percona.com",
		"PerconaServerMySQL.ps.percona.com":
		// Users opt in with a finalizer such as percona.com/delete-mysql-pvc.
		return volumes.onlyIf(hasFinalizerSuffix(resource, "-pvc")), true

	case "ClickHouseInstallation.clickhouse.altinity.com":
		hasClaims := values.At(spec, "templates", "volumeClaimTemplates") != nil
		return volumes.onlyIf(hasClaims && !hasSetting(spec, "reclaimPolicy", "Retain")), true

	case "Redis.redis.redis.opstreelabs.in",
		"RedisCluster.redis.redis.opstreelabs.in",
		"RedisReplication.redis.redis.opstreelabs.in":
		hasClaims := values.At(spec, "storage", "volumeClaimTemplate") != nil
		return volumes.onlyIf(hasClaims && !hasSetting(spec, "keepAfterDelete", true)), true

	case "RedisFailover.databases.spotahome.com":
		hasClaims := values.At(spec, "redis", "storage", "persistentVolumeClaim") != nil
		return volumes.onlyIf(hasClaims && !hasSetting(spec, "keepAfterDeletion", true)), true

	case "Cluster.apps.kubeblocks.io":
		return volumes.onlyIf(hasSetting(spec, "terminationPolicy", "Delete", "WipeOut")), true

	case "SolrCloud.solr.apache.org", "ZookeeperCluster.zookeeper.pravega.io":
		return volumes.onlyIf(hasSetting(spec, "reclaimPolicy", "Delete")), true

	case "VMSingle.operator.victoriametrics.com", "VLogs.operator.victoriametrics.com":
		hasClaims := values.At(spec, "storage") != nil
		return volumes.onlyIf(hasClaims && hasSetting(spec, "removePvcAfterDelete", true)), true
	}

	if runsStatefulSet(kind) {
		return volumes.onlyIf(hasSetting(spec, "whenDeleted", "Delete")), true
	}
	if resource.GroupVersionKind().Group == "kubedb.com" {
		isRetained := hasSetting(spec, "deletionPolicy", "Halt", "DoNotTerminate") ||
			hasSetting(spec, "terminationPolicy", "Halt", "DoNotTerminate")
		return volumes.onlyIf(requestsStorage(spec) && !isRetained), true
	}

	return dataLoss{}, false
}

// runsStatefulSet reports whether a kind's operator keeps its data in a StatefulSet that is named after the resource.
func runsStatefulSet(kind string) bool {
	kinds := []string{
		"MariaDB.k8s.mariadb.com",
		"MongoDBCommunity.mongodbcommunity.mongodb.com",
		"InnoDBCluster.mysql.oracle.com",
		"Dragonfly.dragonflydb.io",
		"MariaDB.mariadb.mmontes.io",
		"Tenant.minio.min.io",
		"VMCluster.operator.victoriametrics.com",
		"VMAlertmanager.operator.victoriametrics.com",
		"VMAgent.operator.victoriametrics.com",
		"Prometheus.monitoring.coreos.com",
		"PrometheusAgent.monitoring.coreos.com",
		"Alertmanager.monitoring.coreos.com",
		"ThanosRuler.monitoring.coreos.com",
	}
	return slices.Contains(kinds, kind)
}

// otherVolumeLoss covers the search engines, message brokers and virtual machines whose operators create claims.
func otherVolumeLoss(resource *unstructured.Unstructured) (loss dataLoss, known bool) {
	spec := resource.Object["spec"]

	switch groupKindOf(resource) {
	case "Elasticsearch.elasticsearch.k8s.elastic.co":
		indices := dataLoss{description: "the volumes of its indices"}
		return indices.onlyIf(values.At(spec, "volumeClaimDeletePolicy") != "DeleteOnScaledownOnly"), true

	case "RabbitmqCluster.rabbitmq.com":
		queues := dataLoss{description: "the volumes of its queues"}
		isPersistent := !hasSetting(values.At(spec, "persistence"), "storage", "0", "0Gi", int64(0))
		return queues.onlyIf(isPersistent), true

	case "Kafka.kafka.strimzi.io", "KafkaNodePool.kafka.strimzi.io":
		messages := dataLoss{description: "the messages on its brokers"}
		if hasSetting(spec, "deleteClaim", true) {
			return messages, true
		}
		messages.unless = "the brokers have claims that are kept"
		return messages.onlyIf(!hasSetting(spec, "type", "persistent-claim")), true

	case "VirtualMachine.kubevirt.io":
		disks := dataLoss{description: "the disks of its dataVolumeTemplates"}
		return disks.onlyIf(len(values.MapsAt(spec, "dataVolumeTemplates")) > 0), true

	case "DataVolume.cdi.kubevirt.io":
		return dataLoss{description: "the data on its volume"}, true
	}

	return dataLoss{}, false
}

// serverContentLoss covers the kinds that stand for something inside a server, such as a database or a topic.
func serverContentLoss(resource *unstructured.Unstructured) (loss dataLoss, known bool) {
	spec := resource.Object["spec"]
	database := dataLoss{description: "its database"}
	topic := dataLoss{description: "the messages of its topic", unless: "the brokers forbid deleting topics"}

	switch groupKindOf(resource) {
	case "Database.k8s.mariadb.com", "Database.mariadb.mmontes.io":
		return database.onlyIf(values.At(spec, "cleanupPolicy") != "Skip"), true

	case "Database.postgresql.cnpg.io":
		exists := values.At(spec, "ensure") != "absent"
		return database.onlyIf(exists && values.At(spec, "databaseReclaimPolicy") == "delete"), true

	case "Postgres.db.movetokube.com":
		return database.onlyIf(values.At(spec, "dropOnDelete") == true), true

	case "Database.kinda.rocks":
		return database.onlyIf(values.At(spec, "deletionProtected") != true), true

	case "Database.postgresql.sql.crossplane.io",
		"Database.mysql.sql.crossplane.io",
		"Database.mssql.sql.crossplane.io":
		return database.onlyIf(!isOrphanedByCrossplane(spec)), true

	case "KafkaTopic.kafka.strimzi.io":
		return topic.onlyIf(resource.GetAnnotations()["strimzi.io/managed"] != "false"), true

	case "Topic.cluster.redpanda.com":
		return topic, true

	case "Queue.rabbitmq.com", "Vhost.rabbitmq.com", "SuperStream.rabbitmq.com":
		messages := dataLoss{description: "its messages", unless: "it has none"}
		isRetained := values.At(spec, "deletionPolicy") == "retain" || values.At(spec, "deleteIfEmpty") == true
		return messages.onlyIf(!isRetained), true

	case "Stream.jetstream.nats.io", "KeyValue.jetstream.nats.io", "ObjectStore.jetstream.nats.io":
		content := dataLoss{description: "what it stores", unless: "the controller is read-only"}
		return content.onlyIf(values.At(spec, "preventDelete") != true), true
	}

	return dataLoss{}, false
}

// infrastructureLoss covers the kinds of storage systems, backups and provisioning tools.
func infrastructureLoss(resource *unstructured.Unstructured) (loss dataLoss, known bool) {
	spec := resource.Object["spec"]
	cephPools := dataLoss{
		description: "the data in its pools",
		unless:      "Rook holds the deletion back because they are in use",
	}

	switch groupKindOf(resource) {
	case "CompositeResourceDefinition.apiextensions.crossplane.io":
		return dataLoss{description: "every resource of its kind and what they provisioned"}, true

	case "ObjectBucketClaim.objectbucket.io":
		return dataLoss{description: "its bucket", unless: "its storage class retains buckets"}, true

	case "CephCluster.ceph.rook.io", "CephBlockPool.ceph.rook.io", "CephFilesystemSubVolumeGroup.ceph.rook.io":
		return cephPools, true

	case "CephFilesystem.ceph.rook.io", "CephObjectStore.ceph.rook.io":
		isRetained := hasSetting(spec, "preserveFilesystemOnDelete", true) ||
			hasSetting(spec, "preservePoolsOnDelete", true)
		return cephPools.onlyIf(!isRetained), true

	case "Volume.longhorn.io":
		return dataLoss{description: "the data on its replicas"}, true

	case "VolumeSnapshot.snapshot.storage.k8s.io":
		return dataLoss{description: "its snapshot", unless: "its class retains snapshots"}, true

	case "PerconaXtraDBClusterBackup.pxc.percona.com",
		"PerconaServerMongoDBBackup.psmdb.percona.com",
		"PerconaServerMySQLBackup.ps.percona.com":
		backup := dataLoss{description: "its backup"}
		return backup.onlyIf(hasFinalizerSuffix(resource, "-backup")), true

	case "Terraform.infra.contrib.fluxcd.io":
		return provisionedResourceLoss().onlyIf(values.At(spec, "destroyResourcesOnDeletion") == true), true

	case "Stack.pulumi.com":
		return provisionedResourceLoss().onlyIf(values.At(spec, "destroyOnFinalize") == true), true

	case "Cluster.cluster.x-k8s.io":
		return dataLoss{description: "its machines and everything on them", unless: "it is paused"}, true
	}

	return dataLoss{}, false
}

// DroppedData is data that an operator deletes because a setting such as "ensure: absent" asks for it.
// The resource itself stays.
type DroppedData struct {
	// What names the data in a message, such as "its database".
	What string
	// Unless is a condition under which no data is lost. It is empty if the loss is certain.
	Unless string
	// Path leads to the setting that asks for the deletion.
	Path values.Path
}

// FindDroppedData reports whether a change turns on a setting that makes an operator delete data.
// For a new resource, before is nil.
func FindDroppedData(before, after *unstructured.Unstructured) (DroppedData, bool) {
	var dropped DroppedData
	var deletingValue any
	switch groupKindOf(after) {
	case "Database.postgresql.cnpg.io":
		dropped = DroppedData{What: "its database", Path: values.Path{"spec", "ensure"}}
		deletingValue = "absent"
	case "Terraform.infra.contrib.fluxcd.io":
		dropped = DroppedData{
			What:   provisionedResourceLoss().description,
			Unless: "the plan is not approved",
			Path:   values.Path{"spec", "destroy"},
		}
		deletingValue = true
	default:
		return DroppedData{}, false
	}

	if before == nil {
		dropped.Unless = "that does not exist"
	}

	wasSet := before != nil && values.At(before.Object, dropped.Path...) == deletingValue
	isSet := values.At(after.Object, dropped.Path...) == deletingValue
	return dropped, isSet && !wasSet
}

func hasFinalizerSuffix(resource *unstructured.Unstructured, suffix string) bool {
	return slices.ContainsFunc(resource.GetFinalizers(), func(finalizer string) bool {
		return strings.HasSuffix(finalizer, suffix)
	})
}

// hasSetting reports whether a key has one of the wanted values, at any depth of a spec.
func hasSetting(spec any, key string, wanted ...any) bool {
	return values.Any(spec, nil, func(path values.Path, value any) bool {
		hasKey := len(path) > 0 && path[len(path)-1] == key
		return hasKey && values.IsScalar(value) && slices.Contains(wanted, value)
	})
}
