package finding

// Codes about a change from one revision to another. docs/reference/codes/objects.md explains each.
const (
	// UpdateRefused is a change to an existing object that the API server refuses, such as one to an immutable field.
	UpdateRefused Code = "UpdateRefused"
	// DataLoss is a change that deletes a PersistentVolumeClaim, CRD or Namespace, or starts a
	// StatefulSet on empty volumes.
	DataLoss Code = "DataLoss"
	// DataFormatChanged is a database image whose new version does not start on the files of the old one.
	DataFormatChanged Code = "DataFormatChanged"
	// ManifestNotListed is a manifest or an overlay that a change adds and no kustomization file lists.
	ManifestNotListed Code = "ManifestNotListed"
	// ValueDropped is a value that affected the output of the previous chart and does nothing in the new one.
	ValueDropped Code = "ValueDropped"
	// DefaultChanged is a default that a chart bump changes and that reaches the rendered objects.
	DefaultChanged Code = "DefaultChanged"
	// CRDNotUpgraded is a change in the crds folder of a chart that the upgrade skips.
	CRDNotUpgraded Code = "CRDNotUpgraded"
	// ChartDowngrade is a release that moves to an older chart version.
	ChartDowngrade Code = "ChartDowngrade"
	// ChartNotDeployed is an edit of a chart in Git that Flux does not package, because its version stays the same.
	ChartNotDeployed Code = "ChartNotDeployed"
	// SpecNotApplied is a change to a resource that applies itself, and whose old spec cannot build the commit.
	SpecNotApplied Code = "SpecNotApplied"
	// SourceLeavesBranch is a change that points the source of a cluster at a branch which changes are not merged into.
	SourceLeavesBranch Code = "SourceLeavesBranch"
	// NotCompared is a changed release whose objects are unknown in one of the two revisions.
	NotCompared Code = "NotCompared"
)
