// Package chartcheck is what a chart says to the values it is given: its schema, its defaults, its templates and the objects they
// render, each fault at the value that a person wrote.
//
// It knows values and charts and no resource that brings them: GitLabCores, HelmReleases and Applications are
// checked by the same code.
package chartcheck
