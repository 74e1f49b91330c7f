// Package objectcheck says whether a cluster would refuse an object, and how certain that is.
//
// The rules are Kubernetes' own (package apiserver) and those of CRDs (package definition). This package finds the field that
// each error means, and sets its severity by the cluster's version and the way the object is applied.
package objectcheck

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	metavalidation "k8s.io/apimachinery/pkg/apis/meta/v1/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/apiserver"
	"github.com/portcullis-operator/portcullis/internal/kube/builtin"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// maxSchema is the size up to which the schemas of a CRD are validated. Larger ones are generated,
// and compiling their rules takes longer than the rest of a run.
const maxSchema = 8 << 10

// maxViolations is how many validation errors of one object are looked up in it. Each can take a pass over a map.
const maxViolations = 100

// Check returns what can be said without a CRD: everything about a built-in object, and the metadata of any other.
func Check(ctx context.Context, u *unstructured.Unstructured, t Target) []Problem {
	t, u = t.of(u), t.asSent(u)
	result, out := t.validate(ctx, u)
	if len(result.Violations) > maxViolations {
		slices.SortFunc(result.Violations, func(a, b apiserver.Violation) int {
			first, _ := a.Err.BadValue.(string)
			second, _ := b.Err.BadValue.(string)
			return cmp.Or(
				cmp.Compare(a.Reach, b.Reach),
				cmp.Compare(a.Err.Field, b.Err.Field),
				cmp.Compare(first, second),
			)
		})
		result.Violations = result.Violations[:maxViolations]
	}

	for _, m := range result.Malformed {
		out = append(out, t.malformed(u, m))
	}

	for _, v := range result.Violations {
		if p := violated(
			u,
			v.Err,
		); !echoes(p, v.Err, result) && !t.HasPlaceholder(v.Err.BadValue) &&
			!t.HasPlaceholder(v.Err.Detail) {
			out = append(out, t.byReach(p, v))
		}
	}

	duplicates := apiserver.DuplicateKeys(u)
	for _, path := range duplicates[:min(len(duplicates), maxViolations)] {
		p := Problem{
			Code:  finding.FieldInvalid,
			Path:  path,
			Rule:  "occurs twice in its list",
			Found: printable(u, path),
		}
		if !slices.ContainsFunc(out, func(other Problem) bool {
			return len(other.Path) > 0 && values.Path(path).Within(other.Path)
		}) {
			out = append(out, t.underServerSide(p, "a later patch can lose one or both entries"))
		}
	}

	return append(t.certain(u, out), CheckSize(u, t)...)
}

func validate(ctx context.Context, u *unstructured.Unstructured) apiserver.Result {
	if apiserver.IsBuiltIn(u.GroupVersionKind()) {
		return apiserver.Validate(ctx, withoutLargeSchemas(u))
	}
	// The rules for names are left to the CRD: aggregated APIs have their own.
	metadata, malformed := apiserver.DecodeMetadata(u)
	result := apiserver.Result{Malformed: malformed}
	for _, e := range slices.Concat(metavalidation.ValidateLabels(metadata.Labels, field.NewPath("metadata", "labels")),
		validation.ValidateAnnotations(metadata.Annotations, field.NewPath("metadata", "annotations"))) {
		result.Violations = append(result.Violations, apiserver.Violation{Err: e})
	}
	return result
}

// asSent drops what decryption and the applier remove.
func (t Target) asSent(u *unstructured.Unstructured) *unstructured.Unstructured {
	content := maps.Clone(u.Object)
	if u.GetKind() != "SopsSecret" { // Its operator decrypts it in the cluster.
		delete(content, "sops")
	}
	if t.Normalizes {
		delete(content, "status")
	}
	return &unstructured.Unstructured{Object: content}
}

func withoutLargeSchemas(u *unstructured.Unstructured) *unstructured.Unstructured {
	spec, _ := u.Object["spec"].(map[string]any)
	versions, _ := spec["versions"].([]any)
	if !definition.IsCRD(u) || size(versions, maxSchema) <= maxSchema {
		return u
	}
	return apiserver.WithoutSchemas(u)
}

func (t Target) malformed(u *unstructured.Unstructured, m apiserver.Malformed) Problem {
	p := Problem{Code: finding.FieldInvalid, Path: m.Path, Local: true, Rule: "must be " + m.Expected}
	value, _ := values.Nearest(u.Object, m.Path)
	switch {
	case m.Expected == "":
		p.Code = finding.FieldUnknown
		p.Rule = "is an unknown field"
		if near := definition.Suggest(m.Path[len(m.Path)-1], m.Known); near != "" {
			p.Suggestion = near
			p.Remedy = "did you mean " + near + "?"
			p.Key = misspelledFieldKey(near)
		}
		if t.minor() > builtin.Release {
			return p.Warn(fmt.Sprintf("it may be newer than Kubernetes 1.%d", builtin.Release))
		}
		if t.Normalizes && IsBuiltIn(u.GroupVersionKind()) &&
			!slices.Contains([]string{"Role", "ClusterRole", "CustomResourceDefinition", "APIService"}, u.GetKind()) {
			return p.Warn("Flux drops it")
		}
		return t.underServerSide(p, DroppedByServer)
	case values.TypeName(value) == "a string" && m.TakesText, values.TypeName(value) == "a number" && m.TakesInteger:
		p.Found = printable(u, m.Path)
	default:
		p.Rule = p.Rule + ", not " + values.TypeName(value)
		p.Expected = finding.OfType
	}

	return p
}

