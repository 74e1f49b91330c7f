package rules

import (
	"fmt"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
)

// FieldsNeedNewerChart reports the fields of a GitLabCore that a version of the chart is too old to read.
func FieldsNeedNewerChart(spec v2alpha1.GitLabCoreSpec, chartVersion string) []finding.Fault {
	var faults []finding.Fault
	for _, field := range fieldsWithFirstChart(spec) {
		if !field.IsReadBy(chartVersion) {
			faults = append(faults, unreadFieldFault(field, chartVersion))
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

// unreadFieldFault refuses the two modes that provision a Gateway, and warns of any other field.
func unreadFieldFault(field derive.Field, chartVersion string) finding.Fault {
	const useIngress = "remove spec.networking, and set global.ingress.class and global.ingress.tls.secretName"

	fault := finding.Fault{Code: finding.FeatureNeedsVersion, Field: string(field), Value: finding.Digest(chartVersion)}

	if field == derive.FieldEnvoyGatewayController || field == derive.FieldGatewayClass {
		fault.Message = fmt.Sprintf("needs chart %s or later, and the version is %s", field.FirstChart(), chartVersion)
		fault.Remedy = "choose a later version"
		if !derive.FieldGateway.IsReadBy(chartVersion) {
			return fault.Advise(useIngress)
		}
		return fault.Advise("use spec.networking.gateway")
	}

	fault.Severity = finding.Warning
	fault.Message = fmt.Sprintf("has no effect below chart %s, and the version is %s", field.FirstChart(), chartVersion)
	fault.Remedy = "upgrade first"

	if field == derive.FieldGateway {
		return fault.Advise(useIngress)
	}
	if field == derive.FieldOpenBaoPostgreSQL { // The field is required, so it cannot be removed.
		return fault.WithNote("this chart keeps OpenBao's tables in GitLab's own database by default, " +
			"so copy them before you upgrade an OpenBao that has run")
	}
	return fault.Advise("remove the field")
}
