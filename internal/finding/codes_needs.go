package finding

// Codes about what the pods of a GitLab instance need. docs/reference/codes/gitlab.md explains each.
const (
	// NotProvided is a Service, Secret, file or store that a pod is told to use and that nothing provides.
	NotProvided Code = "NotProvided"
	// ComponentOff is a setting for a component that the chart runs by default and the operator does not.
	ComponentOff Code = "ComponentOff"
)
