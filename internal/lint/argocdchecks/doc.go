// Package argocdchecks has the checks of a cluster that follow from the rules of Argo CD.
package argocdchecks
