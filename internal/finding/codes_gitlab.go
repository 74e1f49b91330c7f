package finding

// Codes about how a GitLab instance is reached and what it runs on. docs/reference/codes/gitlab.md explains each.
const (
	// NoRoute is an address of an instance to which no route leads.
	NoRoute Code = "NoRoute"
	// RouteRemoved is an upgrade that removes the last route for HTTP or SSH, or a change that
	// deletes a Gateway which the routes name.
	RouteRemoved Code = "RouteRemoved"
	// NewerPatch is a fixed chart version whose minor has a newer patch.
	NewerPatch Code = "NewerPatch"
	// MinorUnmaintained is a chart version whose minor GitLab no longer patches.
	MinorUnmaintained Code = "MinorUnmaintained"
	// ImagesHeldBack is a value that keeps the chart's patches from GitLab's images.
	ImagesHeldBack Code = "ImagesHeldBack"
	// RouteTimeout is a route to the hostname that ends long transfers.
	RouteTimeout Code = "RouteTimeout"
	// BundledServer is an external server beside the one that the chart still installs.
	BundledServer Code = "BundledServer"
)
