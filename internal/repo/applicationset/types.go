package applicationset

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"

	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// typedApplication has the types that Argo CD decodes a patch into. As there, case does not matter
// and other fields are ignored.
type typedApplication struct {
	Metadata struct {
		Name, Namespace     string
		Labels, Annotations map[string]string
		Finalizers          []string
	}
	Spec struct {
		Project              string
		Source               typedSource
		Sources              []typedSource
		Destination          struct{ Server, Name, Namespace string }
		SyncPolicy           typedSyncPolicy
		Info                 []struct{ Name, Value string }
		RevisionHistoryLimit int64
		IgnoreDifferences    []struct {
			Group, Kind, Name, Namespace                           string
			JSONPointers, JQPathExpressions, ManagedFieldsManagers []string
		}
	}
}

type typedSyncPolicy struct {
	Automated   struct{ Enabled, Prune, SelfHeal, AllowEmpty bool }
	SyncOptions []string
	Retry       struct {
		Limit   int64
		Refresh bool
		Backoff struct {
			Duration, MaxDuration string
			Factor                int64
		}
	}
	ManagedNamespaceMetadata struct{ Labels, Annotations map[string]string }
}

type typedSource struct {
	RepoURL, Path, TargetRevision, Chart, Ref, Name, TagPrefix string

	Helm      typedHelm
	Kustomize typedKustomize
	Directory struct {
		Recurse          bool
		Include, Exclude string
	}
	Plugin struct {
		Name string
		Env  []struct{ Name, Value string }
	}
}

type typedHelm struct {
	ReleaseName, Values, Version, Namespace, KubeVersion                                string
	ValueFiles, APIVersions                                                             []string
	PassCredentials, IgnoreMissingValueFiles, SkipCrds, SkipTests, SkipSchemaValidation bool

	FileParameters []struct{ Name, Path string }
	Parameters     []struct {
		Name, Value string
		ForceString bool
	}
}

type typedKustomize struct {
	NamePrefix, NameSuffix, Namespace, Version, KubeVersion              string
	Images, Components, APIVersions                                      []string
	CommonLabels, CommonAnnotations                                      map[string]string
	ForceCommonLabels, ForceCommonAnnotations, CommonAnnotationsEnvsubst bool
	IgnoreMissingComponents, LabelWithoutSelector, LabelIncludeTemplates bool

	Patches  []struct{ Path, Patch string }
	Replicas []struct {
		Name  string
		Count intstr.IntOrString
	}
}

// wrongType returns an error for the first field of a patch that an Application cannot hold.
func wrongType(patch map[string]any) error {
	data, err := json.Marshal(withoutUnknown(patch))
	if err != nil {
		return fmt.Errorf("write the patch: %w", err)
	}

	mismatch, found := errors.AsType[*json.UnmarshalTypeError](json.Unmarshal(data, &typedApplication{}))
	if !found {
		return nil
	}

	names := map[reflect.Kind]string{
		reflect.String: "a string",
		reflect.Bool:   "true or false without quotes",
		reflect.Slice:  "a list",
		reflect.Map:    "a map",
		reflect.Struct: "a map",
	}
	wanted, named := names[mismatch.Type.Kind()]
	if !named {
		wanted = "an integer"
	}

	return fmt.Errorf("%s must be %s once the patch is rendered", spelledIn(patch, mismatch.Field), wanted)
}

// spelledIn returns the field of a decoding error as the patch spells it.
func spelledIn(patch map[string]any, field string) string {
	spelled := map[string]string{}
	values.Any(patch, nil, func(at values.Path, _ any) bool {
		for _, key := range at {
			spelled[strings.ToLower(key)] = key
		}
		return false
	})
	parts := strings.Split(field, ".")
	for i, part := range parts {
		if key, found := spelled[strings.ToLower(part)]; found {
			parts[i] = key
		}
	}

	return strings.Join(parts, ".")
}

// withoutUnknown returns a value with null in place of each text that may become another type.
func withoutUnknown(value any) any {
	switch v := value.(type) {
	case string:
		if unknownText(v) {
			return nil
		}
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, below := range v {
			out[key] = withoutUnknown(below)
		}
		return out
	case []any:
		out := make([]any, len(v))
		for i, below := range v {
			out[i] = withoutUnknown(below)
		}
		return out
	}

	return value
}

func unknownText(text string) bool { return values.Unknown(text) }
