package derive

import (
	"fmt"

	"github.com/Masterminds/semver/v3"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"
)

// Field is a field of a GitLabCore whose values older charts do not read.
type Field string

// The fields that have a first chart. Every supported chart reads the other fields.
const (
	FieldGateway                Field = "spec.networking.gateway"
	FieldGatewayConfigureEnvoy  Field = "spec.networking.gateway.configureEnvoy"
	FieldGatewayClass           Field = "spec.networking.gatewayClass"
	FieldEnvoyGatewayController Field = "spec.networking.envoyGatewayController"
	FieldOpenBaoPostgreSQL      Field = "spec.openbao.postgresql"
	FieldOrbitRef               Field = "spec.orbitRef"
)

// FirstChart returns the version of the first chart that reads the field.
func (f Field) FirstChart() string {
	return map[Field]string{
		FieldGateway:                versioning.FirstChartWithGatewayRef,
		FieldOpenBaoPostgreSQL:      "9.11.0",
		FieldGatewayConfigureEnvoy:  "10.4.0",
		FieldGatewayClass:           "10.4.0",
		FieldEnvoyGatewayController: "10.4.0",
		FieldOrbitRef:               "10.4.0",
	}[f]
}

// IsReadBy reports whether a version of the chart reads the field. A pre-release of the first chart does.
func (f Field) IsReadBy(chartVersion string) bool {
	version, err := semver.NewVersion(chartVersion)
	if err != nil {
		return false
	}

	minor := fmt.Sprintf("%d.%d.0", version.Major(), version.Minor())
	return !versioning.Older(minor, f.FirstChart())
}
