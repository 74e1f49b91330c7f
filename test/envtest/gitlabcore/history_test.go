package gitlabcore_test

import (
	"context"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/controller/gitlabcore"
	"github.com/portcullis-operator/portcullis/internal/gitlab/facts"
	"github.com/portcullis-operator/portcullis/internal/gitlab/plan"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
)

// untilIdle is more rounds than any change needs.
const untilIdle = 60

// history is one GitLabCore in a simulated cluster, with the real reconciler. Its user and a second actor take steps,
// and after each reconcile a judge compares the status with the cluster.
type history struct {
	historyCluster
	transport *historyTransport
	config    *rest.Config
	policies  *policyWebhook
	rules     admissionRules
	operator  *gitlabcore.Reconciler
	now       time.Time

	// declared is what the user asks for now.
	declared declaration
	// earlier is what the user asked for before the last edit.
	earlier declaration
	// migrationsMayRepeat says that earlier values came back. Their Job has been pruned, and runs again as it does
	// under Helm.
	migrationsMayRepeat bool
	// expectsEmptyVolume says that the instance is new, or that the user has accepted the loss of its data.
	expectsEmptyVolume bool
	// hasKEDA says that Sidekiq has a ScaledObject.
	hasKEDA bool
	// undisturbed says that only harmless actors have acted so far.
	undisturbed bool
	// installed names the objects that the first values gave.
	installed []string
	// claimSpec is the spec of Gitaly's first claim.
	claimSpec corev1.PersistentVolumeClaimSpec
	// mountedWhenReady names the signer and the CA that the pods had when the instance was last Ready.
	mountedWhenReady []string

	// log has the steps and reconciles so far, for the message of a failure.
	log []string
	// violation is the first broken promise that the judge has found.
	violation string
}

// installOptions describe the installation with which a history begins.
type installOptions struct {
	chart    string
	hooks    bool           // Switches the shared-secrets hook on.
	policies *policyWebhook // Needed only for the policyActions.
}

// runningInSimulation installs an instance, and expects it to become Ready.
func runningInSimulation(ctx context.Context, options installOptions) *history {
	GinkgoHelper()
	h := &history{
		policies:           options.policies,
		now:                time.Now(),
		expectsEmptyVolume: true,
		config:             rest.CopyConfig(w.Config),
	}

	h.transport = &historyTransport{answers: map[string]map[string]storedAnswer{}}
	h.config.Wrap(h.transport.wrap)
	c, err := client.NewWithWatch(h.config, client.Options{Scheme: w.Scheme, Mapper: w.Live.RESTMapper()})
	Expect(err).NotTo(HaveOccurred())

	h.historyCluster = historyCluster{
		client:               c,
		pods:                 map[string]runningPods{},
		volumes:              map[string]string{},
		retained:             map[string]bool{},
		jobSuccesses:         map[string]int{},
		roundsUntilAvailable: map[string]int{},
	}

	if h.policies != nil {
		h.namespace = h.policies.namespace(ctx)
	} else {
		h.namespace = w.Namespace(ctx, GinkgoTB())
	}

	(&instance{namespace: h.namespace}).createServerSecrets(ctx)
	Expect(c.Create(ctx, h.valuesSource())).To(Succeed())
	Expect(c.Create(ctx, minimalCore(h.namespace, "10.4.0"))).To(Succeed())
	h.declared = declaration{chart: options.chart, gitalyMemory: 100, sidekiqReplicas: 1, hooks: options.hooks}
	h.declare(ctx, h.declared)

	h.startOperator()
	h.reconcileUntilIdle(ctx)
	h.expectReady(ctx)

	for _, obj := range h.objects(ctx) {
		if obj.GetKind() != "Job" && obj.GetAnnotations()["helm.sh/hook"] == "" {
			h.installed = append(h.installed, obj.GetKind()+" "+obj.GetName())
		}
	}

	h.claimSpec = h.claim(ctx).Spec
	return h
}

// valuesSource returns the ConfigMap of valuesFrom, without data.
func (h *history) valuesSource() *corev1.ConfigMap {
	return &corev1.ConfigMap{
		Namespace: h.namespace,
		Name:      "values",
		Labels:    map[string]string{"operator.gitlab.com/config-source": "true"}}
}

// setValues merges YAML into spec.chart.values.
func (h *history) setValues(ctx context.Context, values string) {
	h.patch(ctx, h.core(ctx), fmt.Sprintf("spec: {chart: {values: %s}}", toJSON(values)))
}

// declare writes a declaration into the GitLabCore and its valuesFrom.
func (h *history) declare(ctx context.Context, d declaration) {
	h.earlier = h.declared
	h.declared = d

	referencedValues := fmt.Sprintf("global: {extraEnv: {REFERENCED: '%d'}}", d.referenced)
	h.patch(ctx, h.valuesSource(), fmt.Sprintf("data: {values.yaml: %q}", referencedValues))

	switch {
	case d.cache && !h.earlier.cache:
		h.setValues(ctx, extraResources(cacheServer))
	case !d.cache && h.earlier.cache:
		h.setValues(ctx, "extraResources: []")
	}

	email, certificates := d.mountValues()
	h.patch(ctx, h.core(ctx), fmt.Sprintf(`
spec:
  suspend: %t
  version: {version: %q}
  chart:
    valuesFrom: [{kind: ConfigMap, name: values}]
    values:
      shared-secrets: {enabled: %t}
      global: {email: %s, certificates: %s, extraEnv: {MARKER: "%d"}}
      gitlab:
        gitlab-shell: {enabled: %t}
        sidekiq: {replicas: %d}
        gitaly: {resources: {requests: {memory: %dMi}}}
`, d.suspended, d.chart, d.hooks, email, certificates, d.marker, !d.noShell, d.sidekiqReplicas, d.gitalyMemory))
}

// core reads the GitLabCore.
func (h *history) core(ctx context.Context) *v2alpha1.GitLabCore {
	core := &v2alpha1.GitLabCore{}
	Expect(h.get(ctx, "instance", core)).To(BeTrue(), "the GitLabCore should exist")
	return core
}

// startOperator replaces the reconciler with one that has an empty memory.
func (h *history) startOperator() {
	h.operator = reconciler(h.client, func() time.Time { return h.now })
	h.operator.Engine.Events = engines.RecordEvents(&events.FakeRecorder{})
	h.setUnavailableAPI(h.transport.unavailableGroup)
}

// setUnavailableAPI lets an API group stop answering, or all groups answer again. The operator's last discovery has
// expired by then.
func (h *history) setUnavailableAPI(group string) {
	h.transport.unavailableGroup = group
	d := discovery.NewDiscoveryClientForConfigOrDie(h.config)
	d.UseLegacyDiscovery = group != "" // It asks each group.
	h.operator.Reviewer.Facts.(facts.WithSecrets).Served = &facts.Snapshot{
		TTL:  24 * time.Hour,
		Now:  time.Now,
		Read: func(ctx context.Context) (plan.Capabilities, error) { return facts.ReadCapabilities(ctx, d) },
	}
}
