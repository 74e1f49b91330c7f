// Package reads finds the chart values that the templates of a chart read.
//
// It follows the templates without running them: through variables, with and range, named templates and the maps
// that templates build, in every branch, for the chart and all its subcharts. What it cannot follow it takes for read: a path that
// it does not know is one that no template looks at.
package reads
