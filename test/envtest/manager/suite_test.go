// Package manager_test runs the whole manager, with its webhooks, against a real API server. A process has room for the
// controllers of one manager and for one run of Ginkgo, so each test here starts the test program again for itself.
package manager_test

import (
	"flag"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	logf "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"

	"github.com/portcullis-operator/portcullis/internal/testing/spec"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
	"github.com/portcullis-operator/portcullis/test/envtest/world"
)

const (
	// patience is how long a step may take on a busy machine.
	patience = 4 * time.Minute
	poll     = 100 * time.Millisecond
)

func TestMain(m *testing.M) {
	// The tests wait for much of their time, so two run at once even on one core. Ginkgo would refuse that as a flag.
	if err := flag.Lookup("test.parallel").Value.Set(strconv.Itoa(max(2, runtime.GOMAXPROCS(0)))); err != nil {
		panic(err)
	}
	world.Main(m)
}

// runSpecs runs the specs of the files whose names begin with the prefix. An AfterEach outside a container would be part of
// every spec, and so select them all.
func runSpecs(t *testing.T, prefix, description string) {
	t.Helper()
	logf.SetLogger(zap.New(zap.WriteTo(GinkgoWriter)))
	RegisterFailHandler(Fail)
	suite, reporter := spec.Configuration()
	suite.FocusFiles = []string{"/" + prefix + `_\w+\.go$`}
	suite.FailOnEmpty = true
	spec.Run(t, description, suite, reporter)
}

// The specs of a file whose prefix no test gives to runSpecs would never run.
func TestEverySpecBelongsToASuite(t *testing.T) {
	files, err := filepath.Glob("*_test.go")
	if err != nil || len(files) == 0 {
		t.Fatalf("no files of tests: %v", err)
	}
	for _, file := range files {
		prefix, _, _ := strings.Cut(file, "_")
		if strings.Contains(testfile.Text(t, file), "\nvar _ = ") && !strings.Contains(testfile.Text(t, prefix+"_suite_test.go"), `runSpecs(t, "`+prefix+`"`) {
			t.Errorf("no test runs the specs of %s", file)
		}
	}
}
