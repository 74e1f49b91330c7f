package gitlabcore_test

import (
	"context"
	"regexp"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// wayPast is a guard of the reconciler, with the steps that its message advises.
type wayPast struct {
	// stop returns an instance that the guard stops.
	stop func(context.Context) *instance
	// wantReason is the reason of the condition Initialized while the guard stops the instance.
	wantReason string
	// follow takes the steps of the message in that condition.
	follow func(ctx context.Context, gitlab *instance, message string)
	// expectAfter checks that the instance has gone on.
	expectAfter func(ctx context.Context, gitlab *instance)
}

var _ = DescribeTable("The way past a guard lets the reconcile go on",
	func(ctx context.Context, way wayPast) {
		gitlab := way.stop(ctx)
		message := expectFalse(gitlab.reconcile(ctx), v2alpha1.ConditionInitialized, way.wantReason)
		gitlab.expectAbsent(ctx, &batchv1.Job{}, secretsJob)

		way.follow(ctx, gitlab, message)

		way.expectAfter(ctx, gitlab)
	},
	Entry("copying the Rails Secret, and accepting the database", wayPast{
		stop:       createCopyWithHooks,
		wantReason: v2alpha1.ReasonDatabaseInUse,
		follow: func(ctx context.Context, gitlab *instance, message string) {
			copyRailsSecretAsAdvised(ctx, gitlab, message)
			gitlab.annotateAsAdvised(ctx, message)
		},
		expectAfter: expectHooksRunning,
	}),
	Entry("naming another database", wayPast{
		stop:       createCopyWithHooks,
		wantReason: v2alpha1.ReasonDatabaseInUse,
		follow: func(ctx context.Context, gitlab *instance, _ string) {
			gitlab.setValues(ctx, "global: {psql: {database: staging}}")
		},
		expectAfter: expectHooksRunning,
	}),
	Entry("naming a server in the instance's own namespace", wayPast{
		stop:       createCopyWithHooks,
		wantReason: v2alpha1.ReasonDatabaseInUse,
		follow: func(ctx context.Context, gitlab *instance, _ string) {
			mustPatch(ctx, gitlab.read(ctx), "spec: {postgresql: {host: postgresql}}")
		},
		expectAfter: expectHooksRunning,
	}),
	Entry("copying the Rails Secret after accepting the database", wayPast{
		stop:        createAcceptedCopyWithHooks,
		wantReason:  v2alpha1.ReasonWaitingForSecrets,
		follow:      copyRailsSecretAsAdvised,
		expectAfter: expectHooksRunning,
	}),
	Entry("accepting new keys for an emptied database", wayPast{
		stop:       createAcceptedCopyWithHooks,
		wantReason: v2alpha1.ReasonWaitingForSecrets,
		follow: func(ctx context.Context, gitlab *instance, message string) {
			gitlab.annotateAsAdvised(ctx, message)
		},
		expectAfter: expectHooksRunning,
	}),
	Entry("accepting another bucket for a component that is enabled again", wayPast{
		stop: func(ctx context.Context) *instance {
			gitlab := installAndDisableObjectStorage(ctx)
			gitlab.setValues(ctx, lfsWithDefaultBucket)
			return gitlab
		},
		wantReason: v2alpha1.ReasonDataDetached,
		follow: func(ctx context.Context, gitlab *instance, message string) {
			gitlab.acceptDataChange(ctx, regexp.MustCompile(`bucket\.\w+`).FindString(message))
		},
		expectAfter: func(ctx context.Context, gitlab *instance) {
			gitlab.reconcileAndStartPods(ctx)
			expectReady(gitlab.reconcile(ctx))
		},
	}),
)

func expectHooksRunning(ctx context.Context, gitlab *instance) {
	GinkgoHelper()
	expectFalse(gitlab.reconcile(ctx), v2alpha1.ConditionInitialized, v2alpha1.ReasonHooksRunning)
	gitlab.expectAbsent(ctx, &corev1.ConfigMap{}, stoppedCopyRecord)
}

func copyRailsSecretAsAdvised(ctx context.Context, gitlab *instance, message string) {
	GinkgoHelper()
	Expect(message).To(ContainSubstring("Secret " + railsSecretName))
	mustCreate(ctx, gitlab.newRailsSecret(railsSecretName))
}
