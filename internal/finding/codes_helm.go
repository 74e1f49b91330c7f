package finding

// The codes about how Helm reads values and what it knows of the cluster.
const (
	// ChartNotFound is a chart folder, chart or version that certainly does not exist.
	ChartNotFound Code = "ChartNotFound"
	// ValueMisread is a value whose YAML type changes its meaning: the string "false", which is
	// true, or the number 4.10, which is 4.1.
	ValueMisread Code = "ValueMisread"
	// KubeVersionAssumed is a chart that refuses the default Kubernetes version and was checked with another one.
	KubeVersionAssumed Code = "KubeVersionAssumed"
)

// PostRenderFailed is a patch that Kustomize cannot apply to what a chart renders.
const PostRenderFailed Code = "PostRenderFailed"

// The causes for which a release is not checked in full although its chart is available.
const (
	NeedsLookup   Cause = "template needs lookup"
	SchemaNotRead Cause = "values schema not read"
)
