package judge

import (
	"errors"
	"io/fs"
	"path/filepath"
)

const outcomeFile = "outcome.json"

// Outcome is what a controller made of a scenario.
type Outcome struct {
	// Digest identifies the input.
	Digest string `json:"digest"`
	// Lost are the claims, Namespaces and CRDs of the old revision whose UID is gone or about to go, such as
	// "PersistentVolumeClaim shop/data". Kept are the others.
	Lost []string `json:"lost"`
	Kept []string `json:"kept"`
	// GoneSets are the StatefulSets of the old revision whose UID is gone.
	GoneSets []string `json:"goneSets,omitempty"`
	// ParentsFirst is the outcome of that order, if it was needed to decide on an error.
	ParentsFirst *Outcome `json:"parentsFirst,omitempty"`
	// Old and New are the states in which the controller settled.
	New State `json:"new"`
	Old State `json:"old"`
}

// State is a cluster in which the controller has nothing left to do.
type State struct {
	// Failures has a message for each Kustomization, HelmRelease, Application or ApplicationSet that fails.
	Failures []string `json:"failures"`
	// Applied has the fields that the appliers sent, by object. They are empty if it has been deleted since, or if Argo CD
	// replaced it, which leaves no record of what was sent.
	Applied map[string]map[string]any `json:"applied,omitempty"`
}

// KeptOutcome reads the outcome that a folder has for a scenario. It returns nil if there is none, or one of other files.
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
