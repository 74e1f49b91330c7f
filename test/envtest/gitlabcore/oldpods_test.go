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

// Pods of the old version serve until the rollout, and may restart at any time. Their ConfigMaps must not change
// before.
var _ = DescribeTable("An old pod restarts with its old files in each step before the rollout",
	func(ctx context.Context, from, to string) {
		gitlab := runningWithBackups(ctx, from, to)
		oldWebservice := gitlab.webservice(ctx)
		oldFiles := gitlab.filesMountedBy(ctx, oldWebservice)
		Expect(oldFiles).To(HaveKey(webserviceConfig))

		By("asking for a version, a window and a new mount in one edit")
		opens := gitlab.now.UTC().Add(6 * time.Hour).Truncate(time.Hour)
		gitlab.createPartnerSecret(ctx, "tls.key")
		gitlab.setValues(ctx, valuesMountingPartnerSecret)
		gitlab.edit(ctx, func(core *v2alpha1.GitLabCore) {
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
			gitlab.reconcileUpToMigration(ctx)
			Expect(gitlab.read(ctx).Status.Upgrade.Step).To(Equal(step))
			Expect(gitlab.filesMountedBy(ctx, oldWebservice)).To(Equal(oldFiles))

			// End the step: open the window, or complete the Job.
			gitlab.now = opens
			gitlab.completeJobs(ctx)
		}

		By("applying the new configuration with the rollout")
		core := gitlab.reconcileTwice(ctx)
		Expect(core.Status.Upgrade.Step).To(Equal(v2alpha1.UpgradeRollout))
		Expect(gitlab.configMapData(ctx, webserviceConfig)).To(HaveKey("smime.yml.erb"), "the file of the new mount")
	},
	Entry("to a chart that drops a script", "10.3.0", "10.4.1"),
	Entry("to a chart that mounts its Secrets directly", "10.5.0", "10.6.0"),
)

// filesMountedBy returns, by the name of each ConfigMap, the files that a restarted pod of a Deployment would read.
func (i *instance) filesMountedBy(ctx context.Context, deployment *appsv1.Deployment) map[string]map[string]string {
	GinkgoHelper()
	files := map[string]map[string]string{}
	for _, volume := range deployment.Spec.Template.Spec.Volumes {
		if volume.ConfigMap != nil {
			files[volume.ConfigMap.Name] = i.configMapData(ctx, volume.ConfigMap.Name)
		}
	}
	return files
}

// runningWithBackups returns a running instance that can make backups. Its operator has only the two given charts.
func runningWithBackups(ctx context.Context, version, nextVersion string) *instance {
	GinkgoHelper()
	gitlab := create(ctx, func(namespace string) *v2alpha1.GitLabCore {
		core := minimalCore(namespace, version)
		core.Spec.Upgrade = &v2alpha1.Upgrade{Backup: &v2alpha1.BackupBeforeUpgrade{Enabled: true}}
		return core
	})
	gitlab.setValues(ctx, `
gitlab:
  toolbox:
    enabled: true
    backups:
      objectStorage: {config: {secret: storage, key: connection}}
`)

	archives := build.Archives(GinkgoTB(), charts.GitLab(), version, nextVersion)
	catalogue := build.Catalogue(GinkgoTB(), archives)
	gitlab.reconciler.Reviewer = engines.New(GinkgoTB(), w.Server, catalogue).Reviewer(gitlab.client)

	gitlab.createServerSecrets(ctx)
	gitlab.reconcileAndStartPods(ctx)
	core := gitlab.reconcile(ctx)
	Expect(core.Status.Version).To(Equal(version))
	return gitlab
}
