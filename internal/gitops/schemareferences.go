package gitops

import (
	"fmt"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/deploy/flux"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// CheckSchemaReferences reports a values.schema.json that refers to another document, which Helm refuses to load.
// The finding is an error if the version of Flux is known to have such a Helm. Other installers show no version.
func (r Release) CheckSchemaReferences(
	tools chartcheck.Tools, input chartcheck.Release, unknown values.UnknownSources, version flux.Version,
) []finding.Fault {
	references := tools.Schemas.ExternalReferences(input.Chart, input.Effective)
	if len(references) == 0 || r.alwaysSkipsSchema() {
		return nil
	}

	// An unknown value may disable a subchart, so a reference that Helm certainly reads is preferred.
	certain := slices.IndexFunc(references, func(reference schema.ExternalReference) bool {
		return !hasUnknownSwitch(reference, input.Effective, unknown)
	})
	reference := references[max(certain, 0)]

	owner := "chart " + input.Chart.Ref.String()
	if subchart := reference.Subchart; subchart != "" {
		owner = "the subchart " + subchart + " of " + owner
	}

	severity := finding.Warning
	refusal := "Helm refuses a reference to another document from 3.22.2 and 4.3.3 on"
	if r.Applier == chartcheck.Flux {
		refusal = "Flux refuses a reference to another document from 2.10.2 on"
		if version.RefusesExternalSchemas {
			severity = finding.Error
		}
	}

	address := finding.WithoutCredentials(reference.Address)
	message := fmt.Sprintf("the values.schema.json of %s refers to %s, and %s", owner, address, refusal)
	fault := chartcheck.Fault(severity, finding.ChartFault, r.Fields.Chart, message)

	if advice := r.adviseSkippingSchema(); advice != "" {
		fault = fault.Advise(advice)
	}
	if input.Published {
		fault = fault.Advise("use a version of the chart whose schema is self-contained")
	} else {
		fault = fault.Advise("replace each such $ref with the definition that it refers to")
	}

	reason := finding.Because("a value that is not known may disable the subchart")
	return finding.Soften([]finding.Fault{fault}, reason, func(finding.Fault) bool { return certain < 0 })
}

func hasUnknownSwitch(
	reference schema.ExternalReference, effective values.Effective, unknown values.UnknownSources,
) bool {
	return slices.ContainsFunc(reference.Switches, func(path values.Path) bool {
		written, _ := effective.Lookup(path)
		return unknown.CanSet(path) || undecided(written, false)
	})
}

// adviseSkippingSchema names the installer's setting. Kustomize has none, and a chart folder has no known installer.
func (r Release) adviseSkippingSchema() string {
	switch r.Applier {
	case chartcheck.Flux:
		return "set " + strings.Join(r.unsetSchemaSwitches(), " and ") + " to true"
	case chartcheck.ArgoCD:
		return "set helm.skipSchemaValidation to true in this source"
	case chartcheck.HelmCommand:
		return "pass --skip-schema-validation, here and to Helm"
	case chartcheck.Kustomize, chartcheck.Helm, chartcheck.Operator:
	}
	return ""
}

// alwaysSkipsSchema reports whether neither an install nor an upgrade reads the chart's schemas.
func (r Release) alwaysSkipsSchema() bool {
	if r.Applier == chartcheck.Flux {
		return len(r.unsetSchemaSwitches()) == 0
	}
	return r.SkipsSchema
}

// unsetSchemaSwitches returns the fields that a HelmRelease still needs to skip schema validation.
func (r Release) unsetSchemaSwitches() []string {
	var fields []string
	for _, action := range []string{"install", "upgrade"} {
		field := values.Path{"spec", action, "disableSchemaValidation"}
		if values.At(r.Resource.Object, field...) != true {
			fields = append(fields, field.String())
		}
	}
	return fields
}

// schemaReferenceFaults is CheckSchemaReferences for a single revision, which may be an install or an upgrade.
func (r Release) schemaReferenceFaults(req Request, input chartcheck.Release, known Values) []finding.Fault {
	faults := r.CheckSchemaReferences(req.Tools, input, known.Unknown, req.Flux)
	reason := finding.Because("the release skips schema validation either for installs or for upgrades")
	return finding.Soften(faults, reason, func(finding.Fault) bool { return r.SkipsSchema })
}