// underServerSide sets the severity of what only server-side apply refuses.
func (t Target) underServerSide(p Problem, otherwise string) Problem {
	switch t.Method {
	case deploy.MethodClientSide, deploy.MethodDirect:
		return p.Warn(otherwise)
	case deploy.MethodUndetermined:
		return p.Warn("server-side apply refuses this")
	case deploy.MethodServerSide:
		if t.AtInstall {
			p.Note = UnlessInstalledEarlier
			p.DependsOnInstall = true
		}
	}
	return p
}

func (t Target) byReach(p Problem, v apiserver.Violation) Problem {
	switch {
	case v.Reach == apiserver.OnlyInPods:
		return p.Warn(fmt.Sprintf("Kubernetes 1.%d stores the object, but cannot create its pods", t.minor()))
	case v.Reach == apiserver.ByConfiguration:
		return p.Warn("this depends on the version and configuration of the API server")
	case v.Reach == apiserver.ByVersion && (t.VersionAssumed || t.minor() != builtin.Release),
		v.Err.Type == field.ErrorTypeNotSupported && t.minor() > builtin.Release:
		return p.Warn(fmt.Sprintf("Kubernetes 1.%d refuses this, other versions may not", builtin.Release))
	}
	return p
}

// echoes reports whether an error only follows from a field that was left out as malformed, or from an invalid volume.
func echoes(p Problem, e *field.Error, result apiserver.Result) bool {
	if e.Type == field.ErrorTypeNotFound && slices.ContainsFunc(result.Violations, func(v apiserver.Violation) bool {
		return containsAny(v.Err.Field, ".volumes[", ".volumeClaimTemplates[")
	}) {
		return true
	}
	return slices.ContainsFunc(result.Malformed, func(m apiserver.Malformed) bool {
		return m.Expected != "" &&
			(!p.Local || p.Missing || values.Path(m.Path).Within(p.Path) || p.Path.Within(m.Path))
	})
}

// certain drops the problems that an unresolved value, or the rest of a fragment, may resolve.
func (t Target) certain(u *unstructured.Unstructured, problems []Problem) []Problem {
	unresolved := func(p Problem) bool {
		value, depth := values.Nearest(u.Object, p.Path)
		if p.Code == finding.FieldUnknown || p.OfKey || depth < len(p.Path) {
			value = nil
		}
		return t.HasPlaceholder(value) || t.HasPlaceholder(strings.Join(p.Path, "."))
	}
	// An unresolved enum, such as the type of a Service, decides which other fields are allowed.
	open := slices.ContainsFunc(problems, func(p Problem) bool {
		return (t.Fragment && p.Missing) || (unresolved(p) && p.Expected == finding.OneOf)
	})
	return ordered(slices.DeleteFunc(problems, func(p Problem) bool {
		return p.Unchecked == "" && (unresolved(p) || (open && (p.Missing || !p.Local)))
	}))
}

// CheckSize reports an object that is too large for client-side apply. Check includes it.
func CheckSize(u *unstructured.Unstructured, t Target) []Problem {
	const limit = validation.TotalAnnotationSizeLimitB
	if t.of(u).Method != deploy.MethodClientSide || size(u.Object, limit) < limit/2 {
		return nil
	}

	data, err := json.Marshal(u.Object)
	if err != nil || len(data) <= limit {
		return nil
	}

	return []Problem{{
		Code:   finding.ObjectTooLarge,
		Rule:   "does not fit into the 256 KiB annotation of client-side apply",
		Found:  fmt.Sprintf("%d KiB", (len(data)+1023)>>10),
		Remedy: "set the sync option ServerSideApply=true",
	}}
}

// CheckPodSecurity returns what the Pod Security labels of its Namespace forbid in the pods of an
// object. These are warnings: the API server's configuration can exempt pods, and mutating
// admission completes them first.
func CheckPodSecurity(u *unstructured.Unstructured, namespaceLabels map[string]string, t Target) []Problem {
	violations := apiserver.PodSecurity(u, namespaceLabels, t.minor())
	if len(violations) == 0 {
		return nil
	}

	reasons := make([]string, len(violations))
	for i, v := range violations {
		reasons[i] = v.Reason
	}

	return []Problem{
		{
			Severity: finding.Warning,
			Code:     finding.PodSecurityViolated,
			Path:     values.Path(violations[0].Path),
			Rule: fmt.Sprintf(
				"violates Pod Security %q of its Namespace, so its pods are refused: %s",
				violations[0].Level,
				strings.Join(reasons, ", "),
			),
			Note:   violations[0].Detail,
			Remedy: "change these settings of the pod, or run it in a Namespace whose level allows them",
		},
	}
}
