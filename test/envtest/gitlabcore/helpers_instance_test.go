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

// runningInstance installs a small GitLabCore. Chart 10.x.y runs GitLab 19.x.y.
func runningInstance(ctx context.Context, chartVersion string) *instance {
	GinkgoHelper()
	gitlab := create(ctx, func(namespace string) *v2alpha1.GitLabCore {
		core := small(namespace)
		core.Spec.Version.Version = chartVersion
		return core
	})
	gitlab.install(ctx)
	return gitlab
}

// install creates the Secrets that the spec names, and reconciles until the version of the spec runs.
func (i *instance) install(ctx context.Context) {
	GinkgoHelper()
	i.serverSecrets(ctx)
	i.pass(ctx)
	i.finishJobsAndRollouts(ctx)

	core := i.pass(ctx)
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

// reconcileWithValuesIn writes values into a ConfigMap of valuesFrom, and reconciles twice.
func (i *instance) reconcileWithValuesIn(
	ctx context.Context,
	source *corev1.ConfigMap,
	values string,
) *v2alpha1.GitLabCore {
	GinkgoHelper()
	source.Data = map[string]string{"values.yaml": values}
	mustUpdate(ctx, source)

	i.pass(ctx)
	return i.pass(ctx)
}

// restoreFromBackup replaces the resource and its objects with copies from a backup.
func (i *instance) restoreFromBackup(ctx context.Context, edit func(*unstructured.Unstructured) bool) {
	GinkgoHelper()
	all := slices.Concat(i.read(ctx).Status.RenderedKinds, []string{"apps.gitlab.com/v2alpha1/GitLabCore"})
	Expect(world.Restore(ctx, w.Live, i.namespace, all, edit)).To(Succeed())
	i.restart()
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
	for range 40 {
		if core := i.pass(ctx); core.Status.Version == core.Spec.Version.Version {
			return slices.Sorted(maps.Values(seen))
		}
		i.ended(ctx, seen)
		i.rolledOut(ctx)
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
	i.annotate(ctx, command[1], command[2])
}

// runningWithPreflight returns a running instance of chart 10.3.0 with a toolbox. Its upgrades begin with a preflight.
func runningWithPreflight(ctx context.Context) *instance {
	GinkgoHelper()
	gitlab := create(ctx, func(namespace string) *v2alpha1.GitLabCore {
		core := small(namespace)
		core.Spec.Version.Version = "10.3.0"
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
