package applicationset

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"

	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// wrongType returns an error for the first field of a rendered templatePatch that has the wrong type for an
// Application. For example, prune: "true" is a string where Argo CD needs a boolean.
func wrongType(patch map[string]any) error {
	encoded, err := json.Marshal(nullPlaceholders(patch))
	if err != nil {
		return fmt.Errorf("write the patch: %w", err)
	}

	decodeErr := json.Unmarshal(encoded, &typedApplication{})
	mismatch, isMismatch := errors.AsType[*json.UnmarshalTypeError](decodeErr)
	if !isMismatch {
		return nil
	}

	// The decoder escapes keys as in a JSON Pointer, and names no field for the one type that decodes itself.
	field := cmp.Or(strings.NewReplacer("~1", "/", "~0", "~").Replace(mismatch.Field), "kustomize.replicas.count")
	return fmt.Errorf("%s must be %s once the patch is rendered", field, describeKind(mismatch.Type.Kind()))
}

func describeKind(kind reflect.Kind) string {
	switch kind { //nolint:exhaustive // the other kinds in typedApplication are integers
	case reflect.String:
		return "a string"
	case reflect.Bool:
		return "true or false without quotes"
	case reflect.Slice:
		return "a list"
	case reflect.Map, reflect.Struct:
		return "a map"
	default:
		return "an integer"
	}
}

// nullPlaceholders returns a copy in which each string with a placeholder is null. The real value may have any type,
// and null decodes into every type.
func nullPlaceholders(value any) any {
	switch typed := value.(type) {
	case string:
		if values.Unknown(typed) {
			return nil
		}
	case map[string]any:
		entries := make(map[string]any, len(typed))
		for key, child := range typed {
			entries[key] = nullPlaceholders(child)
		}
		return entries
	case []any:
		items := make([]any, len(typed))
		for i, item := range typed {
			items[i] = nullPlaceholders(item)
		}
		return items
	}
	return value
}

// typedApplication mirrors the types that Argo CD decodes a patch into. It needs no JSON tags: as in Argo CD, the
// decoder ignores the case of keys, and skips unknown fields.
type typedApplication struct {
	Metadata struct {
		Name        string
		Namespace   string
		Labels      map[string]string
		Annotations map[string]string
		Finalizers  []string
	}
	Spec struct {
		Project     string
		Source      typedSource
		Sources     []typedSource
		Destination struct {
			Server    string
			Name      string
			Namespace string
		}
		SyncPolicy typedSyncPolicy
		Info       []struct {
			Name  string
			Value string
		}
		RevisionHistoryLimit int64
		IgnoreDifferences    []struct {
			Group                 string
			Kind                  string
			Name                  string
			Namespace             string
			JSONPointers          []string
			JQPathExpressions     []string
			ManagedFieldsManagers []string
		}
	}
}

type typedSyncPolicy struct {
	Automated struct {
		Enabled    bool
		Prune      bool
		SelfHeal   bool
		AllowEmpty bool
	}
	SyncOptions []string
	Retry       struct {
		Limit   int64
		Refresh bool
		Backoff struct {
			Duration    string
			MaxDuration string
			Factor      int64
		}
	}
	ManagedNamespaceMetadata struct {
		Labels      map[string]string
		Annotations map[string]string
	}
}

type typedSource struct {
	RepoURL        string
	Path           string
	TargetRevision string
	Chart          string
	Ref            string
	Name           string
	TagPrefix      string

	Helm      typedHelm
	Kustomize typedKustomize
	Directory struct {
		Recurse                bool
		DisableExtensionFilter bool
		Include                string
		Exclude                string
	}
	Plugin struct {
		Name string
		Env  []struct {
			Name  string
			Value string
		}
	}
}

type typedHelm struct {
	ReleaseName             string
	Values                  string
	Version                 string
	Namespace               string
	KubeVersion             string
	ValueFiles              []string
	APIVersions             []string
	PassCredentials         bool
	IgnoreMissingValueFiles bool
	SkipCrds                bool
	SkipTests               bool
	SkipSchemaValidation    bool

	FileParameters []struct {
		Name string
		Path string
	}
	Parameters []struct {
		Name        string
		Value       string
		ForceString bool
	}
}

type typedKustomize struct {
	NamePrefix                string
	NameSuffix                string
	Namespace                 string
	Version                   string
	KubeVersion               string
	Images                    []string
	Components                []string
	APIVersions               []string
	CommonLabels              map[string]string
	CommonAnnotations         map[string]string
	ForceCommonLabels         bool
	ForceCommonAnnotations    bool
	CommonAnnotationsEnvsubst bool
	IgnoreMissingComponents   bool
	LabelWithoutSelector      bool
	LabelIncludeTemplates     bool

	Patches []struct {
		Path  string
		Patch string
	}
	Replicas []struct {
		Name  string
		Count intstr.IntOrString
	}
}
