// Package templates executes the templates of a chart, with the same result as Helm 3 or Helm 4.
//
// Helm's own engine parses every file on every render, collects unbounded output and cannot be stopped. This
// package therefore runs text/template itself. It parses each file once, limits the size of the output, and
// records which objects and API versions the templates ask the cluster for.
//
// Helm's engine still provides the built-in objects (.Chart, .Files, .Subcharts) and the less common template
// functions. Tests compare the output of the two engines.
//
// To render a chart, create a Release with Helm3 or Helm4 and pass it to Engine.Render.
package templates
