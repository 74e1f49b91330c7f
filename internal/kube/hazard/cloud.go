package hazard

import (
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

func provisioned() managedData {
	return managedData{"what it provisioned", "the provider protects that from deletion"}
}

// cloudResource knows the operators that have a kind for each resource of a cloud. All of them delete it by default.
func cloudResource(_ string, u *unstructured.Unstructured) (managedData, bool) {
	service, domain, _ := strings.Cut(u.GroupVersionKind().Group, ".")
	spec := u.Object["spec"]
	annotations := u.GetAnnotations()
	data := provisioned()
	var keeps bool
	switch {
	case values.At(spec, "forProvider") != nil:
		keeps = orphanedByCrossplane(spec)
	case domain == "services.k8s.aws":
		keeps = annotations["services.k8s.aws/deletion-policy"] == "retain" ||
			annotations["services.k8s.aws/read-only"] == "true"
		data.unless = "its namespace or the controller retains resources, or AWS protects it from deletion"
	case domain == "cnrm.cloud.google.com":
		keeps = annotations["cnrm.cloud.google.com/deletion-policy"] == "abandon"
	case domain == "azure.com":
		keeps = slices.Contains(
			[]string{"skip", "detach-on-delete"},
			annotations["serviceoperator.azure.com/reconcile-policy"],
		)
	case service == "aiven" && domain == "io":
		keeps = annotations["controllers.aiven.io/deletion-policy"] == "Orphan" ||
			values.At(spec, "terminationProtection") == true
		hasData := values.At(spec, "plan") != nil || storesData(service, u.GetKind())
		return data.when(hasData && !keeps), true
	case service == "atlas" && domain == "mongodb.com":
		data.unless = "the operator has its deletion protection on"
		return data.when(
			u.GetKind() == "AtlasDeployment" && annotations["mongodb.com/atlas-resource-policy"] != "keep",
		), true
	default:
		return managedData{}, false
	}

	return data.when(storesData(service, u.GetKind()) && !keeps), true
}

func orphanedByCrossplane(spec any) bool {
	policies, limited := values.At(spec, "managementPolicies").([]any)
	mayDelete := !limited || slices.Contains(policies, "*") || slices.Contains(policies, "Delete")
	return !mayDelete || values.At(spec, "deletionPolicy") == "Orphan"
}

var (
	// dataKind ends the name of a kind that holds data in any service.
	dataKind = regexp.MustCompile(
		`(Bucket|Database|DatabaseInstance|DatabaseAccount|DBInstance|DBCluster|RDSInstance|SQLInstance|FlexibleServer|` +
			`FileSystem|Volume|Disk|Snapshot|Dataset|StorageAccount|CryptoKey|KafkaTopic)$`,
	)
	// containerKind does so in a dataService.
	containerKind = regexp.MustCompile(
		`(Instance|Cluster|Table|Server|Account|Container|Share|Domain|Repository|Registry|ReplicationGroup|` +
			`Queue|Stream|Key|Keyspace|Secret|Vault|Redis)$`,
	)
	dataService = regexp.MustCompile(
		`^(rds|docdb|documentdb|cosmosdb|dynamodb|keyspaces|neptune|redshift|spanner|bigtable|bigquery|alloydb|sql|dbfor\w+|` +
			`filestore|storage|opensearch\w*|elasticache|memorydb|redis|cache|kafka|kinesis|sqs|ecr|artifactregistry|containerregistry|` +
			`kms|keyvault|secrets?manager)$`,
	)
)

func storesData(service, kind string) bool {
	isDataService := dataService.MatchString(service) && containerKind.MatchString(kind)
	return dataKind.MatchString(kind) || isDataService
}
