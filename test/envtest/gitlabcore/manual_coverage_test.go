package gitlabcore_test

import (
	"path/filepath"
	"strconv"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/testing/manual"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// A spec runs a section of the manual by its heading, so each heading must be quoted in a file of specs.
var _ = Describe("The manual of GitLab", Label("manual"), func() {
	It("has no section with commands that no spec runs", func() {
		// These pages are run by the suite in another folder.
		testedElsewhere := map[string]string{
			"run.md":          "test/install",
			"networking.md":   "test/pods",
			"operate.md":      "test/e2e",
			"from-helm.md":    "test/e2e",
			"addons.md":       "test/e2e",
			"back-to-helm.md": "test/e2e",
			"configure.md":    "test/manual",
			"openbao.md":      "test/manual",
		}

		var specs strings.Builder
		for _, file := range []string{
			"manual_test.go",
			"manual_keys_test.go",
			"manual_restore_test.go",
			"manual_rotation_test.go",
			"manual_upgrade_test.go",
			"recipes_configure_test.go",
			"../../e2e/procedures_test.go",
		} {
			specs.WriteString(testfile.Text(GinkgoTB(), file))
		}

		pages, err := filepath.Glob("../../../docs/gitlab/*.md")
		Expect(err).NotTo(HaveOccurred())
		Expect(pages).NotTo(BeEmpty())

		for _, page := range pages {
			for heading := range manual.Procedures(GinkgoTB(), page) {
				if testedElsewhere[filepath.Base(page)] == "" {
					isQuoted := strings.Contains(specs.String(), strconv.Quote(heading))
					Expect(isQuoted).To(BeTrue(), "no spec runs the commands of %q in %s", heading, page)
				}
			}
		}
	})
})
