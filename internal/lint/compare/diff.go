package compare

import (
	"strconv"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// Diff is what a change does to the clusters. It holds no secret. Its JSON form is the output of
// "portcullis diff -o json".
type Diff struct {
	// Hazards are the findings that the change introduces, errors first.
	Hazards []Hazard `json:"hazards"`
	// Releases are those with visible changes. One that changes alike in several clusters is listed once.
	Releases []Release `json:"releases"`
	// Unchanged counts the releases with the same inputs in both revisions.
	Unchanged int `json:"unchanged"`
	// Folded counts hidden changes: chart and version labels, checksums, random output and ignored differences.
	Folded int `json:"folded"`
	// Paths are the files that differ, by what the comparison has made of them.
	Paths *lint.ChangedPaths `json:"changedPaths,omitempty"`
	// InputsMayDiffer says that a Helm command, which has no Paths, is not known to keep its chart and values.
	InputsMayDiffer bool `json:"-"`
}

// Hazard is a finding that the base does not have.
type Hazard struct {
	Severity string   `json:"severity"`
	Code     string   `json:"code"`
	Clusters []string `json:"clusters,omitempty"`
	Resource string   `json:"resource,omitempty"`
	File     string   `json:"file"`
	Line     int      `json:"line"`
	Message  string   `json:"message"`
	Remedy   string   `json:"remedy,omitempty"`
	// WarningReason is that of finding.Fault.
	WarningReason string `json:"warningReason,omitempty"`
	// Incomplete says that the diff is missing something because of this finding.
	Incomplete bool `json:"incomplete,omitempty"`

	// Field is the path with which Message starts, if any.
	Field string `json:"-"`
	// Explanation has the parts from which Message and Remedy are derived.
	Explanation finding.Explanation `json:"-"`
	// StandIn says that the finding comes from a stand-in chart.
	StandIn bool `json:"-"`
}

// Release is the change of one Helm release, or of the plain manifests that are applied together.
type Release struct {
	Name     string   `json:"name"`
	Clusters []string `json:"clusters,omitempty" mask:"-"`
	// Chart is set for a bump: "web 1.0.0 -> 1.1.0".
	Chart  string  `json:"chart,omitempty"`
	Images []Image `json:"images,omitempty"`
	// Restarts are the workloads that replace their pods.
	Restarts []string `json:"restarts,omitempty"`
	Objects  []Object `json:"objects,omitempty"`
}

// Image is a container whose image changes. From or To is empty for a container that is added or removed.
type Image struct {
	Workload  string `json:"workload"`
	Container string `json:"container"`
	From      string `json:"from,omitempty"`
	To        string `json:"to,omitempty"`
}

// Object is the change of one Kubernetes object.
type Object struct {
	// Change is added, changed, removed, or kept for an object that is no longer applied and stays in the cluster.
	Change    string `json:"change" mask:"-"`
	Kind      string `json:"kind" mask:"-"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
	// Fields has one entry without a path for an object that comes or goes as a whole.
	Fields []Field `json:"fields"`
}

// String returns "Kind namespace/name".
func (o Object) String() string {
	if o.Namespace == "" {
		return o.Kind + " " + o.Name
	}
	return o.Kind + " " + o.Namespace + "/" + o.Name
}

// Field is one changed field with its causes.
type Field struct {
	Path string `json:"path,omitempty"`
	// Lines are a unified diff: each starts with "-", "+" or a space. They are masked before they
	// are compared, by their place in the object.
	Lines  []string `json:"lines,omitempty" mask:"-"`
	Causes []Cause  `json:"causes"`
}

// Cause is an edit that leads to a change.
type Cause struct {
	File string `json:"file" mask:"-"`
	Line int    `json:"line"`
	// Removed says that the change removes the line, so that Line counts in the base.
	Removed bool `json:"removed,omitempty"`
	// What names the value or the chart bump.
	What string `json:"what,omitempty"`
}

// String returns "file:line (what)".
func (c Cause) String() string {
	text := c.File + ":" + strconv.Itoa(c.Line)
	if c.Removed {
		text += ", removed"
	}
	if c.What != "" {
		text += " (" + c.What + ")"
	}
	return text
}
