package binding

import (
	"fmt"
	"strings"
)

// ID identifies a binding: one item of a GitLab instance's data whose location is tracked, such as the bucket for LFS.
type ID struct {
	Kind Kind `json:"kind"`
	// Name distinguishes bindings of the same kind, such as Gitaly storages. It is empty if there can only be one.
	Name string `json:"name,omitempty"`
	// Component is set for a database, and names the component that it belongs to, such as webservice or registry.
	Component string `json:"component,omitempty"`
}

// The values of ID.Component for the components that do not run Rails.
const (
	clickHouse = "clickhouse"
	praefect   = "praefect"
	registry   = "registry"
	openBao    = "openbao"
)

// Place is the location of a binding's data, such as a Secret, a volume or a database. Places are stored and shown in
// messages, so they never hold credentials. They can be compared with ==, and the zero value means no location.
type Place struct {
	// Type determines which of the other fields are set.
	Type      PlaceType `json:"type"`
	Name      string    `json:"name,omitempty"`
	Namespace string    `json:"namespace,omitempty"`
	// Key is the name of a key in a Secret or ConfigMap, or the name of a seal's key file.
	Key string `json:"key,omitempty"`
	// Folder is the subPath of a volume mount, or the path of a local store.
	Folder string `json:"folder,omitempty"`
	Host   string `json:"host,omitempty"`
	Port   string `json:"port,omitempty"`
	// Database is the name of a database, or its number in Redis.
	Database string `json:"database,omitempty"`
	TLS      bool   `json:"tls,omitempty"`
	// Nodes is a sorted, comma-separated list of hosts. It is a string so that Place stays comparable.
	Nodes string `json:"nodes,omitempty"`
	// Provider is the type of OpenBao's seal, such as "static" or "awskms".
	Provider string `json:"provider,omitempty"`
	// PreviousName is the ID of the seal's old key during a key rotation.
	PreviousName string `json:"previousName,omitempty"`
	// PreviousKey is the file name of the seal's old key during a key rotation.
	PreviousKey string `json:"previousKey,omitempty"`
}

// PlaceType is the type of a Place. The operator stores these values in the cluster, so they must never change.
type PlaceType string

// Names, Secrets and keys.
const (
	typeNamed     PlaceType = "named"     // The bucket, folder, Rails environment, LDAP host or token claim Name.
	typeLDAPHosts PlaceType = "ldapHosts" // The list of hosts of the LDAP server Name.
	typeSecret    PlaceType = "secret"    // The Secret Name. Namespace is set only to compare across namespaces.
	typeSecretKey PlaceType = "secretKey" // One Key of the Secret Name.
	typeSeal      PlaceType = "seal"      // A seal of a Provider, with the key ID Name and the key file Key.
	typeAuditSink PlaceType = "auditSink" // The URL Name of an audit device. Key is a digest of its other options.
)

// File and object storage.
const (
	typePodDisk       PlaceType = "podDisk"       // The temporary disk of a pod.
	typeNoStorage     PlaceType = "noStorage"     // A registry without a storage driver.
	typeClaimTemplate PlaceType = "claimTemplate" // A Folder in the claims of the volumeClaimTemplate Name.
	typeClaim         PlaceType = "claim"         // A Folder in the PersistentVolumeClaim Name.
	typeVolume        PlaceType = "volume"        // A Folder in any other volume called Name.
	typeMinIO         PlaceType = "minio"         // The bundled MinIO. Name is the bucket, if it is known.
	typeLocalStore    PlaceType = "localStore"    // A Folder that Rails uses instead of an object store.
)

// The metadata of the container registry.
const (
	typeInDatabase     PlaceType = "inDatabase"     // The registry's database.
	typeInStorage      PlaceType = "inStorage"      // The storage that also holds the images.
	typePreferDatabase PlaceType = "preferDatabase" // The database, unless the storage already has metadata.
)

// Git repositories.
const (
	typePod        PlaceType = "pod"        // The Gitaly pod Name.
	typeRenamedPod PlaceType = "renamedPod" // The Gitaly pod Name, which no StatefulSet of the release creates.
	typePraefect   PlaceType = "praefect"   // The release's own Praefect.
	typeAddress    PlaceType = "address"    // Another Host, which includes the port unless it is a Gitaly default.
	typeEndpoint   PlaceType = "endpoint"   // The Host of a storage, and whether it uses TLS.
	typeStorage    PlaceType = "storage"    // Praefect's virtual storage Name.
)

