package gitlabcore_test

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

// This file has the helpers that install a GitLabCore and edit it as its user would.

const (
	// versionRecord is the ConfigMap that records which version has run. It outlives the GitLabCore.
	versionRecord = "instance-version-record"
	// lastAppliedSecret has the operator's copy of the objects that it applied last.
	lastAppliedSecret = "instance-last-applied"
	// railsSecretName is the Secret with the keys that encrypt the database.
	railsSecretName = "instance-rails-secret"
	// webserviceConfig is the ConfigMap that webservice mounts.
	webserviceConfig = "instance-webservice"
)

// Values that make the operator refuse the spec, and accept it again.
const (
	invalidEdition = "global: {edition: none}"
	defaultEdition = "global: {edition: null}"
)

// railsKeysAcceptToken finds, in a refusal, the annotation value that accepts another Rails Secret.
var railsKeysAcceptToken = regexp.MustCompile(`rails-keys\.\w+`)

// minimalCore returns a GitLabCore named "instance", without hooks, toolbox or preflight.
func minimalCore(namespace, chartVersion string) *v2alpha1.GitLabCore {
	core := small(namespace)
	core.Spec.Version.Version = chartVersion
	return core
}

// newInstance stores a minimalCore in a new namespace. It does not reconcile.
func newInstance(ctx context.Context, chartVersion string) *instance {
	GinkgoHelper()
	return create(ctx, func(namespace string) *v2alpha1.GitLabCore { return minimalCore(namespace, chartVersion) })
}

// runningInstance installs a minimalCore. Chart 10.x.y runs GitLab 19.x.y.
func runningInstance(ctx context.Context, chartVersion string) *instance {
	GinkgoHelper()
	gitlab := newInstance(ctx, chartVersion)
	gitlab.install(ctx)
	return gitlab
}

// install creates the Secrets that the spec names, and reconciles until the version of the spec runs.
func (i *instance) install(ctx context.Context) {
	GinkgoHelper()
	i.createServerSecrets(ctx)
	i.reconcile(ctx)
	i.finishJobsAndRollouts(ctx)

	core := i.reconcile(ctx)
	Expect(core.Status.Version).To(Equal(core.Spec.Version.Version))
}

// annotate sets an annotation of the GitLabCore.
func (i *instance) annotate(ctx context.Context, key, value string) {
	GinkgoHelper()
	i.edit(ctx, func(core *v2alpha1.GitLabCore) { metav1.SetMetaDataAnnotation(&core.ObjectMeta, key, value) })
}

// takeValuesFromConfigMap makes a ConfigMap the only entry of spec.chart.valuesFrom.
func (i *instance) takeValuesFromConfigMap(ctx context.Context, name string) {
	GinkgoHelper()
	i.edit(ctx, func(core *v2alpha1.GitLabCore) {
		core.Spec.Chart.ValuesFrom = []v2alpha1.ValuesReference{{Kind: v2alpha1.ValuesReferenceConfigMap, Name: name}}
	})
}

// setValuesInAndReconcile writes values into a ConfigMap of valuesFrom, and reconciles twice.
func (i *instance) setValuesInAndReconcile(
	ctx context.Context,
	source *corev1.ConfigMap,
	values string,
) *v2alpha1.GitLabCore {
	GinkgoHelper()
	source.Data = map[string]string{"values.yaml": values}
	mustUpdate(ctx, source)

	return i.reconcileTwice(ctx)
}

// restoreFromBackup replaces the resource and its objects with copies that have no status, and restarts the
// operator. The function edit may change a copy, or drop it by returning false.
func (i *instance) restoreFromBackup(ctx context.Context, edit func(*unstructured.Unstructured) bool) {
	GinkgoHelper()
	all := slices.Concat(i.read(ctx).Status.RenderedKinds, []string{"apps.gitlab.com/v2alpha1/GitLabCore"})
	Expect(world.Restore(ctx, w.Live, i.namespace, all, edit)).To(Succeed())
	i.restartOperator()
}

// setVersion sets the chart version of the spec.
func (i *instance) setVersion(ctx context.Context, chartVersion string) {
	GinkgoHelper()
	i.edit(ctx, func(core *v2alpha1.GitLabCore) { core.Spec.Version.Version = chartVersion })
}

// setValues merges YAML into spec.chart.values. A null removes a value.
func (i *instance) setValues(ctx context.Context, values string) {
	GinkgoHelper()
	patch := fmt.Sprintf("spec: {chart: {values: %s}}", toJSON(values))
	mustPatch(ctx, i.read(ctx), patch)
}

// finishUpgrade plays every controller until the target runs, and returns the Jobs that ran on the way.
func (i *instance) finishUpgrade(ctx context.Context) []string {
	GinkgoHelper()
	seen := map[types.UID]string{}
	const maxReconciles = 40
	for range maxReconciles {
		if core := i.reconcile(ctx); core.Status.Version == core.Spec.Version.Version {
			return slices.Sorted(maps.Values(seen))
		}
		i.ended(ctx, seen)
		i.finishRollouts(ctx)
	}

	Fail(fmt.Sprintf("the upgrade does not end: %+v", i.read(ctx).Status))
	return nil
}

// annotateAsAdvised runs the kubectl annotate command that a message ends with.
func (i *instance) annotateAsAdvised(ctx context.Context, message string) {
	GinkgoHelper()
	pattern := regexp.MustCompile(`kubectl annotate gitlabcore -n ` + i.namespace + ` instance .* (\S+)=(\S+)$`)
	command := pattern.FindStringSubmatch(message)
	Expect(command).NotTo(BeNil(), message)
	key, value := command[1], command[2]
	i.annotate(ctx, key, value)
}

// runningWithPreflight returns a running instance with a toolbox. Its upgrades begin with a preflight.
func runningWithPreflight(ctx context.Context, chartVersion string) *instance {
	GinkgoHelper()
	gitlab := create(ctx, func(namespace string) *v2alpha1.GitLabCore {
		core := minimalCore(namespace, chartVersion)
		core.Spec.Upgrade = &v2alpha1.Upgrade{}
		core.Spec.Chart.Values.Raw = toJSON(`
shared-secrets: {enabled: false}
prometheus: {install: false}
gitlab: {toolbox: {backups: {objectStorage: {config: {secret: storage, key: connection}}}}}
`)
		return core
	})
	gitlab.install(ctx)
	return gitlab
}

// restoreAllFromBackup is restoreFromBackup with every copy unchanged.
func (i *instance) restoreAllFromBackup(ctx context.Context) {
	GinkgoHelper()
	i.restoreFromBackup(ctx, nil)
}

// recreateAsHelmRelease marks the objects as Helm's, and drops the operator's status and records.
func (i *instance) recreateAsHelmRelease(ctx context.Context) {
	GinkgoHelper()
	i.restoreFromBackup(ctx, world.AsHelm)
}
