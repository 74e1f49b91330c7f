// Package policy checks releases against the rules of a cluster's administrators: CEL expressions over effective values and rendered
// objects.
//
// Expressions are compiled and evaluated with the API server's libraries, so that who writes a
// ValidatingAdmissionPolicy knows how to write a ReleasePolicy. What this package adds is where a value stands: each one that an expression
// reads knows its path, and a broken rule names the value behind it.
package policy
