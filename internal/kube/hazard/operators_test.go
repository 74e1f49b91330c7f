package hazard_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/kube/hazard"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// resource returns an object of a Kind.group with further fields.
func resource(t *testing.T, groupKind, fields string) *unstructured.Unstructured {
	t.Helper()
	kind, group, _ := strings.Cut(groupKind, ".")
	content, err := values.Decode([]byte("{apiVersion: " + group + "/v1, kind: " + kind + ", " + fields + "}"))
	if err != nil {
		t.Fatal(err)
	}
	return &unstructured.Unstructured{Object: content}
}

func TestDataOfCustomResources(t *testing.T) {
	const lost, atRisk, never = "lost", "at risk", "-"
	const claim = "{spec: {resources: {requests: {storage: 1Gi}}}}"
	annotated := func(entry string) string { return "metadata: {annotations: {" + entry + "}}" }
	// Each row has the fields with which the data goes, and those with which it stays.
	for _, row := range []struct{ kind, want, deleting, keeping string }{
		{"Cluster.postgresql.cnpg.io", lost, "", never},
		{"MySQLCluster.moco.cybozu.com", lost, "", never},
		{"postgresql.acid.zalan.do", atRisk, "", never},
		{"PerconaServerMySQL.ps.percona.com", lost, "metadata: {finalizers: [percona.com/delete-mysql-pvc]}", "metadata: {finalizers: [percona.com/delete-ssl]}"},
		{"PerconaServerMySQLBackup.ps.percona.com", lost, "metadata: {finalizers: [percona.com/delete-backup]}", ""},
		{"ClickHouseInstallation.clickhouse.altinity.com", lost, "spec: {templates: {volumeClaimTemplates: [{}]}}", "spec: {templates: {volumeClaimTemplates: [{reclaimPolicy: Retain}]}}"},
		{"Elasticsearch.elasticsearch.k8s.elastic.co", lost, "", "spec: {volumeClaimDeletePolicy: DeleteOnScaledownOnly}"},
		{"Redis.redis.redis.opstreelabs.in", lost, "spec: {storage: {volumeClaimTemplate: {}}}", "spec: {storage: {volumeClaimTemplate: {}, keepAfterDelete: true}}"},
		{"RedisCluster.redis.redis.opstreelabs.in", lost, "spec: {storage: {volumeClaimTemplate: {}}}", ""},
		{"RedisFailover.databases.spotahome.com", lost, "spec: {redis: {storage: {persistentVolumeClaim: {}}}}", "spec: {redis: {storage: {persistentVolumeClaim: {}, keepAfterDeletion: true}}}"},
		{"Cluster.apps.kubeblocks.io", lost, "spec: {terminationPolicy: WipeOut}", "spec: {terminationPolicy: DoNotTerminate}"},
		{"Postgres.kubedb.com", lost, "spec: {storage: " + claim + "}", "spec: {deletionPolicy: Halt, storage: " + claim + "}"},
		{"SolrCloud.solr.apache.org", lost, "spec: {dataStorage: {persistent: {reclaimPolicy: Delete}}}", "spec: {dataStorage: {persistent: " + claim + "}}"},
		{"VMSingle.operator.victoriametrics.com", lost, "spec: {storage: {}, removePvcAfterDelete: true}", "spec: {storage: " + claim + "}"},
		{"RabbitmqCluster.rabbitmq.com", lost, "", "spec: {persistence: {storage: '0'}}"},
		{"KafkaNodePool.kafka.strimzi.io", lost, "spec: {storage: {type: persistent-claim, deleteClaim: true}}", "spec: {storage: {type: persistent-claim}}"},
		{"Kafka.kafka.strimzi.io", atRisk, "", never},
		{"VirtualMachine.kubevirt.io", lost, "spec: {dataVolumeTemplates: [{}]}", ""},
		{"Prometheus.monitoring.coreos.com", lost, "spec: {persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}}", "spec: {storage: " + claim + "}"},

		{"Database.k8s.mariadb.com", lost, "", "spec: {cleanupPolicy: Skip}"},
		{"Database.postgresql.cnpg.io", lost, "spec: {databaseReclaimPolicy: delete}", "spec: {databaseReclaimPolicy: delete, ensure: absent}"},
		{"Postgres.db.movetokube.com", lost, "spec: {dropOnDelete: true}", ""},
		{"Database.kinda.rocks", lost, "", "spec: {deletionProtected: true}"},
		{"Database.postgresql.sql.crossplane.io", lost, "", "spec: {deletionPolicy: Orphan}"},
		{"KafkaTopic.kafka.strimzi.io", atRisk, "", annotated("strimzi.io/managed: 'false'")},
		{"Queue.rabbitmq.com", atRisk, "", "spec: {deletionPolicy: retain}"},
		{"Stream.jetstream.nats.io", atRisk, "", "spec: {preventDelete: true}"},

		{"CephFilesystem.ceph.rook.io", atRisk, "", "spec: {preserveFilesystemOnDelete: true}"},
		{"Volume.longhorn.io", lost, "", never},
		{"VolumeSnapshot.snapshot.storage.k8s.io", atRisk, "", never},
		{"Terraform.infra.contrib.fluxcd.io", atRisk, "spec: {destroyResourcesOnDeletion: true}", ""},
		{"Stack.pulumi.com", atRisk, "spec: {destroyOnFinalize: true}", ""},

		{"Bucket.s3.aws.upbound.io", atRisk, "spec: {forProvider: {}}", "spec: {forProvider: {}, managementPolicies: [Observe]}"},
		{"Table.dynamodb.services.k8s.aws", atRisk, "", annotated("services.k8s.aws/deletion-policy: retain")},
		{"SQLInstance.sql.cnrm.cloud.google.com", atRisk, "", annotated("cnrm.cloud.google.com/deletion-policy: abandon")},
		{"StorageAccount.storage.azure.com", atRisk, "", annotated("serviceoperator.azure.com/reconcile-policy: detach-on-delete")},
		{"PostgreSQL.aiven.io", atRisk, "spec: {plan: hobbyist}", "spec: {plan: hobbyist, terminationProtection: true}"},
		{"AtlasDeployment.atlas.mongodb.com", atRisk, "", annotated("mongodb.com/atlas-resource-policy: keep")},
		{"RouteTable.ec2.services.k8s.aws", "", never, ""},
		{"Role.iam.aws.upbound.io", "", never, "spec: {forProvider: {}, deletionPolicy: Delete}"},

		{"Ledger.example.com", atRisk, "spec: {nodes: [{volumeClaimTemplate: " + claim + "}]}", "spec: {volumes: [{ephemeral: {volumeClaimTemplate: " + claim + "}}]}"},
		{"Ledger.example.com", atRisk, "spec: {persistence: {size: 5Gi}}", "spec: {persistence: {enabled: false, size: 5Gi}}"},
		{"Ledger.example.com", atRisk, "spec: {storageClassName: fast}", "spec: {resources: {requests: {memory: 1Gi, ephemeral-storage: 1Gi}}}"},
		{"Ledger.example.com", atRisk, "spec: {parameters: {storageGB: 20}}", "spec: {size: 3, volumes: [{persistentVolumeClaim: {claimName: a}}]}"},
		{"Ledger.example.com", atRisk, "spec: {deletionPolicy: Delete}", "spec: {deletionPolicy: Retain, storage: 1Gi}"},
		{"Ledger.example.com", atRisk, "spec: {dropOnDelete: true}", "spec: {storage: 1Gi, deletionProtection: true}"},
		{"Ledger.example.com", atRisk, "spec: {storage: 1Gi, backup: {deletionPolicy: Retain}}", never},
		{"BucketClaim.example.com", atRisk, "", "spec: {deletionPolicy: Retain}"},
		{"Grant.k8s.mariadb.com", "", never, "spec: {cleanupPolicy: Delete}"},
		{"ExternalSecret.external-secrets.io", "", never, "spec: {target: {deletionPolicy: Delete}}"},
		{"ReplicationSource.volsync.backube", "", never, "spec: {restic: {storageClassName: a}}"},
		{"HelmRelease.helm.toolkit.fluxcd.io", "", never, "spec: {values: {persistence: {size: 1Gi}}}"},
		{"Kustomization.kustomize.toolkit.fluxcd.io", "", never, "spec: {deletionPolicy: Delete}"},
	} {
		for fields, want := range map[string]string{row.deleting: row.want, row.keeping: ""} {
			if fields == never {
				continue
			}
			u, got := resource(t, row.kind, fields), ""
			if hazard.DataSurvivalCondition(u) != "" {
				got = atRisk
			} else if hazard.DescribeData(u) != "" {
				got = lost
			}
			if got != want {
				t.Errorf("%s {%s}: got %q, want %q", row.kind, fields, got, want)
			}
		}
	}
}
