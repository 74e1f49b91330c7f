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

var clusterLabel = regexp.MustCompile(regexp.QuoteMeta(argocd.LabelSecretType) + `["']?: *["']?cluster\b`)

// clusterSecret registers a cluster.
type clusterSecret struct {
	applicationset.Cluster
	scope, namespace string
}

// IsClusterSecret reports whether an object is the Secret of a cluster, or a resource that makes one.
func IsClusterSecret(object map[string]any) bool { return secretOf(object) != nil }

// secretOf returns the Secret of a cluster that an object is, or the template from which its controller makes one.
func secretOf(object map[string]any) map[string]any {
	var candidates []any
	switch object["kind"] {
	case "Secret":
		candidates = []any{object}
	case "SealedSecret":
		candidates = []any{values.At(object, "spec", "template")}
	case "ExternalSecret":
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

func (in *Installation) addSecret(scope string, object map[string]any) {
	secret := secretOf(object)
	if secret == nil {
		in.moreClusters = in.moreClusters || makesClusterSecret(object)
		return
	}

	name := values.StringAt(object, "metadata", "name")
	plain := object["kind"] == "Secret"
	field := func(key string) string {
		text, found := values.At(secret, "stringData", key).(string)
		if !found {
			text, found = values.At(secret, "data", key).(string)
			if found && plain {
				decoded, err := base64.StdEncoding.DecodeString(text)
				text = string(decoded)
				found = err == nil
				if !found {
					return applicationset.Placeholder(key + " of " + name)
				}
			}
		}
		if !found && !plain {
			return applicationset.Placeholder(key + " of " + name)
		}

		return orPlaceholder(text, key+" of "+name)
	}
	in.secrets = append(in.secrets, clusterSecret{
		scope:     scope,
		namespace: values.StringAt(object, "metadata", "namespace"),
		Cluster: applicationset.Cluster{
			Name:        field("name"),
			Server:      field("server"),
			Project:     field("project"),
			Labels:      texts(secret, "labels", name),
			Annotations: texts(secret, "annotations", name),
		},
	})
}

// makesClusterSecret reports whether an object has the label of a cluster anywhere but in a
// selector, or has it encrypted.
func makesClusterSecret(object map[string]any) bool {
	return object["kind"] != "CustomResourceDefinition" &&
		values.Any(object, nil, func(at values.Path, value any) bool {
			text, _ := value.(string)
			if len(at) < 2 || at[len(at)-1] != argocd.LabelSecretType || at[len(at)-2] != "labels" {
				return false
			}
			return (text == "cluster" || values.Unknown(text)) && object["secretGenerator"] == nil // Its build has the Secret.
		})
}

func orPlaceholder(text, name string) string {
	if values.Unknown(text) || strings.Contains(text, "{{") {
		return applicationset.Placeholder(name)
	}
	return text
}

func texts(secret map[string]any, field, name string) map[string]string {
	written, _ := values.At(secret, "metadata", field).(map[string]any)
	out := make(map[string]string, len(written))
	for key, value := range written {
		out[key] = ""
		if value != nil {
			out[key] = orPlaceholder(fmt.Sprint(value), key+" of "+name)
		}
	}
	return out
}

// clustersOf returns the clusters that a set sees. Secrets that contradict each other belong to
// several installations, of which only one in the set's own scope can be told.
func (in *Installation) clustersOf(scope, namespace string) []applicationset.Cluster {
	secrets := slices.DeleteFunc(slices.Clone(in.secrets), func(s clusterSecret) bool {
		return s.namespace != "" && namespace != "" && s.namespace != namespace
	})
	if clusters, ok := distinct(secrets); ok {
		return clusters
	}
	clusters, _ := distinct(slices.DeleteFunc(secrets, func(s clusterSecret) bool {
		return s.scope != scope || scope == ""
	}))
	return clusters
}

// distinct returns each cluster once, by name. It is false if two Secrets describe one cluster differently.
func distinct(secrets []clusterSecret) ([]applicationset.Cluster, bool) {
	byName := map[string]applicationset.Cluster{}
	byServer := map[string]bool{}
	out := make([]applicationset.Cluster, 0, len(secrets))
	for _, s := range secrets {
		other, repeated := byName[s.Name]
		switch {
		case repeated && reflect.DeepEqual(other, s.Cluster):
		case repeated, byServer[s.Server]:
			return nil, false
		default:
			byName[s.Name], byServer[s.Server], out = s.Cluster, true, append(out, s.Cluster)
		}
	}

	slices.SortFunc(out, func(a, b applicationset.Cluster) int { return cmp.Compare(a.Name, b.Name) })
	return out, true
}
