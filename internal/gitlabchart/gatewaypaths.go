package gitlabchart

import "github.com/portcullis-operator/portcullis/internal/gitlabchart/versioning"

const (
	firstChartWithGatewayAnnotations  = "9.10.0"
	firstChartWithGatewayAPIResources = "9.11.0"
)

// gatewayPaths are the paths of the values that configure the chart's own Gateway.
type gatewayPaths struct {
	className string
	listeners string
	// protocol is the default for all listeners.
	protocol string
	// annotations is empty if the chart cannot annotate its Gateway.
	annotations string
}

// gatewayPathsOf returns the paths that a version of the chart reads.
func gatewayPathsOf(version string) gatewayPaths {
	if !versioning.Older(version, firstChartWithGatewayAPIResources) {
		return gatewayPaths{
			className:   "gatewayApiResources.class.name",
			listeners:   "gatewayApiResources.gateway.listeners",
			protocol:    "gatewayApiResources.gateway.protocol",
			annotations: "gatewayApiResources.gateway.annotations",
		}
	}

	paths := gatewayPaths{
		className: "global.gatewayApi.class.name",
		listeners: "global.gatewayApi.listeners",
		protocol:  "global.gatewayApi.protocol",
	}
	if !versioning.Older(version, firstChartWithGatewayAnnotations) {
		paths.annotations = "global.gatewayApi.gateway.annotations"
	}
	return paths
}
