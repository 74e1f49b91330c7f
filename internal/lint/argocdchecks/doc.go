// Package argocdchecks finds the mistakes in one revision of a cluster that are specific to Argo CD, such as sync
// options that fail every sync. Each exported function is a lint.Check, and is listed in checks.All.
//
// The rules by which Argo CD applies, orders and deletes objects are in package deploy/argocd.
// Checks that compare two revisions are in package lint/changechecks.
package argocdchecks
