package fluxchecks

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/portcullis-operator/portcullis/internal/deploy"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/kube/definition"
	"github.com/portcullis-operator/portcullis/internal/kube/objectcheck"
	"github.com/portcullis-operator/portcullis/internal/lint"
	"github.com/portcullis-operator/portcullis/internal/repo"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// Settings reports the fields of Flux's resources that their CRDs admit and their controllers fail on.
func Settings(_ context.Context, c *lint.Cluster) error {
	for _, server := range c.APIServers {
		for _, o := range server.Objects {
			if group := repo.GroupOf(o.GetAPIVersion()); !flux.IsGroup(group) && group != flux.GroupOperator {
				continue
			}
			problems := slices.Concat(invalidExpressions(c.Cache, o), repositoryType(o))
			if kind := deploy.KindOf(o.Unstructured); kind == flux.KindKustomization || kind == flux.KindHelmRelease {
				problems = slices.Concat(problems, nameAsLabel(o), commonMetadata(o))
			}
			for _, p := range problems {
				o.Report(unlessSuspended(c.Owners.DeclaredByObject(o), p))
			}
		}
	}

	return nil
}

// repositoryType reports a HelmRepository whose address does not fit its type.
func repositoryType(o lint.Object) []objectcheck.Problem {
	url := values.StringAt(o.Object, "spec", "url")
	kind := values.StringAt(o.Object, "spec", "type")
	if o.GetKind() != "HelmRepository" || values.Unknown(kind) {
		return nil
	}

	p := objectcheck.Problem{Code: finding.FieldInvalid, Path: values.Path{"spec", "url"}, Local: true}
	switch {
	case strings.HasPrefix(url, "oci://") && kind != "oci":
		p.Rule = "is an oci:// address, which Flux refuses in a repository of the default type"
		p.Remedy = "set spec.type: oci"
	case strings.HasPrefix(url, "http") && kind == "oci":
		p.Rule = "must start with oci:// in a repository of type oci"
		p.Remedy = "change the address"
		p.Fixes = []finding.Fix{{Do: "remove spec.type"}}
	default:
		return nil
	}

	return []objectcheck.Problem{p}
}

func nameAsLabel(o lint.Object) []objectcheck.Problem {
	if name := o.GetName(); len(name) <= validation.LabelValueMaxLength || values.Unknown(name) {
		return nil
	}
	return []objectcheck.Problem{
		{
			Code:  finding.FieldInvalid,
			Path:  values.Path{"metadata", "name"},
			Local: true,
			Rule: fmt.Sprintf(
				"must have at most %d characters, since Flux puts it into a label of every object",
				validation.LabelValueMaxLength,
			),
		},
	}
}

// commonMetadata reports the labels and annotations that the API server refuses in every object of
// a Kustomization or a release.
func commonMetadata(o lint.Object) []objectcheck.Problem {
	var out []objectcheck.Problem
	for _, field := range []string{"labels", "annotations"} {
		path := values.Path{"spec", "commonMetadata", field}
		pairs, _ := values.At(o.Object, path...).(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(pairs)) {
			value, _ := pairs[key].(string)
			text := key + value
			refusals := slices.Concat(validation.IsQualifiedName(key), validation.IsValidLabelValue(value))
			if field == "annotations" {
				text, refusals = key, validation.IsQualifiedName(strings.ToLower(key))
			}
			if len(refusals) == 0 {
				continue
			}

			p := objectcheck.Problem{
				Code:  finding.FieldInvalid,
				Path:  append(slices.Clip(path), key),
				Local: true,
				Rule: fmt.Sprintf(
					"is not a valid %s, so the API server refuses every object: %s",
					strings.TrimSuffix(field, "s"),
					definition.Explain(refusals[0]),
				),
			}
			built := o.Entry.Document.Built
			if values.HasVariable(text) && o.Entry.SkipsSubstitution() && built.Settled && !o.Rendered {
				p.Rule = "has a variable, but Flux adds these " + field + " after it has replaced variables, so the API server refuses every object"
				p.Remedy = "write the value"
				p.Fixes = []finding.Fix{{Do: "set the variable in the Kustomization that applies this resource"}}
			} else if values.Unknown(text) {
				continue
			}

			out = append(out, p)
		}
	}

	return out
}
