// Package additions finds what a minor of GitLab's chart adds to the minor before it, and looks each addition up in
// verdicts.yaml. The check fails for an addition without a verdict, so that a new value which moves data gets noticed.
//
// The package reads names only. It does not see a value that changes its meaning or its default, or that another
// component begins to read. Of a map that templates pass on whole, it sees only the keys that have a default.
package additions
