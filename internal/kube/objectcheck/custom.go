package objectcheck

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	kubeversion "k8s.io/apimachinery/pkg/version"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Schema is what a custom resource is checked against.
type Schema struct {
	// CRDs define the kind. Any of them may be the installed one, so the most lenient counts.
	CRDs []*definition.CRD
	// Bundled says that the CRD comes with this program. The cluster's may be newer.
	Bundled bool
	// Mutated says that a mutating webhook sees the kind, and may fill in required fields.
	Mutated bool
}

// CheckCustom checks a custom resource against the schema and CEL rules of its CRD. It repeats
// nothing that Check reports.
func CheckCustom(ctx context.Context, u *unstructured.Unstructured, s Schema, t Target) []Problem {
	t, u = t.of(u), t.asSent(u)
	var best []Problem
	var served []string
	for _, crd := range s.CRDs {
		for _, v := range crd.Versions {
			served = append(served, v.Name)
		}

		version, ok := crd.Version(u.GroupVersionKind().Version)
		if !ok {
			continue
		}

		found := s.check(ctx, asStored(u, crd), crd, version, t)
		if len(found) == 0 {
			return nil
		}
		if best == nil || countErrors(found) < countErrors(best) {
			best = found
		}
	}

	if best != nil || s.Bundled || len(s.CRDs) == 0 {
		return best
	}

	slices.Sort(served)
	return []Problem{{
		Code: finding.APINotServed,
		Path: values.Path{"apiVersion"},
		Rule: u.GetAPIVersion() + " is not served by the CRD, which has " + strings.Join(slices.Compact(served), ", "),
	}}
}

func countErrors(problems []Problem) int {
	return len(slices.DeleteFunc(slices.Clone(problems), func(p Problem) bool { return p.Severity != finding.Error }))
}

// asStored drops the namespace of a cluster-scoped object, as the API server does.
func asStored(u *unstructured.Unstructured, crd *definition.CRD) *unstructured.Unstructured {
	metadata, ok := u.Object["metadata"].(map[string]any)
	if crd.Namespaced || !ok {
		return u
	}
	content := maps.Clone(u.Object)
	metadata = maps.Clone(metadata)
	delete(metadata, "namespace")
	content["metadata"] = metadata
	return &unstructured.Unstructured{Object: content}
}

// boundOutsideFormat is what the API server says of a field whose CRD has a bound that the field's format cannot hold.
var boundOutsideFormat = regexp.MustCompile(
	`^(?:Maximum|Minimum) boundary value must be of type \w+ with format (\w+) in (\S+)$`,
)

// unusableField returns the problem of setting such a field, which older API servers allow.
func (t Target) unusableField(path values.Path, format string) []Problem {
	const firstRefusing = 36
	p := Problem{Code: finding.FieldInvalid, Path: path, Remedy: "upgrade the CRD"}
	p.Rule = "cannot be set, because its CRD has a bound that does not fit the format " + format
	if t.minor() < firstRefusing {
		return nil
	}
	if t.VersionAssumed {
		p = p.Warn("Kubernetes refuses this from 1.36 on")
	}
	return []Problem{p}
}

func (s Schema) check(
	ctx context.Context,
	u *unstructured.Unstructured,
	crd *definition.CRD,
	version definition.Version,
	t Target,
) []Problem {
	set, err := version.Compiled()
	if err != nil {
		p := unchecked("CRD not usable", err.Error())
		p.Remedy = "correct the CRD"
		return []Problem{p}
	}

	var out []Problem
	for _, f := range slices.Concat(set.Check(ctx, u, nil), set.Unknown(u)) {
		p := Problem{
			Code:    f.Code,
			Path:    resolve(u.Object, f.Field),
			Rule:    f.Message,
			Remedy:  f.Remedy,
			Missing: f.Value == finding.Absent,
		}
		if f.Rule != "" {
			p.Rule, p.Found = f.Rule, printable(u, p.Path)
		}

		p.Expected = f.Expected
		p.Suggestion = f.Suggestion
		if f.Expected == finding.OneOf {
			p.Allowed = set.Allowed(u.GroupVersionKind(), f.Field)
		}

		p.Local = f.Code != finding.RuleViolated && !p.Missing && len(p.Path) > 0
		if bound := boundOutsideFormat.FindStringSubmatch(p.Rule); bound != nil {
			out = append(out, t.unusableField(resolve(u.Object, bound[2]), bound[1])...)
		} else if !s.ignores(u, p, t) {
			out = append(out, s.severity(u, p, t))
		}
	}

	if s.isAddOn(u) {
		out = withoutNewerFields(out, u, set)
	}
	if ctx.Err() != nil { // Interrupted rules report errors.
		return []Problem{unchecked(finding.TimedOut, ctx.Err().Error())}
	}
	if version.Deprecated {
		out = append(out, deprecated(u, crd))
	}

	return t.certain(u, out)
}

