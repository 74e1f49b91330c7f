package binding

import (
	"fmt"
	"strings"
)

// ID identifies a binding of an instance.
type ID struct {
	Kind Kind `json:"kind"`
	// Name tells it from the others of its kind, such as the name of a storage. It is empty where there is only one.
	Name string `json:"name,omitempty"`
	// Component is the user of a database, such as webservice or registry.
	Component string `json:"component,omitempty"`
}

// The components of a Database that do not run Rails.
const (
	clickHouse = "clickhouse"
	praefect   = "praefect"
	registry   = "registry"
	openBao    = "openbao"
)

// PlaceType says which fields of a Place are set. It is part of the version record, so it never changes.
type PlaceType string

// The types, each with its fields.
const (
	typeNamed          PlaceType = "named"          // Name: a bucket, an environment or an LDAP host
	typeSecret         PlaceType = "secret"         // Name, and Namespace for one of another release
	typeSecretKey      PlaceType = "secretKey"      // Name, Key
	typePodDisk        PlaceType = "podDisk"        // none
	typeNoStorage      PlaceType = "noStorage"      // none
	typeClaimTemplate  PlaceType = "claimTemplate"  // Name, Folder
	typeClaim          PlaceType = "claim"          // Name, Folder
	typeVolume         PlaceType = "volume"         // Name, Folder
	typeMinIO          PlaceType = "minio"          // Name of a bucket, if it is known
	typeLocalStore     PlaceType = "localStore"     // Folder
	typeInDatabase     PlaceType = "inDatabase"     // none
	typeInStorage      PlaceType = "inStorage"      // none
	typePreferDatabase PlaceType = "preferDatabase" // none: the database for a new registry, and the storage for one with metadata there
	typePod            PlaceType = "pod"            // Name
	typeRenamedPod     PlaceType = "renamedPod"     // Name of a pod that no StatefulSet has
	typePraefect       PlaceType = "praefect"       // none
	typeAddress        PlaceType = "address"        // Host, with the port unless that is one of Gitaly's own
	typeEndpoint       PlaceType = "endpoint"       // Host, TLS
	typeStorage        PlaceType = "storage"        // Name
	typeServer         PlaceType = "server"         // Host, Port, Database, TLS
	typeSentinels      PlaceType = "sentinels"      // Name of the master, Database, Nodes
	typeCluster        PlaceType = "cluster"        // Nodes
	typeURLInSecret    PlaceType = "urlInSecret"    // Name, Key
	typeURLInConfigMap PlaceType = "urlInConfigMap" // Name, Key
	typeURLInVariable  PlaceType = "urlInVariable"  // Name
	typeLDAPHosts      PlaceType = "ldapHosts"      // Name of a server that has a list of hosts
	typeSeal           PlaceType = "seal"           // Provider, Name and Key, and during a rotation PreviousName and PreviousKey
)

// Place is where the data of a binding is. It holds no credential. The zero value is no place.
type Place struct {
	Type      PlaceType `json:"type"`
	Name      string    `json:"name,omitempty"`
	Namespace string    `json:"namespace,omitempty"`
	// Key is the name of a key in a Secret or a ConfigMap, or of a file.
	Key      string `json:"key,omitempty"`
	Folder   string `json:"folder,omitempty"`
	Host     string `json:"host,omitempty"`
	Port     string `json:"port,omitempty"`
	Database string `json:"database,omitempty"`
	TLS      bool   `json:"tls,omitempty"`
	// Nodes are hosts, sorted and separated by commas, so that places can be compared with ==.
	Nodes        string `json:"nodes,omitempty"`
	Provider     string `json:"provider,omitempty"`
	PreviousName string `json:"previousName,omitempty"`
	PreviousKey  string `json:"previousKey,omitempty"`
}

// named is no place for an empty name.
func named(name string) Place {
	if name == "" {
		return Place{}
	}
	return Place{Type: typeNamed, Name: name}
}

// IsZero reports whether it is no place.
func (p Place) IsZero() bool { return p.Type == "" }

// SecretName returns the name of a Secret that is mounted as a whole. It is empty for any other place.
func (p Place) SecretName() string {
	if p.Type != typeSecret {
		return ""
	}
	return p.Name
}

// Fields returns the texts that identify the place.
func (p Place) Fields() []string {
	return []string{
		p.Name,
		p.Namespace,
		p.Key,
		p.Folder,
		p.Host,
		p.Port,
		p.Database,
		p.Nodes,
		p.Provider,
		p.PreviousName,
		p.PreviousKey,
	}
}

// losesData reports whether nothing that is written there lasts.
func (p Place) losesData() bool { return p.Type == typePodDisk || p.Type == typeNoStorage }

// String describes the place for a message. Nothing stores or compares the text.
func (p Place) String() string {
	text, known := map[PlaceType]string{
		typeNamed:          p.Name,
		typeSecret:         fmt.Sprintf("Secret %q", p.Name) + optional(" in namespace %s", p.Namespace),
		typeSecretKey:      fmt.Sprintf("key %q of Secret %q", p.Key, p.Name),
		typePodDisk:        "the pod's own disk",
		typeNoStorage:      "no storage",
		typeClaimTemplate:  optional("folder %q of ", p.Folder) + fmt.Sprintf("the claims %q", p.Name),
		typeClaim:          optional("folder %q of ", p.Folder) + fmt.Sprintf("claim %q", p.Name),
		typeVolume:         optional("folder %q of ", p.Folder) + fmt.Sprintf("volume %q", p.Name),
		typeMinIO:          optional("bucket %q of ", p.Name) + "the bundled MinIO",
		typeLocalStore:     "a local store" + optional(" in %q", p.Folder),
		typeInDatabase:     "the database",
		typeInStorage:      "the storage",
		typePreferDatabase: "the database if the storage has none",
		typePod:            fmt.Sprintf("pod %q", p.Name),
		typeRenamedPod:     fmt.Sprintf("pod %q, whose StatefulSet has another name", p.Name),
		typePraefect:       "Praefect",
		typeAddress:        p.Host,
		typeEndpoint:       p.Host,
		typeStorage:        fmt.Sprintf("storage %q", p.Name),
		typeServer:         p.Host + optional(":%s", p.Port) + "/" + p.Database,
		typeSentinels:      p.Name + "/" + p.Database + " behind the Sentinels " + strings.ReplaceAll(p.Nodes, ",", ", "),
		typeCluster:        "the cluster of " + strings.ReplaceAll(p.Nodes, ",", ", "),
		typeURLInSecret:    fmt.Sprintf("the URL in key %q of Secret %q", p.Key, p.Name),
		typeURLInConfigMap: fmt.Sprintf("the URL in ConfigMap %s, key %s", p.Name, p.Key),
		typeURLInVariable:  "the URL in " + p.Name,
		typeLDAPHosts:      fmt.Sprintf("the hosts of %q", p.Name),
		typeSeal: fmt.Sprintf("%s key %q", p.Provider, p.Name) + optional(" in %s", p.Key) +
			optional(", rotated from key %q", p.PreviousName) + optional(" in %s", p.PreviousKey),
	}[p.Type]
	switch {
	case !known:
		return string(p.Type)
	case p.TLS:
		return text + " with TLS"
	}

	return text
}

// optional formats a value unless it is empty.
func optional(format, value string) string {
	if value == "" {
		return ""
	}
	return fmt.Sprintf(format, value)
}
