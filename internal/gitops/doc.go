// Package gitops reads what GitOps repositories install charts with, Flux HelmReleases, Argo CD Applications and kustomization files,
// and gives the chart and the values that Helm would be handed, each value with the field it comes from.
//
// The resources are checked and never reconciled, so that they are read as plain maps: a field that a newer
// controller adds does no harm. The order in which values are merged is that of the newest release of each controller.
package gitops
