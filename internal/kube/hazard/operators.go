package hazard

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// managedData is what an operator deletes together with one of its resources. It is zero if the
// operator keeps the data.
type managedData struct {
	what string
	// unless is a fact outside the resource that can keep the data.
	unless string
}

func (d managedData) when(deletes bool) managedData {
	if !deletes {
		return managedData{}
	}
	return d
}

// DataSurvivalCondition returns the condition under which the data of a deleted object survives. It is empty if Data is certain.
func DataSurvivalCondition(u *unstructured.Unstructured) string { return managedBy(u).unless }

// managedBy follows the source or the documentation of each operator, and judges any other custom resource by its spec.
func managedBy(u *unstructured.Unstructured) managedData {
	kind := u.GroupVersionKind().GroupKind()
	if !strings.Contains(kind.Group, ".") {
		return managedData{}
	}
	for _, lookUp := range []func(string, *unstructured.Unstructured) (managedData, bool){ownVolumes, serverContent, infrastructure, cloudResource} {
		if data, known := lookUp(kind.String(), u); known {
			return data
		}
	}
	return unknownKind(u)
}

// ownVolumes knows the kinds whose operators create claims.
func ownVolumes(kind string, u *unstructured.Unstructured) (managedData, bool) {
	spec := u.Object["spec"]
	volumes := managedData{what: "the volumes of its database"}
	switch kind {
	case "Cluster.postgresql.cnpg.io",
		"PostgresCluster.postgres-operator.crunchydata.com",
		"MySQLCluster.moco.cybozu.com",
		"CassandraDatacenter.cassandra.datastax.com",
		"K8ssandraCluster.k8ssandra.io":
		return volumes, true
	case "postgresql.acid.zalan.do":
		return managedData{volumes.what, "the operator is configured to keep claims"}, true
	case "PerconaXtraDBCluster.pxc.percona.com",
		"PerconaServerMongoDB.psmdb.percona.com",
		"PerconaPGCluster.pgv2.percona.com",
		"PerconaServerMySQL.ps.percona.com":
		return volumes.when(hasFinalizer(u, "-pvc")), true
	case "ClickHouseInstallation.clickhouse.altinity.com":
		return volumes.when(
			values.At(spec, "templates", "volumeClaimTemplates") != nil && !sets(spec, "reclaimPolicy", "Retain"),
		), true
	case "Elasticsearch.elasticsearch.k8s.elastic.co":
		return managedData{
			what: "the volumes of its indices",
		}.when(
			values.At(spec, "volumeClaimDeletePolicy") != "DeleteOnScaledownOnly",
		), true
	case "Redis.redis.redis.opstreelabs.in",
		"RedisCluster.redis.redis.opstreelabs.in",
		"RedisReplication.redis.redis.opstreelabs.in":
		return volumes.when(
			values.At(spec, "storage", "volumeClaimTemplate") != nil && !sets(spec, "keepAfterDelete", true),
		), true
	case "RedisFailover.databases.spotahome.com":
		return volumes.when(
			values.At(spec, "redis", "storage", "persistentVolumeClaim") != nil &&
				!sets(spec, "keepAfterDeletion", true),
		), true
	case "Cluster.apps.kubeblocks.io":
		return volumes.when(sets(spec, "terminationPolicy", "Delete", "WipeOut")), true
	case "SolrCloud.solr.apache.org", "ZookeeperCluster.zookeeper.pravega.io":
		return volumes.when(sets(spec, "reclaimPolicy", "Delete")), true
	case "VMSingle.operator.victoriametrics.com", "VLogs.operator.victoriametrics.com":
		return volumes.when(values.At(spec, "storage") != nil && sets(spec, "removePvcAfterDelete", true)), true
	case "RabbitmqCluster.rabbitmq.com":
		return managedData{
			what: "the volumes of its queues",
		}.when(
			!sets(values.At(spec, "persistence"), "storage", "0", "0Gi", int64(0)),
		), true
	case "Kafka.kafka.strimzi.io", "KafkaNodePool.kafka.strimzi.io":
		if sets(spec, "deleteClaim", true) {
			return managedData{what: "the messages on its brokers"}, true
		}
		return managedData{
			"the messages on its brokers",
			"the brokers have claims that are kept",
		}.when(
			!sets(spec, "type", "persistent-claim"),
		), true
	case "VirtualMachine.kubevirt.io":
		return managedData{
			what: "the disks of its dataVolumeTemplates",
		}.when(
			len(values.MapsAt(spec, "dataVolumeTemplates")) > 0,
		), true
	case "DataVolume.cdi.kubevirt.io":
		return managedData{what: "the data on its volume"}, true
	}

	if runsStatefulSet(kind) {
		return volumes.when(sets(spec, "whenDeleted", "Delete")), true
	}
	if u.GroupVersionKind().Group == "kubedb.com" {
		keeps := sets(spec, "deletionPolicy", "Halt", "DoNotTerminate") ||
			sets(spec, "terminationPolicy", "Halt", "DoNotTerminate")
		return volumes.when(asksForStorage(spec, false) && !keeps), true
	}

	return managedData{}, false
}

