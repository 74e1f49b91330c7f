package finding

// Codes about a change from one revision of a repository to another.
// docs/reference/codes/objects.md explains each code.
const (
	// UpdateRefused reports a change to an existing object that the API server refuses, such as an edit of an
	// immutable field.
	UpdateRefused Code = "UpdateRefused"
	// DataLoss reports a change that deletes a PersistentVolumeClaim, CRD or Namespace, or starts a StatefulSet on
	// empty volumes.
	DataLoss Code = "DataLoss"
	// DataFormatChanged reports a database image whose new version does not start on the data files of the old
	// version.
	DataFormatChanged Code = "DataFormatChanged"
	// ManifestNotListed reports a manifest or an overlay that a change adds and no kustomization file lists.
	ManifestNotListed Code = "ManifestNotListed"
	// ValueDropped reports a value that affected the output of the previous chart and does nothing in the new chart.
	ValueDropped Code = "ValueDropped"
	// DefaultChanged reports a default that a chart upgrade changes and that affects the rendered objects.
	DefaultChanged Code = "DefaultChanged"
	// CRDNotUpgraded reports a change in the crds folder of a chart that the upgrade skips.
	CRDNotUpgraded Code = "CRDNotUpgraded"
	// ChartDowngrade reports a release that moves to an older chart version.
	ChartDowngrade Code = "ChartDowngrade"
	// ChartNotDeployed reports an edit of a chart in Git that Flux does not package, because its version stays the
	// same.
	ChartNotDeployed Code = "ChartNotDeployed"
	// SpecNotApplied reports a change to a resource that applies itself, and whose old spec cannot build the commit.
	SpecNotApplied Code = "SpecNotApplied"
	// SourceLeavesBranch reports a change that points the source of a cluster at a branch which changes are not
	// merged into.
	SourceLeavesBranch Code = "SourceLeavesBranch"
	// NotCompared reports a changed release whose objects are unknown in one of the two revisions.
	NotCompared Code = "NotCompared"
)
