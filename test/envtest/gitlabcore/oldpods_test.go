package gitlabcore_test

import (
	"context"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/test/envtest/engines"
)

// filesMountedBy returns, by the name of each ConfigMap, the files that a restarted pod of a Deployment would read.
func (i *instance) filesMountedBy(ctx context.Context, deployment *appsv1.Deployment) map[string]map[string]string {
	GinkgoHelper()
	files := map[string]map[string]string{}
	for _, volume := range deployment.Spec.Template.Spec.Volumes {
		if volume.ConfigMap != nil {
			files[volume.ConfigMap.Name] = i.filesOf(ctx, volume.ConfigMap.Name)
		}
	}
	return files
}

// runningWithBackups returns a running instance that can make backups. Its operator has only the two given charts.
func runningWithBackups(ctx context.Context, version, nextVersion string) *instance {
	GinkgoHelper()
	i := create(ctx, func(namespace string) *v2alpha1.GitLabCore {
		core := small(namespace)
		core.Spec.Version.Version = version
		core.Spec.Upgrade = &v2alpha1.Upgrade{Backup: &v2alpha1.BackupBeforeUpgrade{Enabled: true}}
		return core
	})
	i.setValues(ctx, `{"gitlab":{"toolbox":{
		"enabled":true,
		"backups":{"objectStorage":{"config":{"secret":"storage","key":"connection"}}}}}}`)

	archives := build.Archives(GinkgoTB(), charts.GitLab(), version, nextVersion)
	i.reconciler.Reviewer = engines.New(GinkgoTB(), w.Server, build.Catalogue(GinkgoTB(), archives)).Reviewer(i.client)

	i.serverSecrets(ctx)
	i.pass(ctx)
	i.started(ctx)
	Expect(i.pass(ctx).Status.Version).To(Equal(version))
	return i
}

var _ = DescribeTable("An old pod restarts with its old files in each step before the rollout",
	func(ctx context.Context, from, to string) {
		i := runningWithBackups(ctx, from, to)
		oldWebservice := i.webservice(ctx)
		oldFiles := i.filesMountedBy(ctx, oldWebservice)
		Expect(oldFiles).To(HaveKey(webserviceConfig))

		By("asking for a version, a window and a new mount in one edit")
		opens := i.now.UTC().Add(6 * time.Hour).Truncate(time.Hour)
		i.createPartnerSecret(ctx, "tls.key")
		i.setValues(ctx, partnerSigner)
		i.edit(ctx, func(core *v2alpha1.GitLabCore) {
			core.Spec.Version.Version = to
			core.Spec.Upgrade.Window = &v2alpha1.MaintenanceWindow{
				Schedule: fmt.Sprintf("0 %d * * *", opens.Hour()),
				Duration: "2h",
			}
		})

		for _, step := range []v2alpha1.UpgradeStep{
			v2alpha1.UpgradeWindow, v2alpha1.UpgradePreflight, v2alpha1.UpgradeBackup, v2alpha1.UpgradePreMigrations,
		} {
			By("reading the files in the step " + string(step))
			i.begin(ctx)
			Expect(i.read(ctx).Status.Upgrade.Step).To(Equal(step))
			Expect(i.filesMountedBy(ctx, oldWebservice)).To(Equal(oldFiles))

			i.now = opens
			i.ended(ctx, nil)
		}

		By("applying the new configuration with the rollout")
		i.pass(ctx)
		Expect(i.pass(ctx).Status.Upgrade.Step).To(Equal(v2alpha1.UpgradeRollout))
		Expect(i.filesOf(ctx, webserviceConfig)).To(HaveKey("smime.yml.erb"))
	},
	Entry("to a chart that drops a script", "10.3.0", "10.4.1"),
	Entry("to a chart that mounts its Secrets directly", "10.5.0", "10.6.0"),
)