// runsStatefulSet is true for the kinds whose claims are those of a StatefulSet that is named after the resource.
func runsStatefulSet(kind string) bool {
	return slices.Contains([]string{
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
	}, kind)
}

// HasOperatorVolumes reports whether an operator makes claims for a resource, and finds them again only by its name.
func HasOperatorVolumes(u *unstructured.Unstructured) bool {
	return runsStatefulSet(u.GroupVersionKind().GroupKind().String()) && asksForStorage(u.Object["spec"], false)
}

// serverContent knows the kinds that stand for something inside a server, such as a database or a topic.
func serverContent(kind string, u *unstructured.Unstructured) (managedData, bool) {
	spec := u.Object["spec"]
	database := managedData{what: "its database"}
	switch kind {
	case "Database.k8s.mariadb.com", "Database.mariadb.mmontes.io":
		return database.when(values.At(spec, "cleanupPolicy") != "Skip"), true
	case "Database.postgresql.cnpg.io":
		return database.when(
			values.At(spec, "databaseReclaimPolicy") == "delete" && values.At(spec, "ensure") != "absent",
		), true
	case "Postgres.db.movetokube.com":
		return database.when(values.At(spec, "dropOnDelete") == true), true
	case "Database.kinda.rocks":
		return database.when(values.At(spec, "deletionProtected") != true), true
	case "Database.postgresql.sql.crossplane.io",
		"Database.mysql.sql.crossplane.io",
		"Database.mssql.sql.crossplane.io":
		return database.when(!orphanedByCrossplane(spec)), true
	case "KafkaTopic.kafka.strimzi.io":
		return managedData{
			"the messages of its topic",
			"the brokers forbid deleting topics",
		}.when(
			u.GetAnnotations()["strimzi.io/managed"] != "false",
		), true
	case "Topic.cluster.redpanda.com":
		return managedData{"the messages of its topic", "the brokers forbid deleting topics"}, true
	case "Queue.rabbitmq.com", "Vhost.rabbitmq.com", "SuperStream.rabbitmq.com":
		keeps := values.At(spec, "deletionPolicy") == "retain" || values.At(spec, "deleteIfEmpty") == true
		return managedData{"its messages", "it has none"}.when(!keeps), true
	case "Stream.jetstream.nats.io", "KeyValue.jetstream.nats.io", "ObjectStore.jetstream.nats.io":
		return managedData{
			"what it stores",
			"the controller is read-only",
		}.when(
			values.At(spec, "preventDelete") != true,
		), true
	}

	return managedData{}, false
}

// infrastructure knows the kinds of storage systems and of provisioning tools.
func infrastructure(kind string, u *unstructured.Unstructured) (managedData, bool) {
	spec := u.Object["spec"]
	pools := managedData{"the data in its pools", "Rook holds the deletion back because they are in use"}
	switch kind {
	case "CompositeResourceDefinition.apiextensions.crossplane.io":
		return managedData{what: "every resource of its kind and what they provisioned"}, true
	case "ObjectBucketClaim.objectbucket.io":
		return managedData{"its bucket", "its storage class retains buckets"}, true
	case "CephCluster.ceph.rook.io", "CephBlockPool.ceph.rook.io", "CephFilesystemSubVolumeGroup.ceph.rook.io":
		return pools, true
	case "CephFilesystem.ceph.rook.io", "CephObjectStore.ceph.rook.io":
		return pools.when(
			!sets(spec, "preserveFilesystemOnDelete", true) && !sets(spec, "preservePoolsOnDelete", true),
		), true
	case "Volume.longhorn.io":
		return managedData{what: "the data on its replicas"}, true
	case "VolumeSnapshot.snapshot.storage.k8s.io":
		return managedData{"its snapshot", "its class retains snapshots"}, true
	case "PerconaXtraDBClusterBackup.pxc.percona.com",
		"PerconaServerMongoDBBackup.psmdb.percona.com",
		"PerconaServerMySQLBackup.ps.percona.com":
		return managedData{what: "its backup"}.when(hasFinalizer(u, "-backup")), true
	case "Terraform.infra.contrib.fluxcd.io":
		return provisioned().when(values.At(spec, "destroyResourcesOnDeletion") == true), true
	case "Stack.pulumi.com":
		return provisioned().when(values.At(spec, "destroyOnFinalize") == true), true
	case "Cluster.cluster.x-k8s.io":
		return managedData{"its machines and everything on them", "it is paused"}, true
	}

	return managedData{}, false
}