// deprecated names the version of the CRD that Kubernetes prefers among those that are not.
func deprecated(u *unstructured.Unstructured, crd *definition.CRD) Problem {
	p := Problem{
		Severity: finding.Warning,
		Code:     finding.APIDeprecated,
		Path:     values.Path{"apiVersion"},
		Rule:     u.GetAPIVersion() + " is deprecated by its CRD",
	}
	current := slices.DeleteFunc(slices.Clone(crd.Versions), func(v definition.Version) bool { return v.Deprecated })
	if len(current) > 0 {
		best := slices.MaxFunc(current, func(a, b definition.Version) int {
			return kubeversion.CompareKubeAwareVersionStrings(a.Name, b.Name)
		})
		p.Remedy = "use " + crd.Kind.Group + "/" + best.Name
	}

	return p
}

func (s Schema) ignores(u *unstructured.Unstructured, p Problem, t Target) bool {
	value, _ := values.Nearest(u.Object, p.Path)
	chartKind, _, _ := unstructured.NestedString(u.Object, "spec", "chart", "kind")
	switch {
	case p.Path.Within(values.Path{"metadata"}):
		_, isText := value.(string)
		return !p.Missing && (!isText || !slices.Contains([]string{"name", "namespace"}, p.Path[min(1, len(p.Path)-1)]))
	case s.Bundled && flux.IsOperatorKind(value):
		return u.GetKind() == "Alert" || u.GetKind() == "Receiver" // Flux Operator adds its kinds to these CRDs.
	case p.Code == finding.RuleViolated: // A rule also reads the fields beside the one that it names.
		parent, _ := values.Nearest(u.Object, p.Path[:max(0, len(p.Path)-1)])
		return strings.Contains(p.Rule, "rule compile") || (values.IsScalar(value) && t.HasPlaceholder(parent))
	}

	// spec.chart.kind of a HelmRelease is newer than the bundled schema, and changes the fields beside it.
	return s.Bundled && chartKind != "" && p.Path.Within(values.Path{"spec", "chart"})
}

// longEnum is the length above which an enum is a list of providers, which grows with most releases.
const longEnum = 8

// isMisplacedMetadata reports whether a field belongs into metadata and stands in spec. That is a
// mistake and not a new feature.
func isMisplacedMetadata(path values.Path) bool {
	return len(path) == 2 && path[0] == "spec" &&
		slices.Contains([]string{"metadata", "name", "namespace", "labels", "annotations"}, path[1])
}

func (s Schema) severity(u *unstructured.Unstructured, p Problem, t Target) Problem {
	if s.isAddOn(u) {
		s.Bundled, p = false, addOnSeverity(u, p)
	}

	switch {
	case p.Code == finding.FieldUnknown && s.Bundled && t.Method == deploy.MethodClientSide:
		return p.Warn(DroppedByServer)
	case p.Code == finding.FieldUnknown && s.Bundled && p.Suggestion != "":
		return p // Refused or dropped, the controller does not do what was written.
	case p.Code == finding.FieldUnknown && s.Bundled && !t.BundleIsCurrent && !isMisplacedMetadata(p.Path):
		return p.Warn("unless the cluster's CRD is newer, server-side apply refuses the resource")
	case p.Code == finding.FieldUnknown:
		return t.underServerSide(p, DroppedByServer)
	case s.Bundled && len(p.Allowed) > longEnum:
		return p.Warn("the cluster's CRD may be newer")
	case s.Mutated && !p.Local:
		return p.Warn("a mutating webhook may complete the resource first")
	case t.Fragment && !p.Local:
		return p.Warn("this matters if the resource is applied unchanged")
	}

	return p
}