// Databases and Redis.
const (
	typeServer         PlaceType = "server"         // A Database at Host and Port, with or without TLS.
	typeSentinels      PlaceType = "sentinels"      // A Database of the Redis master Name, with Sentinels as Nodes.
	typeCluster        PlaceType = "cluster"        // The Nodes of a Redis Cluster.
	typeURLInSecret    PlaceType = "urlInSecret"    // A URL in one Key of the Secret Name.
	typeURLInConfigMap PlaceType = "urlInConfigMap" // A URL in one Key of the ConfigMap Name.
	typeURLInVariable  PlaceType = "urlInVariable"  // A URL in the environment variable Name.
)

// namedPlace returns a place that only a name identifies, or the zero Place if the name is empty.
func namedPlace(name string) Place {
	if name == "" {
		return Place{}
	}
	return Place{Type: typeNamed, Name: name}
}

// IsZero reports whether the place is unset.
func (p Place) IsZero() bool {
	return p.Type == ""
}

// isEphemeral reports whether data that is written to the place does not last.
func (p Place) isEphemeral() bool {
	return p.Type == typePodDisk || p.Type == typeNoStorage
}

// SecretName returns the name of the Secret if the place is a whole Secret, and "" otherwise.
func (p Place) SecretName() string {
	if p.Type != typeSecret {
		return ""
	}
	return p.Name
}

// Fields returns the text fields that identify the place, including the empty ones.
// The digests in AnnotationAccept can depend on their order.
func (p Place) Fields() []string {
	return []string{
		p.Name, p.Namespace, p.Key, p.Folder,
		p.Host, p.Port, p.Database, p.Nodes,
		p.Provider, p.PreviousName, p.PreviousKey,
	}
}

// String describes the place for a message. The text is never stored or compared, so it may be reworded.
func (p Place) String() string {
	description, isKnownType := p.descriptionsByType()[p.Type]
	if !isKnownType {
		return string(p.Type)
	}

	if p.TLS {
		return description + " with TLS"
	}
	return description
}

// descriptionsByType returns the wording for each type of place, filled in with the fields of p.
func (p Place) descriptionsByType() map[PlaceType]string {
	folderPrefix := formatIfSet("folder %q of ", p.Folder)
	nodes := strings.ReplaceAll(p.Nodes, ",", ", ")
	rotation := formatIfSet(", rotated from key %q", p.PreviousName) + formatIfSet(" in %s", p.PreviousKey)

	return map[PlaceType]string{
		typeNamed:     p.Name,
		typeLDAPHosts: fmt.Sprintf("the hosts of %q", p.Name),
		typeSecret:    fmt.Sprintf("Secret %q", p.Name) + formatIfSet(" in namespace %s", p.Namespace),
		typeSecretKey: fmt.Sprintf("key %q of Secret %q", p.Key, p.Name),
		typeSeal:      fmt.Sprintf("%s key %q", p.Provider, p.Name) + formatIfSet(" in %s", p.Key) + rotation,
		typeAuditSink: p.Name,

		typePodDisk:       "the pod's own disk",
		typeNoStorage:     "no storage",
		typeClaimTemplate: folderPrefix + fmt.Sprintf("the claims %q", p.Name),
		typeClaim:         folderPrefix + fmt.Sprintf("claim %q", p.Name),
		typeVolume:        folderPrefix + fmt.Sprintf("volume %q", p.Name),
		typeMinIO:         formatIfSet("bucket %q of ", p.Name) + "the bundled MinIO",
		typeLocalStore:    "a local store" + formatIfSet(" in %q", p.Folder),

		typeInDatabase:     "the database",
		typeInStorage:      "the storage",
		typePreferDatabase: "the database if the storage has none",

		typePod:        fmt.Sprintf("pod %q", p.Name),
		typeRenamedPod: fmt.Sprintf("pod %q, whose StatefulSet has another name", p.Name),
		typePraefect:   "Praefect",
		typeAddress:    p.Host,
		typeEndpoint:   p.Host,
		typeStorage:    fmt.Sprintf("storage %q", p.Name),

		typeServer:         p.Host + formatIfSet(":%s", p.Port) + "/" + p.Database,
		typeSentinels:      p.Name + "/" + p.Database + " behind the Sentinels " + nodes,
		typeCluster:        "the cluster of " + nodes,
		typeURLInSecret:    fmt.Sprintf("the URL in key %q of Secret %q", p.Key, p.Name),
		typeURLInConfigMap: fmt.Sprintf("the URL in ConfigMap %s, key %s", p.Name, p.Key),
		typeURLInVariable:  "the URL in " + p.Name,
	}
}

// formatIfSet formats a value, or returns "" if the value is empty.
func formatIfSet(format, value string) string {
	if value == "" {
		return ""
	}
	return fmt.Sprintf(format, value)
}
