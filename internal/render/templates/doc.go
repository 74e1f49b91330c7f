// Package templates executes the templates of a chart with the result that Helm 3 or Helm 4 gives.
//
// Helm's engine parses every file on every render, collects unbounded output and cannot be stopped. This package runs text/template
// itself, on trees that are parsed once and into a bounded buffer, and notes what the templates ask about the cluster. The objects that
// templates see (.Chart, .Files, .Subcharts) and Helm's less common functions come from Helm's engine. Tests compare the two.
package templates
