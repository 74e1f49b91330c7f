// Package status describes running GitLab instances: versions, components, add-ons, the upgrade, and what is wrong.
//
// It reads through the Lister that it is given, and never asks for a Secret or a log.
package status

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/kube/readiness"
)

// Report is the output of portcullis status. It holds no time that is relative to now, so two
// reports are equal while nothing changes.
type Report struct {
	Instances []Instance `json:"instances"`
	// Unread says what could not be read, and so is missing from the report.
	Unread []string `json:"unread,omitempty"`
	// ResourceVersion is that of the list of GitLabCores.
	ResourceVersion string `json:"-"`
}

// Instance is a GitLabCore with what belongs to it.
type Instance struct {
	Release

	Namespace string `json:"namespace"`
	// Follows describes a version type other than Static.
	Follows   string    `json:"follows,omitempty"`
	Addresses []Address `json:"addresses,omitempty"`
	Upgrade   *Upgrade  `json:"upgrade,omitempty"`
	// NewerPatch is the newest patch of the minor of a fixed version.
	NewerPatch *v2alpha1.NewerPatch `json:"newerPatch,omitempty"`
	// Backup is the last one that was made before an upgrade.
	Backup   *v2alpha1.BackupRecord `json:"backup,omitempty"`
	Secrets  Secrets                `json:"secrets"`
	Addons   []Release              `json:"addons,omitempty"`
	Problems []Problem              `json:"problems"`
}

// PhaseNotFound is the phase of a GitLabCore that an add-on refers to and that does not exist.
const PhaseNotFound = "NotFound"

// Release is a GitLabCore, a Siphon or an Orbit.
type Release struct {
	Kind  string `json:"kind"`
	Name  string `json:"name"`
	Phase string `json:"phase"`
	// Ready, Reason and Message are those of the condition Ready. Ready is false while the operator
	// has not seen the current spec.
	Ready         bool   `json:"ready"`
	Reason        string `json:"reason,omitempty"`
	Message       string `json:"message,omitempty"`
	Suspended     bool   `json:"suspended,omitempty"`
	Version       string `json:"version,omitempty"`
	TargetVersion string `json:"targetVersion,omitempty"`
	GitLabVersion string `json:"gitlabVersion,omitempty"`
	// Endpoint is the NATS stream of a Siphon, or the gRPC address of an Orbit.
	Endpoint   string             `json:"endpoint,omitempty"`
	Components []Component        `json:"components,omitempty"`
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// Address is a hostname of an instance.
type Address struct {
	Host string `json:"host"`
	// Source is Ingress, HTTPRoute or, where neither was found, spec.hostname.
	Source string `json:"source"`
}

// Component is a Deployment, a StatefulSet, or a Job that has not completed.
type Component struct {
	Kind string `json:"kind"`
	Name string `json:"name"`
	// State is Ready, RollingOut, Paused, ScaledToZero, Stuck or Unavailable; for a Job it is Running, Stuck or Failed.
	State     string `json:"state"`
	Desired   int64  `json:"desired"`
	Available int64  `json:"available"`
	Updated   int64  `json:"updated"`
}

// Secrets is the state of the Secrets that the operator generates and of those that the spec names.
type Secrets struct {
	// mountMissing says that a Secret which the pods mount was deleted.
	mountMissing bool
	// Name is that of the GitLabSecrets. It is empty where there is none.
	Name  string `json:"name,omitempty"`
	Ready int    `json:"ready"`
	Total int    `json:"total"`
	// NotReady names the generated Secrets that are not complete.
	NotReady []string `json:"notReady,omitempty"`
	// Certificates and References are the reasons of the conditions CertificatesValid and ReferencesResolved.
	Certificates string `json:"certificates,omitempty"`
	References   string `json:"references,omitempty"`
	// KeysLost says that the condition KeysPresent is False.
	KeysLost bool `json:"keysLost,omitempty"`
}

// Upgrade is the upgrade that is under way or waits, or else the last one.
type Upgrade struct {
	State State `json:"state"`
	// Hop counts from 1, and is 0 once the upgrade has ended.
	Hop        int32        `json:"hop,omitempty"`
	Step       string       `json:"step,omitempty"`
	NextWindow *metav1.Time `json:"nextWindow,omitempty"`
	Hops       []Hop        `json:"hops"`
	// HopCount can exceed the length of Hops, where the status has no history.
	HopCount int `json:"hopCount"`
}

// Hop is the upgrade to one chart version.
type Hop struct {
	From    string `json:"from,omitempty"`
	Version string `json:"version"`
	Steps   []Step `json:"steps,omitempty"`
}

// Step is one step of a hop that was started.
type Step struct {
	Name       string       `json:"name"`
	State      State        `json:"state"`
	StartedAt  metav1.Time  `json:"startedAt"`
	FinishedAt *metav1.Time `json:"finishedAt,omitempty"`
	Warning    string       `json:"warning,omitempty"`
}

// State is that of an upgrade or of a step.
type State string

// The states. Stopped is a step or an upgrade that was given up before its end.
const (
	Waiting   State = "Waiting"
	Running   State = "Running"
	Retrying  State = "Retrying"
	Blocked   State = "Blocked"
	Failed    State = "Failed"
	Suspended State = "Suspended"
	Stopped   State = "Stopped"
	Complete  State = "Complete"
)

// Problem is something that is wrong.
type Problem struct {
	// Severity is error or warning.
	Severity string `json:"severity"`
	Kind     string `json:"kind"`
	Name     string `json:"name"`
	Reason   string `json:"reason"`
	Cause    string `json:"cause"`
	Remedy   string `json:"remedy,omitempty"`
	// Commands are what to run next, in this order. There is at least one.
	Commands []string `json:"commands"`

	// isFinding says that Reason is the code of a warning, which blocks nothing.
	isFinding bool
	// workload is the verdict on a workload or Job. It is zero for the problem of a condition.
	workload readiness.Finding
}

const (
	severityError   = "error"
	severityWarning = "warning"
)
