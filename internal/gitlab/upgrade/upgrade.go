// Package upgrade knows how a GitLab release goes from one chart version to the next without an interruption: which steps there
// are, and what its objects look like in each.
//
// The old pods serve while the migrations run that the new ones need; the new ones start although the rest is left; then
// the rest runs, and the pods start once more, now with the check of the database schema. The package also builds the Jobs of the
// preflight and the backup, and parses their reports. Package decision says when each step runs.
package upgrade

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
)

// Steps are the steps that take a release to one chart version, in their order. Those that prepare a hop come before.
func Steps() []v2alpha1.UpgradeStep {
	return []v2alpha1.UpgradeStep{
		v2alpha1.UpgradePreMigrations, v2alpha1.UpgradeRollout, v2alpha1.UpgradeMigrations,
		v2alpha1.UpgradeRestart, v2alpha1.UpgradeBatchedMigrations,
	}
}

// Next returns the step after another one, empty after the last. SkipBatched leaves out the wait for batched background migrations.
func Next(step v2alpha1.UpgradeStep, skipBatched bool) v2alpha1.UpgradeStep {
	steps := Steps()
	at := slices.Index(steps, step) + 1
	if at == len(steps) || skipBatched && steps[at] == v2alpha1.UpgradeBatchedMigrations {
		return ""
	}
	return steps[at]
}

// Describe says what is done in a step, for messages.
func Describe(step v2alpha1.UpgradeStep) string {
	switch step {
	case v2alpha1.UpgradeWindow:
		return "waiting for the maintenance window"
	case v2alpha1.UpgradePreflight:
		return "checking the new image, PostgreSQL and Redis"
	case v2alpha1.UpgradeBackup:
		return "backing up"
	case v2alpha1.UpgradePreMigrations:
		return "running the migrations that the new pods need"
	case v2alpha1.UpgradeRollout:
		return "replacing the pods of webservice and Sidekiq"
	case v2alpha1.UpgradeMigrations:
		return "running all migrations"
	case v2alpha1.UpgradeRestart:
		return "restarting the pods of webservice and Sidekiq"
	case v2alpha1.UpgradeBatchedMigrations:
		return "waiting for batched background migrations"
	}
	return string(step)
}

// RunsJob reports whether a step is done when its Job is; the others are when the workloads are rolled out.
func RunsJob(step v2alpha1.UpgradeStep) bool {
	return step != v2alpha1.UpgradeRollout && step != v2alpha1.UpgradeRestart
}

// labels of the chart.
const (
	labelComponent = layout.LabelComponent
	labelBatched   = "gitlab.com/batched-background-migrations-check"
)

// Components are the values of the label app of the Deployments that need the database schema of their version.
func Components() []string { return []string{layout.Webservice, layout.Sidekiq} }

// LabelComponent is the label that names the component an object of the chart belongs to.
const LabelComponent = labelComponent

// Parts are the objects of a release as an upgrade treats them.
type Parts struct {
	// Workloads are the Deployments that need the database schema of their version.
	Workloads []*unstructured.Unstructured
	// Migrations is the Job that migrates the database, nil where the chart renders none.
	Migrations *unstructured.Unstructured
	// Batched is the chart's own Job that waits for batched background migrations, nil where it renders none.
	Batched *unstructured.Unstructured
	// Rest is everything else.
	Rest []*unstructured.Unstructured
}

// Split sorts the objects of a release into its parts.
func Split(objects []*unstructured.Unstructured) Parts {
	var p Parts
	for _, o := range objects {
		component := o.GetLabels()[labelComponent]
		switch {
		case o.GetKind() == "Deployment" && slices.Contains(Components(), component):
			p.Workloads = append(p.Workloads, o)
		case isBatched(o):
			p.Batched = o
		case o.GetKind() == "Job" && component == layout.Migrations:
			p.Migrations = o
		default:
			p.Rest = append(p.Rest, o)
		}
	}
	return p
}

func isBatched(o *unstructured.Unstructured) bool {
	return o.GetKind() == "Job" && o.GetLabels()[labelBatched] == "true"
}

// AtRest returns the objects of a release that is not being upgraded: the Job that waits for batched background migrations belongs to
// upgrades alone.
func AtRest(objects []*unstructured.Unstructured) []*unstructured.Unstructured {
	return slices.DeleteFunc(slices.Clone(objects), isBatched)
}

// Objects returns what a step applies beside its Job: the rest of the release, and the workloads as the step needs them.
func (p Parts) Objects(step v2alpha1.UpgradeStep) []*unstructured.Unstructured {
	out := slices.Clone(p.Rest)
	for _, w := range p.Workloads {
		w = w.DeepCopy()
		switch step {
		case v2alpha1.UpgradePreMigrations:
			_ = unstructured.SetNestedField(w.Object, true, "spec", "paused")
		case v2alpha1.UpgradeRollout, v2alpha1.UpgradeMigrations:
			setEnv(w, "initContainers", containerDependencies, envBypass)
		case v2alpha1.UpgradeRestart, v2alpha1.UpgradeBatchedMigrations, v2alpha1.UpgradeWindow, v2alpha1.UpgradePreflight, v2alpha1.UpgradeBackup:
		}
		out = append(out, w)
	}
	return out
}
