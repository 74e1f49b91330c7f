// Package manager_test runs the whole manager, with its webhooks, against a real API server. A process has room for the
// controllers of one manager and for one run of Ginkgo, so each test here starts the test program again for itself.
package manager_test

import (
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	logf "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"

	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

const (
	// patience is how long a step may take on a busy machine.
	patience = 4 * time.Minute
	poll     = 100 * time.Millisecond
)

func TestMain(m *testing.M) { world.Main(m) }

// runSpecs runs the specs of the files whose names begin with the prefix. An AfterEach outside a container would be part of
// every spec, and so select them all.
func runSpecs(t *testing.T, prefix, description string) {
	t.Helper()
	logf.SetLogger(zap.New(zap.WriteTo(GinkgoWriter)))
	RegisterFailHandler(Fail)
	suite, reporter := GinkgoConfiguration()
	suite.FocusFiles = []string{"/" + prefix + `_\w+\.go$`}
	RunSpecs(t, description, suite, reporter)
}
