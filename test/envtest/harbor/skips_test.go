package harbor_test

import (
	"fmt"

	. "github.com/onsi/ginkgo/v2"

	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
)

// purgeSince is the first Harbor that takes the parameters of a PurgeAuditSchedule.
const purgeSince fakeharbor.Version = "2.13.0"

// skipBefore skips the spec if Harbor is older than the version that a feature needs.
func (s *stage) skipBefore(needed fakeharbor.Version, feature string) {
	GinkgoHelper()

	if s.harbor.Predates(needed) {
		Skip(fmt.Sprintf("%s needs Harbor %s", feature, needed))
	}
}

// supportsKind reports whether Harbor is new enough for a kind.
func (s *stage) supportsKind(kindName string) bool {
	return kindName != "PurgeAuditSchedule" || !s.harbor.Predates(purgeSince)
}

// skipUnsupportedKind skips the spec if Harbor is too old for a kind.
func (s *stage) skipUnsupportedKind(kindName string) {
	GinkgoHelper()

	if !s.supportsKind(kindName) {
		s.skipBefore(purgeSince, kindName)
	}
}
