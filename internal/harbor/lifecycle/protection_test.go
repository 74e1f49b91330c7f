package lifecycle_test

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/harbor/v1alpha1"
)

// When a Project and its ImmutableTagRule are deleted together, images that stay in Harbor must stay protected. Each
// case starts with both resources and one image, and ends when the rule's resource is gone.
// Harbor refuses to delete a project that has images, and an orphaned or suspended Project does not ask it to.
func TestImmutableRuleStaysInHarborWhileADeletedProjectKeepsItsImages(t *testing.T) {
	tests := []struct {
		name             string
		steps            func(env *world, project, rule resource)
		wantRuleInHarbor bool
	}{
		{
			name:             "only the rule is deleted",
			steps:            func(env *world, _, rule resource) { env.delete(rule) },
			wantRuleInHarbor: false,
		},
		{
			name: "only the rule is deleted, and the project has Orphan",
			steps: func(env *world, project, rule resource) {
				env.patchSpec(project, setOrphan)
				env.delete(rule)
			},
			wantRuleInHarbor: false,
		},
		{
			name: "the project is orphaned",
			steps: func(env *world, project, rule resource) {
				env.patchSpec(project, setOrphan)
				env.delete(project, rule)
			},
			wantRuleInHarbor: true,
		},
		{
			name: "the orphaned project is gone before the rule",
			steps: func(env *world, project, rule resource) {
				env.patchSpec(project, setOrphan)
				env.delete(project, rule)
				env.reconcileExpecting(project, gone)
			},
			wantRuleInHarbor: true,
		},
		{
			name: "the orphaned project has no images",
			steps: func(env *world, project, rule resource) {
				env.patchSpec(project, setOrphan)
				env.deleteImages()
				env.delete(project, rule)
			},
			wantRuleInHarbor: false,
		},
		{
			name: "the project is suspended",
			steps: func(env *world, project, rule resource) {
				env.patchSpec(project, `"suspend":true`)
				env.delete(project, rule)
			},
			wantRuleInHarbor: true,
		},
		{
			// This looks like a renamed Project, so only the rule counts as deleted.
			name: "the orphaned project is about to be adopted again",
			steps: func(env *world, project, rule resource) {
				env.patchSpec(project, setOrphan)
				env.delete(project, rule)
				env.reconcileExpecting(project, gone)
				env.apply("Project", oldNamespace, adopting)
			},
			wantRuleInHarbor: false,
		},
		{
			// A Project in Conflict manages nothing, so the project is still an orphan.
			name: "the orphaned project comes back in Conflict",
			steps: func(env *world, project, rule resource) {
				env.patchSpec(project, setOrphan)
				env.delete(project, rule)
				env.reconcileExpecting(project, gone)
				env.reconcileExpecting(env.apply("Project", oldNamespace), v1alpha1.ReasonConflict)
			},
			wantRuleInHarbor: true,
		},
		{
			name: "the images are deleted later",
			steps: func(env *world, project, rule resource) {
				deleteBothAndExpectBlocked(env, project, rule)
				env.deleteImages()
			},
			wantRuleInHarbor: false,
		},
		{
			name: "the rule is disabled in Harbor, as advised",
			steps: func(env *world, project, rule resource) {
				deleteBothAndExpectBlocked(env, project, rule)
				const advice = "disable the rule in Harbor"
				if message := env.readyCondition(rule).Message; !strings.Contains(message, advice) {
					env.t.Errorf("Ready message = %q, want it to contain %q", message, advice)
				}
				env.harbor.Change("tagrules", func(o map[string]any) { o["disabled"] = true })
			},
			wantRuleInHarbor: false,
		},
		{
			name: "the project is orphaned later",
			steps: func(env *world, project, rule resource) {
				deleteBothAndExpectBlocked(env, project, rule)
				env.patchSpec(project, setOrphan)
				env.reconcileExpecting(project, gone)
			},
			wantRuleInHarbor: true,
		},
		{
			name: "another namespace adopts the project first",
			steps: func(env *world, project, rule resource) {
				env.delete(project, rule)
				env.createReady("Project", newNamespace, adopting)
				env.reconcileExpecting(project, gone)
			},
			wantRuleInHarbor: true,
		},
		{
			name: "the namespace is deleted, and the wait times out",
			steps: func(env *world, _, rule resource) {
				namespace := &corev1.Namespace{Name: oldNamespace}
				env.must(env.cluster.Delete(env.t.Context(), namespace))
				env.delete(rule)
				env.reconcileExpecting(rule, deletionBlocked)
				env.clockAhead = 3 * time.Minute // A deleted namespace is kept waiting for two minutes.
			},
			wantRuleInHarbor: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			env := newWorld(t)
			project := env.createReady("Project", oldNamespace)
			rule := env.createReady("ImmutableTagRule", oldNamespace)
			env.pushImage()

			tt.steps(env, project, rule)
			env.reconcileExpecting(rule, gone)

			if tt.wantRuleInHarbor {
				env.expectCountInHarbor("ImmutableTagRule", 1)
				env.expectEvent(v1alpha1.EventLeftInHarbor)
			} else {
				env.expectCountInHarbor("ImmutableTagRule", 0)
			}
		})
	}
}

// deleteBothAndExpectBlocked deletes a project with an image and its rule, and expects both to wait.
func deleteBothAndExpectBlocked(env *world, project, rule resource) {
	env.t.Helper()

	env.delete(project, rule)
	env.reconcileExpecting(rule, deletionBlocked)
	env.reconcileExpecting(project, deletionBlocked)
	env.expectCountInHarbor("ImmutableTagRule", 1)
}
