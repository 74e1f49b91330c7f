package cli_test

import (
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
)

// A reference needs the resource, even if the object stays in Harbor.
// Each case runs validate --base on resources in the namespace registry, which Flux applies and prunes.
func TestRemovingAHarborResourceThatIsStillReferenced(t *testing.T) {
	shop := projectYAML("shop")
	shopAsResourceStore := projectYAML("store", "name: shop")
	orphanedShop := projectYAML("shop", "deletionPolicy: Orphan")
	policyOfShop := shopRetention{name: "a", keepLatest: 3}.yaml()
	memberByRef := harborYAML("Member", "ci",
		"projectRef: {name: shop}, role: guest, memberUser: {userRef: {name: ci}}")
	systemRobot := strings.Replace(robot{name: "ci", project: "shop"}.yaml(), "level: project", "level: system", 1)

	validateHarborChanges(t, []harborChange{
		{
			name:        "reports the project of a policy",
			before:      orphanedShop + policyOfShop,
			after:       policyOfShop,
			wantFinding: "ReferenceMissing",
		},
		{
			name:        "reports the project of a permission",
			before:      orphanedShop + systemRobot,
			after:       systemRobot,
			wantFinding: "ReferenceMissing",
		},
		{
			name:              "accepts a project that is not pruned",
			before:            orphanedShop + policyOfShop,
			after:             policyOfShop,
			kustomizationSpec: "prune: false",
			wantFinding:       noFinding,
		},
		{
			name:        "reports a reference to the former resource name",
			before:      shop + policyOfShop,
			after:       shopAsResourceStore + policyOfShop,
			wantFinding: "ReferenceMissing",
		},
		{
			name:        "reports the user of a member",
			before:      shop + userYAML("ci") + memberByRef,
			after:       shop + memberByRef,
			wantFinding: "ReferenceMissing",
		},
	})
}

// Pruning the resource in the former namespace deletes the object that the moved resource is meant to manage.
// That is an error if both connections are known to lead to one Harbor. A deletionPolicy keeps the object only if it
// is already deployed.
func TestMovingHarborResourcesToAnotherNamespace(t *testing.T) {
	shop := projectYAML("shop")
	connectionToA := connectionYAML("harbor", "https://a.example.com")
	connectionToB := connectionYAML("harbor", "https://b.example.com")
	memberBob := guest{project: "shop", user: "bob"}.yaml()
	inOtherNamespace := strings.NewReplacer("namespace: registry", "namespace: team").Replace
	orphanedShop := projectYAML("shop", "deletionPolicy: Orphan")

	validateHarborChanges(t, []harborChange{
		{
			name:         "reports a moved project",
			before:       shop + connectionToA,
			after:        inOtherNamespace(shop + connectionToA),
			wantFinding:  "DeletedByMove",
			wantExitCode: cli.ExitFaults,
		},
		{
			name:         "reports a project that is orphaned only with the move",
			before:       shop + connectionToA,
			after:        inOtherNamespace(orphanedShop + connectionToA),
			wantFinding:  "DeletedByMove",
			wantExitCode: cli.ExitFaults,
		},
		{
			name:        "accepts a project that was orphaned before",
			before:      orphanedShop + connectionToA,
			after:       inOtherNamespace(shop + connectionToA),
			wantFinding: noFinding,
		},
		{
			name:         "reports the member of an orphaned project",
			before:       orphanedShop + memberBob + connectionToA,
			after:        inOtherNamespace(shop + memberBob + connectionToA),
			wantFinding:  "DeletedByMove",
			wantExitCode: cli.ExitFaults,
		},
		{
			name:        "accepts a different member",
			before:      orphanedShop + memberBob + connectionToA,
			after:       inOtherNamespace(shop + guest{project: "shop", user: "eve"}.yaml() + connectionToA),
			wantFinding: noFinding,
		},
		{
			name:              "accepts a project that is not pruned",
			before:            shop + connectionToA,
			after:             inOtherNamespace(shop + connectionToA),
			kustomizationSpec: "prune: false",
			wantFinding:       noFinding,
		},
		{
			name:        "reports a move to another Harbor as a rename",
			before:      shop + connectionToA,
			after:       inOtherNamespace(shop + connectionToB),
			wantFinding: "DeletedByRename",
		},
		{
			name:        "reports a move if the connection is not in Git",
			before:      shop,
			after:       inOtherNamespace(shop),
			wantFinding: "DeletedByMove",
		},
		{
			name:        "accepts a moved schedule",
			before:      gcScheduleYAML("a") + connectionToA,
			after:       inOtherNamespace(gcScheduleYAML("a") + connectionToA),
			wantFinding: noFinding,
		},
	})
}

// A policy that a resource has adopted stays in Harbor, but may stop. A created policy is deleted, as expected.
func TestRemovingAnAdoptedHarborPolicy(t *testing.T) {
	const (
		adopts      = "creationPolicy: Adopt, "
		mayAdopt    = "creationPolicy: CreateOrAdopt, "
		retention   = "projectRef: {name: shop}, rules: [{template: latestPushedK, params: {latestPushedK: 8}}]"
		webhook     = "projectRef: {name: shop}, eventTypes: [PUSH_ARTIFACT], name: hook"
		replication = "destinationRegistryRef: {name: partner}"
	)
	registry := harborYAML("Registry", "partner", "type: harbor, url: 'https://partner.example.com'")
	parents := projectYAML("shop") + registry

	validateHarborChanges(t, []harborChange{
		{
			name:        "reports a retention policy",
			before:      parents + harborYAML("RetentionPolicy", "keep", adopts+retention),
			after:       parents,
			wantFinding: "PolicyStopped",
		},
		{
			name:        "reports a webhook",
			before:      parents + harborYAML("WebhookPolicy", "hook", adopts+webhook),
			after:       parents,
			wantFinding: "PolicyStopped",
		},
		{
			name:        "reports a replication that may have been adopted",
			before:      parents + harborYAML("ReplicationPolicy", "mirror", mayAdopt+replication),
			after:       parents,
			wantFinding: "PolicyStopped",
		},
		{
			name:        "accepts a policy that the resource created",
			before:      parents + harborYAML("RetentionPolicy", "keep", retention),
			after:       parents,
			wantFinding: noFinding,
		},
		{
			name:        "accepts an orphaned policy",
			before:      parents + harborYAML("WebhookPolicy", "hook", adopts+"deletionPolicy: Orphan, "+webhook),
			after:       parents,
			wantFinding: noFinding,
		},
		{
			name:        "accepts a disabled policy",
			before:      parents + harborYAML("WebhookPolicy", "hook", adopts+"enabled: false, "+webhook),
			after:       parents,
			wantFinding: noFinding,
		},
		{
			name:        "accepts a rename",
			before:      parents + harborYAML("WebhookPolicy", "hook", adopts+webhook),
			after:       parents + harborYAML("WebhookPolicy", "renamed", adopts+webhook),
			wantFinding: noFinding,
		},
	})
}