// DroppedData is data that an operator deletes because a resource tells it to, while the resource stays.
type DroppedData struct {
	// What is deleted, Unless is as for the function of that name, and Path leads to the field that asks for it.
	What, Unless string
	Path         values.Path
}

// FindDroppedData returns what the new state of a resource asks its operator to delete. Before is nil for a new resource.
func FindDroppedData(before, after *unstructured.Unstructured) (DroppedData, bool) {
	var d DroppedData
	var trigger any
	switch after.GroupVersionKind().GroupKind().String() {
	case "Database.postgresql.cnpg.io":
		d = DroppedData{What: "its database", Path: values.Path{"spec", "ensure"}}
		trigger = "absent"
	case "Terraform.infra.contrib.fluxcd.io":
		d = DroppedData{What: provisioned().what, Unless: "the plan is not approved", Path: values.Path{"spec", "destroy"}}
		trigger = true
	default:
		return d, false
	}

	if before == nil {
		d.Unless = "that does not exist"
	} else if values.At(before.Object, d.Path...) == trigger {
		return d, false
	}

	return d, values.At(after.Object, d.Path...) == trigger
}

// RetainedByClass reports whether all volumes of an object have one of some StorageClasses that retains them.
func RetainedByClass(u *unstructured.Unstructured, classes []*unstructured.Unstructured) bool {
	retaining := slices.DeleteFunc(slices.Clone(classes), func(class *unstructured.Unstructured) bool {
		return class.Object["reclaimPolicy"] != "Retain"
	})
	isRetaining := func(name string) bool {
		return slices.ContainsFunc(retaining, func(class *unstructured.Unstructured) bool {
			return class.GetName() == name
		})
	}
	if name := values.StringAt(
		u.Object,
		"metadata",
		"annotations",
		"volume.beta.kubernetes.io/storage-class",
	); name != "" {
		return isRetaining(name) // It wins over the field.
	}

	named := false
	for at, name := range values.All[string](u.Object["spec"], nil) {
		if len(at) == 0 || !isStorageClassKey(at[len(at)-1]) {
			continue
		}
		named = true
		if !isRetaining(name) {
			return false
		}
	}

	getsDefault := !is(u, "CustomResourceDefinition.apiextensions.k8s.io") && asksForStorage(u.Object["spec"], false)
	otherDefault := slices.ContainsFunc(classes, func(class *unstructured.Unstructured) bool {
		return isDefaultClass(class) && !isRetaining(class.GetName())
	})
	return named || (getsDefault && !otherDefault && slices.ContainsFunc(retaining, isDefaultClass))
}

func isDefaultClass(class *unstructured.Unstructured) bool {
	return values.At(class.Object, "metadata", "annotations", "storageclass.kubernetes.io/is-default-class") == "true"
}

func isStorageClassKey(key string) bool { return key == "storageClass" || key == "storageClassName" }

func hasFinalizer(u *unstructured.Unstructured, suffix string) bool {
	return slices.ContainsFunc(u.GetFinalizers(), func(name string) bool { return strings.HasSuffix(name, suffix) })
}

// sets reports whether a key has one of some values anywhere in a tree.
func sets(tree any, key string, oneOf ...any) bool {
	return values.Any(tree, nil, func(at values.Path, leaf any) bool {
		return len(at) > 0 && at[len(at)-1] == key && values.IsScalar(leaf) && slices.Contains(oneOf, leaf)
	})
}
