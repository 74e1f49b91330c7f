package finding

// Codes about how a GitLab instance is reached and what it runs on. docs/reference/codes/gitlab-settings.md explains each.
const (
	// NoRoute is an instance whose hostname no rendered object serves.
	NoRoute Code = "NoRoute"
	// RouteRemoved is an upgrade that removes the last route for HTTP or for Git over SSH.
	RouteRemoved Code = "RouteRemoved"
	// BundledServer is an external server beside the one that the chart still installs.
	BundledServer Code = "BundledServer"
)
