package hazard_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// dataOutcome is what happens to the data of a custom resource when the resource is deleted.
type dataOutcome string

const (
	lost   dataOutcome = "lost"
	atRisk dataOutcome = "at risk" // The data survives only under a condition that the manifest does not show.
	kept   dataOutcome = "kept"
)

func TestDeletingACustomResourceEndangersItsDataUnlessASettingKeepsIt(t *testing.T) {
	const (
		defaults = " " // A resource without any fields.
		claim    = "{spec: {resources: {requests: {storage: 1Gi}}}}"
	)

	tests := []struct {
		kind         string // Ledger.example.com stands for an unknown kind, which is judged by its fields.
		unsafeWith   string // Fields with which the outcome is wantIfUnsafe. Empty if there are none.
		keptWith     string // Fields with which the data is kept. Empty if there are none.
		wantIfUnsafe dataOutcome
	}{
		{
			kind:         "Cluster.postgresql.cnpg.io",
			unsafeWith:   defaults,
			wantIfUnsafe: lost,
		},
		{
			kind:         "MySQLCluster.moco.cybozu.com",
			unsafeWith:   defaults,
			wantIfUnsafe: lost,
		},
		{
			kind:         "postgresql.acid.zalan.do",
			unsafeWith:   defaults,
			wantIfUnsafe: atRisk,
		},
		{
			kind:         "PerconaServerMySQL.ps.percona.com",
			unsafeWith:   "metadata: {finalizers: [percona.com/delete-mysql-pvc]}",
			keptWith:     "metadata: {finalizers: [percona.com/delete-ssl]}",
			wantIfUnsafe: lost,
		},
		{
			kind:         "PerconaServerMySQLBackup.ps.percona.com",
			unsafeWith:   "metadata: {finalizers: [percona.com/delete-backup]}",
			keptWith:     defaults,
			wantIfUnsafe: lost,
		},
		{
			kind:         "ClickHouseInstallation.clickhouse.altinity.com",
			unsafeWith:   "spec: {templates: {volumeClaimTemplates: [{}]}}",
			keptWith:     "spec: {templates: {volumeClaimTemplates: [{reclaimPolicy: Retain}]}}",
			wantIfUnsafe: lost,
		},
		{
			kind:         "Elasticsearch.elasticsearch.k8s.elastic.co",
			unsafeWith:   defaults,
			keptWith:     "spec: {volumeClaimDeletePolicy: DeleteOnScaledownOnly}",
			wantIfUnsafe: lost,
		},
		{
			kind:         "Redis.redis.redis.opstreelabs.in",
			unsafeWith:   "spec: {storage: {volumeClaimTemplate: {}}}",
			keptWith:     "spec: {storage: {volumeClaimTemplate: {}, keepAfterDelete: true}}",
			wantIfUnsafe: lost,
		},
		{
			kind:         "RedisCluster.redis.redis.opstreelabs.in",
			unsafeWith:   "spec: {storage: {volumeClaimTemplate: {}}}",
			keptWith:     defaults,
			wantIfUnsafe: lost,
		},
		{
			kind:         "RedisFailover.databases.spotahome.com",
			unsafeWith:   "spec: {redis: {storage: {persistentVolumeClaim: {}}}}",
			keptWith:     "spec: {redis: {storage: {persistentVolumeClaim: {}, keepAfterDeletion: true}}}",
			wantIfUnsafe: lost,
		},
		{
			kind:         "Cluster.apps.kubeblocks.io",
			unsafeWith:   "spec: {terminationPolicy: WipeOut}",
			keptWith:     "spec: {terminationPolicy: DoNotTerminate}",
			wantIfUnsafe: lost,
		},
		{
			kind:         "Postgres.kubedb.com",
			unsafeWith:   "spec: {storage: " + claim + "}",
			keptWith:     "spec: {deletionPolicy: Halt, storage: " + claim + "}",
			wantIfUnsafe: lost,
		},
		{
			kind:         "SolrCloud.solr.apache.org",
			unsafeWith:   "spec: {dataStorage: {persistent: {reclaimPolicy: Delete}}}",
			keptWith:     "spec: {dataStorage: {persistent: " + claim + "}}",
			wantIfUnsafe: lost,
		},
		{
			kind:         "VMSingle.operator.victoriametrics.com",
			unsafeWith:   "spec: {storage: {}, removePvcAfterDelete: true}",
			keptWith:     "spec: {storage: " + claim + "}",
			wantIfUnsafe: lost,
		},
		{
			kind:         "RabbitmqCluster.rabbitmq.com",
			unsafeWith:   defaults,
			keptWith:     "spec: {persistence: {storage: '0'}}",
			wantIfUnsafe: lost,
		},
		{
			kind:         "KafkaNodePool.kafka.strimzi.io",
			unsafeWith:   "spec: {storage: {type: persistent-claim, deleteClaim: true}}",
			keptWith:     "spec: {storage: {type: persistent-claim}}",
			wantIfUnsafe: lost,
		},
		{
			kind:         "Kafka.kafka.strimzi.io",
			unsafeWith:   defaults,
			wantIfUnsafe: atRisk,
		},
		{
			kind:         "VirtualMachine.kubevirt.io",
			unsafeWith:   "spec: {dataVolumeTemplates: [{}]}",
			keptWith:     defaults,
			wantIfUnsafe: lost,
		},
		{
			kind:         "Prometheus.monitoring.coreos.com",
			unsafeWith:   "spec: {persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}}",
			keptWith:     "spec: {storage: " + claim + "}",
			wantIfUnsafe: lost,
		},
		{
			kind:         "Database.k8s.mariadb.com",
			unsafeWith:   defaults,
			keptWith:     "spec: {cleanupPolicy: Skip}",
			wantIfUnsafe: lost,
		},
		{
			kind:         "Database.postgresql.cnpg.io",
			unsafeWith:   "spec: {databaseReclaimPolicy: delete}",
			keptWith:     "spec: {databaseReclaimPolicy: delete, ensure: absent}",
			wantIfUnsafe: lost,
		},
		{
			kind:         "Postgres.db.movetokube.com",
			unsafeWith:   "spec: {dropOnDelete: true}",
			keptWith:     defaults,
			wantIfUnsafe: lost,
		},
		{
			kind:         "Database.kinda.rocks",
			unsafeWith:   defaults,
			keptWith:     "spec: {deletionProtected: true}",
			wantIfUnsafe: lost,
		},
		{
			kind:         "Database.postgresql.sql.crossplane.io",
			unsafeWith:   defaults,
			keptWith:     "spec: {deletionPolicy: Orphan}",
			wantIfUnsafe: lost,
		},
		{
			kind:         "KafkaTopic.kafka.strimzi.io",
			unsafeWith:   defaults,
			keptWith:     "metadata: {annotations: {strimzi.io/managed: 'false'}}",
			wantIfUnsafe: atRisk,
		},
		{
			kind:         "Queue.rabbitmq.com",
			unsafeWith:   defaults,
			keptWith:     "spec: {deletionPolicy: retain}",
			wantIfUnsafe: atRisk,
		},
		{
			kind:         "Stream.jetstream.nats.io",
			unsafeWith:   defaults,
			keptWith:     "spec: {preventDelete: true}",
			wantIfUnsafe: atRisk,
		},
		{
			kind:         "CephFilesystem.ceph.rook.io",
			unsafeWith:   defaults,
			keptWith:     "spec: {preserveFilesystemOnDelete: true}",
			wantIfUnsafe: atRisk,
		},
		{
			kind:         "Volume.longhorn.io",
			unsafeWith:   defaults,
			wantIfUnsafe: lost,
		},
		{
			kind:         "VolumeSnapshot.snapshot.storage.k8s.io",
			unsafeWith:   defaults,
			wantIfUnsafe: atRisk,
		},
		{
			kind:         "Terraform.infra.contrib.fluxcd.io",
			unsafeWith:   "spec: {destroyResourcesOnDeletion: true}",
			keptWith:     defaults,
			wantIfUnsafe: atRisk,
		},
		{
			kind:         "Stack.pulumi.com",
			unsafeWith:   "spec: {destroyOnFinalize: true}",
			keptWith:     defaults,
			wantIfUnsafe: atRisk,
		},
		{
			kind:         "Bucket.s3.aws.upbound.io",
			unsafeWith:   "spec: {forProvider: {}}",
			keptWith:     "spec: {forProvider: {}, managementPolicies: [Observe]}",
			wantIfUnsafe: atRisk,
		},
		{
			kind:         "Table.dynamodb.services.k8s.aws",
			unsafeWith:   defaults,
			keptWith:     "metadata: {annotations: {services.k8s.aws/deletion-policy: retain}}",
			wantIfUnsafe: atRisk,
		},
		{
			kind:         "SQLInstance.sql.cnrm.cloud.google.com",
			unsafeWith:   defaults,
			keptWith:     "metadata: {annotations: {cnrm.cloud.google.com/deletion-policy: abandon}}",
			wantIfUnsafe: atRisk,
		},
		{
			kind:         "StorageAccount.storage.azure.com",
			unsafeWith:   defaults,
			keptWith:     "metadata: {annotations: {serviceoperator.azure.com/reconcile-policy: detach-on-delete}}",
			wantIfUnsafe: atRisk,
		},
		{
			kind:         "PostgreSQL.aiven.io",
			unsafeWith:   "spec: {plan: hobbyist}",
			keptWith:     "spec: {plan: hobbyist, terminationProtection: true}",
			wantIfUnsafe: atRisk,
		},
		{
			kind:         "AtlasDeployment.atlas.mongodb.com",
			unsafeWith:   defaults,
			keptWith:     "metadata: {annotations: {mongodb.com/atlas-resource-policy: keep}}",
			wantIfUnsafe: atRisk,
		},
		{
			kind:     "RouteTable.ec2.services.k8s.aws",
			keptWith: defaults,
		},
		{
			kind:     "Role.iam.aws.upbound.io",
			keptWith: "spec: {forProvider: {}, deletionPolicy: Delete}",
		},
		{
			kind:         "Ledger.example.com",
			unsafeWith:   "spec: {nodes: [{volumeClaimTemplate: " + claim + "}]}",
			keptWith:     "spec: {volumes: [{ephemeral: {volumeClaimTemplate: " + claim + "}}]}",
			wantIfUnsafe: atRisk,
		},
		{
			kind:         "Ledger.example.com",
			unsafeWith:   "spec: {persistence: {size: 5Gi}}",
			keptWith:     "spec: {persistence: {enabled: false, size: 5Gi}}",
			wantIfUnsafe: atRisk,
		},
		{
			kind:         "Ledger.example.com",
			unsafeWith:   "spec: {storageClassName: fast}",
			keptWith:     "spec: {resources: {requests: {memory: 1Gi, ephemeral-storage: 1Gi}}}",
			wantIfUnsafe: atRisk,
		},
		{
			kind:         "Ledger.example.com",
			unsafeWith:   "spec: {parameters: {storageGB: 20}}",
			keptWith:     "spec: {size: 3, volumes: [{persistentVolumeClaim: {claimName: a}}]}",
			wantIfUnsafe: atRisk,
		},
		{
			kind:         "Ledger.example.com",
			unsafeWith:   "spec: {deletionPolicy: Delete}",
			keptWith:     "spec: {deletionPolicy: Retain, storage: 1Gi}",
			wantIfUnsafe: atRisk,
		},
		{
			kind:         "Ledger.example.com",
			unsafeWith:   "spec: {dropOnDelete: true}",
			keptWith:     "spec: {storage: 1Gi, deletionProtection: true}",
			wantIfUnsafe: atRisk,
		},
		{
			kind:         "Ledger.example.com",
			unsafeWith:   "spec: {storage: 1Gi, backup: {deletionPolicy: Retain}}",
			wantIfUnsafe: atRisk,
		},
		{
			kind:         "BucketClaim.example.com",
			unsafeWith:   defaults,
			keptWith:     "spec: {deletionPolicy: Retain}",
			wantIfUnsafe: atRisk,
		},
		{
			kind:     "Grant.k8s.mariadb.com",
			keptWith: "spec: {cleanupPolicy: Delete}",
		},
		{
			kind:     "ExternalSecret.external-secrets.io",
			keptWith: "spec: {target: {deletionPolicy: Delete}}",
		},
		{
			kind:     "ReplicationSource.volsync.backube",
			keptWith: "spec: {restic: {storageClassName: a}}",
		},
		{
			kind:     "HelmRelease.helm.toolkit.fluxcd.io",
			keptWith: "spec: {values: {persistence: {size: 1Gi}}}",
		},
		{
			kind:     "Kustomization.kustomize.toolkit.fluxcd.io",
			keptWith: "spec: {deletionPolicy: Delete}",
		},
	}
	for _, tt := range tests {
		t.Run(tt.kind, func(t *testing.T) {
			if tt.unsafeWith != "" {
				if got := outcomeOfDeletion(t, tt.kind, tt.unsafeWith); got != tt.wantIfUnsafe {
					t.Errorf("with {%s} the data is %s, want %s", tt.unsafeWith, got, tt.wantIfUnsafe)
				}
			}
			if tt.keptWith != "" {
				if got := outcomeOfDeletion(t, tt.kind, tt.keptWith); got != kept {
					t.Errorf("with {%s} the data is %s, want %s", tt.keptWith, got, kept)
				}
			}
		})
	}
}

// outcomeOfDeletion judges a resource of a "Kind.group" with the given top-level fields.
func outcomeOfDeletion(t *testing.T, groupKind, fields string) dataOutcome {
	t.Helper()

	kind, group, _ := strings.Cut(groupKind, ".")
	content, err := values.Decode([]byte("{apiVersion: " + group + "/v1, kind: " + kind + ", " + fields + "}"))
	if err != nil {
		t.Fatal(err)
	}
	resource := &unstructured.Unstructured{Object: content}

	switch condition, _ := hazard.DataSurvivalCondition(resource); {
	case condition != "":
		return atRisk
	case hazard.DescribeData(resource) != "":
		return lost
	default:
		return kept
	}
}
