package gitlabchart

// firstChartWithGatewayRef is the first chart that reads global.gatewayApi.gatewayRef.
const firstChartWithGatewayRef = "9.9.0"

// gatewayPaths are the paths of the values that configure the chart's own Gateway.
type gatewayPaths struct {
	className string
	listeners string
	// annotations is empty if the chart cannot annotate its Gateway.
	annotations string
}

// gatewayPathsOf returns the paths that the release's chart reads. Chart 9.11 moved these values out of
// global.gatewayApi. It does not render with the old class, so a release that has that value is on an older chart.
func gatewayPathsOf(r *review) gatewayPaths {
	if r.Settings.Value("global.gatewayApi.class.name") == nil {
		return gatewayPaths{
			className:   "gatewayApiResources.class.name",
			listeners:   "gatewayApiResources.gateway.listeners",
			annotations: "gatewayApiResources.gateway.annotations",
		}
	}

	paths := gatewayPaths{
		className: "global.gatewayApi.class.name",
		listeners: "global.gatewayApi.listeners",
	}
	const annotations = "global.gatewayApi.gateway.annotations"
	if r.Settings.Value(annotations) != nil {
		paths.annotations = annotations
	}
	return paths
}
