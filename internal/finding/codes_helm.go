package finding

// Codes about finding a Helm chart and preparing its inputs.
const (
	// ChartNotFound reports a chart folder, chart or version that certainly does not exist.
	ChartNotFound Code = "ChartNotFound"
	// ValueMisread reports a value whose YAML type changes its meaning: the string "false" counts as true in a
	// template, and the number 4.10 becomes 4.1.
	ValueMisread Code = "ValueMisread"
	// KubeVersionAssumed reports a chart that refuses the default Kubernetes version and was checked with another
	// version.
	KubeVersionAssumed Code = "KubeVersionAssumed"
)

// PostRenderFailed reports a patch that Kustomize cannot apply to the rendered objects of a chart.
const PostRenderFailed Code = "PostRenderFailed"

// Reasons why a release is not fully checked although its chart is available.
const (
	// NeedsLookup means that a template depends on cluster objects, which it reads with Helm's lookup function.
	NeedsLookup Cause = "template needs lookup"
	// SchemaNotRead means that the chart's values.schema.json, or a part of it, could not be used.
	SchemaNotRead Cause = "values schema not read"
)
