package argoinstall

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/deploy/argocd"
	"github.com/portcullis-operator/portcullis/internal/repo/applicationset"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// clusterLabelInText matches "argocd.argoproj.io/secret-type: cluster" in a file that cannot be parsed.
var clusterLabelInText = regexp.MustCompile(regexp.QuoteMeta(argocd.LabelSecretType) + `["']?: *["']?cluster\b`)

// clusterSecret is a Secret that registers a cluster with Argo CD.
type clusterSecret struct {
	applicationset.Cluster
	// scope names the cluster of the repository that the Secret is applied to. It is empty if that is unknown.
	scope     string
	namespace string
}

// IsClusterSecret reports whether an object registers a cluster with Argo CD: as a Secret, or as a SealedSecret or
// ExternalSecret that creates such a Secret.
func IsClusterSecret(object map[string]any) bool { return findClusterSecret(object) != nil }

// findClusterSecret returns the part of an object that describes a cluster Secret, or nil.
func findClusterSecret(object map[string]any) map[string]any {
	var candidates []any
	switch object["kind"] {
	case "Secret":
		candidates = []any{object}
	case "SealedSecret":
		candidates = []any{values.At(object, "spec", "template")}
	case "ExternalSecret": // The Secret may also inherit the ExternalSecret's own labels.
		candidates = []any{values.At(object, "spec", "target", "template"), object}
	}

	for _, candidate := range candidates {
		secret, _ := candidate.(map[string]any)
		if values.StringAt(secret, "metadata", "labels", argocd.LabelSecretType) == "cluster" {
			return secret
		}
	}
	return nil
}

// addClusterSecret records the cluster that an object registers, if there is one.
func (in *Installation) addClusterSecret(scope string, object map[string]any) {
	secret := findClusterSecret(object)
	if secret == nil {
		in.hasUnreadableClusters = in.hasUnreadableClusters || mayCreateClusterSecret(object)
		return
	}

	reader := secretReader{
		secret:     secret,
		name:       values.StringAt(object, "metadata", "name"),
		isTemplate: object["kind"] != "Secret",
	}
	in.secrets = append(in.secrets, clusterSecret{
		scope:       scope,
		namespace:   values.StringAt(object, "metadata", "namespace"),
		Name:        reader.data("name"),
		Server:      reader.data("server"),
		Project:     reader.data("project"),
		Labels:      reader.metadata("labels"),
		Annotations: reader.metadata("annotations"),
	})
}

// mayCreateClusterSecret reports whether an object sets the label of a cluster Secret at any depth, for example in
// the values of a chart. An encrypted label counts too. A selector's matchLabels do not.
func mayCreateClusterSecret(object map[string]any) bool {
	// The Secret of a secretGenerator is read from the result of its build.
	if object["kind"] == "CustomResourceDefinition" || object["secretGenerator"] != nil {
		return false
	}

	return values.Any(object, nil, func(path values.Path, value any) bool {
		last := len(path) - 1
		if last < 1 || path[last-1] != "labels" || path[last] != argocd.LabelSecretType {
			return false
		}
		secretType, _ := value.(string)
		return secretType == "cluster" || values.Unknown(secretType)
	})
}

// secretReader reads a cluster Secret. A value that is encrypted or templated becomes a placeholder.
type secretReader struct {
	secret map[string]any
	name   string
	// isTemplate is true if a controller creates the Secret. The data is then not base64, and may be incomplete.
	isTemplate bool
}

func (r secretReader) data(key string) string {
	if value, found := values.At(r.secret, "stringData", key).(string); found {
		return r.literalOrPlaceholder(key, value)
	}

	value, found := values.At(r.secret, "data", key).(string)
	if r.isTemplate {
		if !found {
			return r.placeholder(key)
		}
		return r.literalOrPlaceholder(key, value)
	}

	decoded, err := base64.StdEncoding.DecodeString(value)
	if err != nil {
		return r.placeholder(key)
	}
	return r.literalOrPlaceholder(key, string(decoded))
}

// metadata returns the Secret's "labels" or "annotations".
func (r secretReader) metadata(field string) map[string]string {
	entries, _ := values.At(r.secret, "metadata", field).(map[string]any)

	converted := make(map[string]string, len(entries))
	for key, value := range entries {
		if value == nil {
			value = ""
		}
		converted[key] = r.literalOrPlaceholder(key, fmt.Sprint(value))
	}
	return converted
}

func (r secretReader) literalOrPlaceholder(key, value string) string {
	if values.Unknown(value) || strings.Contains(value, "{{") {
		return r.placeholder(key)
	}
	return value
}

func (r secretReader) placeholder(key string) string {
	return applicationset.Placeholder(key + " of " + r.name)
}

// visibleClusters returns the clusters that an ApplicationSet in the given scope and namespace can select.
func (in *Installation) visibleClusters(scope, namespace string) []applicationset.Cluster {
	inOtherNamespace := func(secret clusterSecret) bool {
		return namespace != "" && secret.namespace != "" && secret.namespace != namespace
	}
	secrets := slices.DeleteFunc(slices.Clone(in.secrets), inOtherNamespace)
	if clusters, consistent := distinctClusters(secrets); consistent {
		return clusters
	}

	// Contradicting Secrets belong to several installations of Argo CD, so only the ApplicationSet's own scope counts.
	// If that still leaves a contradiction, no cluster is known.
	outsideScope := func(secret clusterSecret) bool { return scope == "" || secret.scope != scope }
	clusters, _ := distinctClusters(slices.DeleteFunc(secrets, outsideScope))
	return clusters
}

// distinctClusters returns each cluster once, sorted by name. consistent is false if two different Secrets have the
// same cluster name or server.
func distinctClusters(secrets []clusterSecret) (clusters []applicationset.Cluster, consistent bool) {
	byName := map[string]applicationset.Cluster{}
	seenServers := map[string]bool{}

	clusters = make([]applicationset.Cluster, 0, len(secrets))
	for _, secret := range secrets {
		earlier, nameRepeats := byName[secret.Name]
		if nameRepeats && reflect.DeepEqual(earlier, secret.Cluster) {
			continue
		}
		if nameRepeats || seenServers[secret.Server] {
			return nil, false
		}

		byName[secret.Name] = secret.Cluster
		seenServers[secret.Server] = true
		clusters = append(clusters, secret.Cluster)
	}

	slices.SortFunc(clusters, func(a, b applicationset.Cluster) int { return cmp.Compare(a.Name, b.Name) })
	return clusters, true
}
