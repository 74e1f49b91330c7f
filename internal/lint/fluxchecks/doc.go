// Package fluxchecks finds the mistakes in one revision of a cluster that are specific to Flux, such as an undefined
// postBuild variable or a Secret that cannot be decrypted. Its checks are listed in checks.All.
//
// The rules by which Flux applies, orders and deletes objects are in package deploy/flux.
// Checks that compare two revisions are in package lint/changechecks.
package fluxchecks
