package compare

import (
	"strconv"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint"
)

// Diff describes the effect of a change on the clusters. All secrets in it are masked. Its JSON form is the output of
// "portcullis diff -o json".
type Diff struct {
	// Hazards are the findings that the change introduces, errors first.
	Hazards []Hazard `json:"hazards"`
	// Releases are the releases with visible changes. A change that is the same in several clusters is listed once.
	Releases []Release `json:"releases"`
	// Unchanged counts the releases that have the same inputs in both revisions.
	Unchanged int `json:"unchanged"`
	// Folded counts the hidden changes: chart and version labels, checksums, random output and ignored differences.
	Folded int `json:"folded"`
	// Paths sorts the changed files into compared, harmless and unread files.
	Paths *lint.ChangedPaths `json:"changedPaths,omitempty"`
	// InputsMayDiffer is used for "portcullis helm", which has no Paths. It is true unless the chart and the values are
	// known to stay the same.
	InputsMayDiffer bool `json:"-"`
}

// Hazard is a finding that the change introduces.
type Hazard struct {
	// Severity is "error" or "warning".
	Severity string `json:"severity"`
	// Code is the kind of finding, such as "DataLoss".
	Code string `json:"code"`
	// Clusters names the clusters that have the finding.
	Clusters []string `json:"clusters,omitempty"`
	// Resource names the resource that the finding is about, such as "HelmRelease web/web".
	Resource string `json:"resource,omitempty"`
	File     string `json:"file"`
	Line     int    `json:"line"`
	Message  string `json:"message"`
	// Remedy tells the user how to fix the problem.
	Remedy string `json:"remedy,omitempty"`
	// WarningReason explains why an error was lowered to a warning.
	WarningReason string `json:"warningReason,omitempty"`
	// Incomplete is true if a part of the change is missing from the diff because of this finding.
	Incomplete bool `json:"incomplete,omitempty"`

	// Field is the path with which Message starts, if any.
	Field string `json:"-"`
	// Explanation has the parts from which Message and Remedy are derived.
	Explanation finding.Explanation `json:"-"`
	// StandIn is true if the finding comes from a chart that was rendered in place of the real chart.
	StandIn bool `json:"-"`
}

// Release is the change of one Helm release, or of the plain manifests that are applied together.
type Release struct {
	// Name is the heading, which usually names the resource that applies the objects.
	Name string `json:"name"`
	// Clusters names the clusters that get this change.
	Clusters []string `json:"clusters,omitempty" mask:"-"`
	// Chart is set if the chart's version changes, as in "web 1.0.0 -> 1.1.0".
	Chart string `json:"chart,omitempty"`
	// Images are the containers that get another image.
	Images []Image `json:"images,omitempty"`
	// Restarts names the workloads that replace their pods.
	Restarts []string `json:"restarts,omitempty"`
	// Objects are the added, changed and removed objects.
	Objects []Object `json:"objects,omitempty"`
}

// Image is a container whose image changes.
type Image struct {
	Workload  string `json:"workload"`
	Container string `json:"container"`
	// From is the old image. It is empty for an added container.
	From string `json:"from,omitempty"`
	// To is the new image. It is empty for a removed container.
	To string `json:"to,omitempty"`
}

// Object is the change of one Kubernetes object.
type Object struct {
	// Change is "added", "changed", "removed" or "kept". A kept object is no longer applied, but stays in the cluster.
	Change    string `json:"change" mask:"-"`
	Kind      string `json:"kind" mask:"-"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
	// RenamedFrom is the old name of an added hook or Job that only gets a new name.
	RenamedFrom string `json:"-"`
	// RenamedTo is the new name of such a hook or Job, on the removed object.
	RenamedTo string `json:"-"`
	// Fields are the changed fields. An added, removed or kept object has a single Field without a path.
	Fields []Field `json:"fields"`
}

// String returns "Kind namespace/name", or "Kind name" for an object without a namespace.
func (o Object) String() string {
	if o.Namespace == "" {
		return o.Kind + " " + o.Name
	}

	return o.Kind + " " + o.Namespace + "/" + o.Name
}

// Field is one changed field of an object.
type Field struct {
	// Path names the field, such as "spec.replicas".
	Path string `json:"path,omitempty"`
	// Lines are a unified diff, in which each line starts with "-", "+" or a space. The values are masked by their
	// place in the object before they are compared, so the lines need no further masking.
	Lines []string `json:"lines,omitempty" mask:"-"`
	// Causes are the edited lines that change the field.
	Causes []Cause `json:"causes"`
}

// Cause is an edited line that leads to a change of an object.
type Cause struct {
	File string `json:"file" mask:"-"`
	Line int    `json:"line"`
	// Removed is true if the change removes the line. Line then refers to the file before the change.
	Removed bool `json:"removed,omitempty"`
	// What names the edited input, such as "image.tag" or "chart web 1.0.0 -> 1.1.0".
	What string `json:"what,omitempty"`
}

// String returns a text such as "apps/release.yaml:13 (image.tag)".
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
