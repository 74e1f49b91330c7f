package judge

import (
	"errors"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
)

const (
	outcomeFile = "outcome.json"
	// stuck starts the failure of a wait that timed out.
	stuck = "stuck: "
)

var timeOut = regexp.MustCompile(
	`^` + stuck + `|(?i)timeout waiting|timed out|deadline ?exceeded|i/o timeout|handler timeout`,
)

// Outcome is what a controller made of a scenario.
type Outcome struct {
	// Digest identifies the input.
	Digest string `json:"digest"`
	// Lost are the claims, Namespaces and CRDs of the old revision whose UID is gone or about to go, such as
	// "PersistentVolumeClaim shop/data". Kept are the others.
	Lost []string `json:"lost"`
	Kept []string `json:"kept"`
	// Unmounted are the kept claims that no workload mounts any more, although the one that did is still there.
	Unmounted []string `json:"unmounted,omitempty"`
	// Stopped are the workloads of the old revision that are gone.
	Stopped []string `json:"stopped,omitempty"`
	// Followed has the outcome of each Plan by its digest.
	Followed map[string]*Outcome `json:"followed,omitempty"`
	// GoneSets are the StatefulSets of the old revision whose UID is gone.
	GoneSets []string `json:"goneSets,omitempty"`
	// ParentsFirst is the outcome of that order, if it was needed to decide on an error.
	ParentsFirst *Outcome `json:"parentsFirst,omitempty"`
	// NextSync is the outcome with one more sync after the change, if it was needed to decide on an error.
	NextSync *Outcome `json:"nextSync,omitempty"`
	// Installed is the new revision on a new cluster, if it was needed to decide on an error in a chart that keeps its
	// version.
	Installed *State `json:"installed,omitempty"`
	// Old and New are the states in which the controller settled.
	New State `json:"new"`
	Old State `json:"old"`
}

// State is a cluster in which the controller has nothing left to do.
type State struct {
	// Failures has a message for each Kustomization, HelmRelease, Application or ApplicationSet that fails, and for
	// each wait that timed out.
	Failures []string `json:"failures"`
	// Applied has the fields that the appliers sent, by object. They are empty if it has been deleted since, or if Argo
	// CD replaced it, which leaves no record of what was sent.
	Applied map[string]map[string]any `json:"applied,omitempty"`
}

// TimeOuts returns the failures that a faster machine might not have.
func (s State) TimeOuts() []string {
	return slices.DeleteFunc(slices.Clone(s.Failures), func(failure string) bool {
		return !timeOut.MatchString(failure)
	})
}

// KeptOutcome reads the outcome that a folder has for a scenario. It returns nil if there is none, or one of other
// files.
func KeptOutcome(s Scenario, folder string) (*Outcome, error) {
	var o Outcome
	err := readJSON(filepath.Join(folder, outcomeFile), &o)
	if errors.Is(err, fs.ErrNotExist) || err == nil && o.Digest != s.digest() {
		return nil, nil
	}
	return &o, err
}

// Keep writes the outcome beside its scenario.
func (o *Outcome) Keep(folder string) error { return writeJSON(filepath.Join(folder, outcomeFile), o) }
