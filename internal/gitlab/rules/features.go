package rules

import (
	"fmt"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
)

// useIngress is the way out on a chart that cannot use an existing Gateway. Its Ingress is on by default.
const useIngress = "remove spec.networking, and set global.ingress.class and global.ingress.tls.secretName"

// FieldsNeedNewerChart reports the fields of a GitLabCore that a version of the chart is too old to read.
func FieldsNeedNewerChart(spec v2alpha1.GitLabCoreSpec, chartVersion string) []finding.Fault {
	var faults []finding.Fault
	for _, field := range fieldsWithFirstChart(spec) {
		if field.IsReadBy(chartVersion) {
			continue
		}

		if field == derive.FieldEnvoyGatewayController || field == derive.FieldGatewayClass {
			faults = append(faults, unsupportedModeFault(field, chartVersion))
		} else {
			faults = append(faults, ignoredFieldFault(field, chartVersion))
		}
	}
	return faults
}

// fieldsWithFirstChart returns the fields that the spec sets and that some charts do not read.
func fieldsWithFirstChart(spec v2alpha1.GitLabCoreSpec) []derive.Field {
	var fields []derive.Field
	if spec.OpenBao != nil {
		fields = append(fields, derive.FieldOpenBaoPostgreSQL)
	}
	if spec.OrbitRef != nil {
		fields = append(fields, derive.FieldOrbitRef)
	}

	networking := spec.Networking
	if networking == nil {
		return fields
	}

	if networking.EnvoyGatewayController != nil {
		fields = append(fields, derive.FieldEnvoyGatewayController)
	}
	if networking.GatewayClass != nil {
		fields = append(fields, derive.FieldGatewayClass)
	}
	if networking.Gateway != nil {
		fields = append(fields, derive.FieldGateway)
		if networking.Gateway.ConfigureEnvoy {
			fields = append(fields, derive.FieldGatewayConfigureEnvoy)
		}
	}
	return fields
}

// unsupportedModeFault refuses a mode of networking that provisions a Gateway.
func unsupportedModeFault(field derive.Field, chartVersion string) finding.Fault {
	fault := finding.Fault{
		Code:    finding.FeatureNeedsVersion,
		Field:   string(field),
		Value:   finding.Digest(chartVersion),
		Message: fmt.Sprintf("needs chart %s or later, and the version is %s", field.FirstChart(), chartVersion),
		Remedy:  "choose a later version",
	}

	if !derive.FieldGateway.IsReadBy(chartVersion) {
		return fault.Advise(useIngress)
	}
	return fault.Advise("use spec.networking.gateway")
}

// ignoredFieldFault warns of a field without which the instance still runs.
func ignoredFieldFault(field derive.Field, chartVersion string) finding.Fault {
	fault := finding.Fault{
		Severity: finding.Warning,
		Code:     finding.FeatureNeedsVersion,
		Field:    string(field),
		Value:    finding.Digest(chartVersion),
		Message:  fmt.Sprintf("has no effect below chart %s, and the version is %s", field.FirstChart(), chartVersion),
		Remedy:   "upgrade first",
	}

	if field == derive.FieldGateway {
		return fault.Advise(useIngress)
	}
	if field == derive.FieldOpenBaoPostgreSQL { // The field is required, so it cannot be removed.
		fault.Remedy = "upgrade, but if OpenBao has run, first copy its tables to the database in this field"
		return fault.WithNote("this chart keeps OpenBao's tables in GitLab's own database by default")
	}
	return fault.Advise("remove the field")
}
