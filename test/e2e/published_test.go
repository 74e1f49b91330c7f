//go:build e2e

package e2e

import (
	"context"
	"os"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chart"
	"github.com/portcullis-operator/portcullis/internal/testing/build"
)

// publishedValues are what a published chart asks for beside the structured fields: its own PostgreSQL, Redis, object storage,
// certificates and ingress controller are off, as nothing here runs a container.
const publishedValues = `{
	"certmanager-issuer": {"email": "admin@example.com"}, "installCertmanager": false, "postgresql": {"install": false}, "redis": {"install": false},
	"global": {"minio": {"enabled": false}, "ingress": {"enabled": true, "configureCertmanager": false, "tls": {"secretName": "tls"}}},
	"registry": {"enabled": false}, "nginx-ingress": {"enabled": false},
	"gitlab": {"toolbox": {"backups": {"objectStorage": {"config": {"secret": "storage", "key": "connection"}}}}}
}`

// newestPatches keeps the last of each minor in ascending versions, because an upgrade goes through no other.
func newestPatches(versions []string) []string {
	var newest []string
	for i, version := range versions {
		minor := version[:strings.LastIndex(version, ".")+1]
		if i == len(versions)-1 || !strings.HasPrefix(versions[i+1], minor) {
			newest = append(newest, version)
		}
	}
	return newest
}

var _ = Describe("The published charts of GitLab", Label("published"), func() {
	It("are upgraded from the first to the last in a folder, minor by minor", func(ctx context.Context) {
		folder := os.Getenv("PUBLISHED_CHARTS")
		if folder == "" {
			Skip("PUBLISHED_CHARTS names no folder with published archives of the GitLab chart")
		}
		catalogue, problems := chart.OpenCatalogue(os.DirFS(folder), chart.DefaultLimits())
		Expect(problems).To(BeEmpty())
		versions, err := catalogue.Versions("gitlab")
		Expect(err).NotTo(HaveOccurred())
		versions = newestPatches(versions)
		Expect(len(versions)).To(BeNumerically(">", 1))
		first, last := versions[0], versions[len(versions)-1]

		running := manager("HELM_CHARTS=" + folder)
		DeferCleanup(func() { kill(running) })
		ns := namespace(ctx)
		serverSecrets(ctx, ns)
		core := instance(ns)
		core.Spec.Version.Version, core.Spec.Chart.Values = first, build.Values(publishedValues)
		Expect(cluster.Create(ctx, core)).To(Succeed())
		Expect(ready(ctx, ns).Status.Version).To(Equal(first))

		Expect(cluster.Get(ctx, client.ObjectKeyFromObject(core), core)).To(Succeed())
		patch := client.MergeFrom(core.DeepCopy())
		core.Spec.Version.Version = last
		Expect(cluster.Patch(ctx, core, patch)).To(Succeed())
		applied := []string{first}
		Eventually(func() string {
			_, runs := at(ctx, ns)
			if runs != applied[len(applied)-1] {
				applied = append(applied, runs)
			}
			return runs
		}).WithContext(ctx).WithTimeout(15 * time.Minute).WithPolling(200 * time.Millisecond).Should(Equal(last))
		Expect(applied).To(Equal(versions), "each minor was applied")
		Expect(ready(ctx, ns).Status.Phase).To(Equal(v2alpha1.PhaseRunning))
	}, NodeTimeout(20*time.Minute))
})
