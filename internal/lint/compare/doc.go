// Package compare pairs two revisions of a repository: the base, which the clusters run, and the head, which has
// the change. It finds the objects that change or are deleted, the findings that are new, and the line that causes
// each difference. Package changechecks decides which differences are harmful.
//
// # An example
//
// The comment of package [lint] shows a repository in which a Flux Kustomization applies the HelmRelease "wiki",
// whose chart renders the PersistentVolumeClaim (PVC) "data". The following commit renames the PVC. It also gives
// the chart a new version, so that the release has two changed inputs:
//
//	# clusters/prod/wiki.yaml
//	-    claimName: data
//	+    claimName: pages
//
//	# charts/wiki/Chart.yaml
//	-version: 1.0.0
//	+version: 1.1.0
//
// [Run] returns a [Comparison] with one [Side] for each revision. A Side is a tree with one [Node] for each object,
// placed below the resource that applies it:
//
//	Base                               Head
//	Kustomization flux-system          Kustomization flux-system
//	  GitRepository flux-system          GitRepository flux-system
//	  HelmRelease wiki                   HelmRelease wiki
//	    PersistentVolumeClaim data         PersistentVolumeClaim pages
//
// The Owner of the PVC's node is the node of the HelmRelease, and its Entry is the [lint.Entry] of that HelmRelease.
// InOtherRevision links the two nodes of the same object. It is nil for both PVCs, because Kubernetes cannot
// rename an object.
//
// A [Change] is an object that differs. There are three: the HelmRelease is updated, "data" is removed, and "pages"
// is added. Helm deletes an object that its chart no longer renders, so the node of "data" has a [Deletion].
// "portcullis diff" lists only the two PVCs, because they already show the effect of the HelmRelease's new value.
//
// A [Step] is a state that the cluster can pass through between the two sides. Flux delivers the chart and the
// values separately, so the base node of the HelmRelease has two steps:
//
//   - The new chart with the old values, which still renders "data".
//   - The old chart with the new values, which already renders "pages".
//
// Here the steps do no further harm. In other commits, a step can delete an object that both sides have.
//
// An [Edit] is the line that causes a Change. The commit edits two lines, but only "claimName: pages" removes
// "data". Package changechecks therefore reports a DataLoss error at that line of clusters/prod/wiki.yaml.
package compare
