//go:build e2e

package e2e

import (
	"context"
	"regexp"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

var _ = Describe("The first GitLabCore of the README", func() {
	It("reaches Ready", func(ctx context.Context) {
		core := readFirstGitLabCore("../../examples/gitlab.yaml") // The README links to this file.

		By("pinning the example to a chart that the manager has")
		available := chooseUpgradePath()
		core.Namespace = namespace(ctx)
		core.Name = "instance"
		core.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, Version: available.target()}
		runControllers(available.chartFolder, core.Namespace)

		By("creating it and waiting for Ready")
		Expect(cluster.Create(ctx, core)).To(Succeed())
		core = ready(ctx, core.Namespace)
		Expect(core.Status.Phase).To(Equal(v2alpha1.PhaseRunning))
	}, NodeTimeout(6*time.Minute))
})

// readFirstGitLabCore parses the first GitLabCore of a file, and fails on an unknown field.
func readFirstGitLabCore(file string) *v2alpha1.GitLabCore {
	GinkgoHelper()
	kindMetadataAndSpec := regexp.MustCompile(`(?m)^kind: GitLabCore\n(?:(?:metadata|spec| ).*\n)+`)
	manifest := kindMetadataAndSpec.FindString(testfile.Text(GinkgoTB(), file))
	Expect(manifest).NotTo(BeEmpty(), "%s has no GitLabCore", file)

	core := &v2alpha1.GitLabCore{}
	Expect(yaml.UnmarshalStrict([]byte(manifest), core)).To(Succeed())
	return core
}
