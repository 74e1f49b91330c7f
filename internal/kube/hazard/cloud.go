package hazard

import (
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// Cloud operators such as Crossplane have a kind for each resource of a cloud, and by default delete the cloud
// resource together with the Kubernetes object. There are too many kinds to list, so their names show which hold data.
var (
	// dataKindPattern matches the kinds that hold data in any cloud service, such as Bucket or SQLInstance.
	dataKindPattern = regexp.MustCompile(
		`(Bucket|Database|DatabaseInstance|DatabaseAccount|DBInstance|DBCluster|RDSInstance|SQLInstance|` +
			`FlexibleServer|FileSystem|Volume|Disk|Snapshot|Dataset|StorageAccount|CryptoKey|KafkaTopic)$`,
	)
	// ambiguousKindPattern matches the kinds that hold data only in some services.
	// For example, a Table of dynamodb holds data, and a RouteTable of ec2 does not.
	ambiguousKindPattern = regexp.MustCompile(
		`(Instance|Cluster|Table|Server|Account|Container|Share|Domain|Repository|Registry|ReplicationGroup|` +
			`Queue|Stream|Key|Keyspace|Secret|Vault|Redis)$`,
	)
	// dataServicePattern matches the services in which the ambiguous kinds hold data.
	dataServicePattern = regexp.MustCompile(
		`^(rds|docdb|documentdb|cosmosdb|dynamodb|keyspaces|neptune|redshift|spanner|bigtable|bigquery|alloydb|` +
			`sql|dbfor\w+|filestore|storage|opensearch\w*|elasticache|memorydb|redis|cache|kafka|kinesis|sqs|` +
			`ecr|artifactregistry|containerregistry|kms|keyvault|secrets?manager)$`,
	)
)

// cloudResourceLoss returns the data that a cloud operator deletes together with a resource.
// The result known is false if the resource belongs to none of these operators.
func cloudResourceLoss(resource *unstructured.Unstructured) (loss dataLoss, known bool) {
	// Most groups start with the cloud service, as in "dynamodb.services.k8s.aws".
	group := resource.GroupVersionKind().Group
	service, domain, _ := strings.Cut(group, ".")
	kind := resource.GetKind()
	spec := resource.Object["spec"]
	annotations := resource.GetAnnotations()
	loss = provisionedResourceLoss()

	switch {
	case values.At(spec, "forProvider") != nil: // Crossplane
		return loss.onlyIf(storesData(service, kind) && !isOrphanedByCrossplane(spec)), true

	case domain == "services.k8s.aws": // AWS Controllers for Kubernetes
		isRetained := annotations["services.k8s.aws/deletion-policy"] == "retain" ||
			annotations["services.k8s.aws/read-only"] == "true"
		loss.unless = "its namespace or the controller retains resources, or AWS protects it from deletion"
		return loss.onlyIf(storesData(service, kind) && !isRetained), true

	case domain == "cnrm.cloud.google.com": // Google Config Connector
		isRetained := annotations["cnrm.cloud.google.com/deletion-policy"] == "abandon"
		return loss.onlyIf(storesData(service, kind) && !isRetained), true

	case domain == "azure.com": // Azure Service Operator
		policy := annotations["serviceoperator.azure.com/reconcile-policy"]
		isRetained := policy == "skip" || policy == "detach-on-delete"
		return loss.onlyIf(storesData(service, kind) && !isRetained), true

	case group == "aiven.io":
		isRetained := annotations["controllers.aiven.io/deletion-policy"] == "Orphan" ||
			values.At(spec, "terminationProtection") == true
		// A resource with a plan is a whole service, such as a PostgreSQL server.
		hasData := values.At(spec, "plan") != nil || storesData(service, kind)
		return loss.onlyIf(hasData && !isRetained), true

	case group == "atlas.mongodb.com":
		isRetained := annotations["mongodb.com/atlas-resource-policy"] == "keep"
		loss.unless = "the operator has its deletion protection on"
		return loss.onlyIf(kind == "AtlasDeployment" && !isRetained), true
	}

	return dataLoss{}, false
}

// provisionedResourceLoss describes the loss of infrastructure outside the cluster.
func provisionedResourceLoss() dataLoss {
	return dataLoss{description: "what it provisioned", unless: "the provider protects that from deletion"}
}

// isOrphanedByCrossplane reports whether Crossplane keeps the external resource when a managed resource is deleted.
func isOrphanedByCrossplane(spec any) bool {
	policies, hasPolicies := values.At(spec, "managementPolicies").([]any)
	mayDelete := !hasPolicies || slices.Contains(policies, "*") || slices.Contains(policies, "Delete")
	return !mayDelete || values.At(spec, "deletionPolicy") == "Orphan"
}

// storesData guesses from the names of its service and kind whether a cloud resource holds data.
func storesData(service, kind string) bool {
	if dataKindPattern.MatchString(kind) {
		return true
	}
	return dataServicePattern.MatchString(service) && ambiguousKindPattern.MatchString(kind)
}
