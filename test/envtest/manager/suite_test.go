// Package manager_test runs the whole manager, with its webhooks, against a real API server.
// A process can run only one manager's controllers and one Ginkgo suite, so such tests each get their own process.
package manager_test

import (
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	gotypes "go/types"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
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
	// The tests mostly wait, so two run at once even on one core. Ginkgo would refuse that as a flag.
	if err := flag.Lookup("test.parallel").Value.Set(strconv.Itoa(max(2, runtime.GOMAXPROCS(0)))); err != nil {
		panic(err)
	}
	world.Main(m)
}

// The specs of a file whose prefix no test gives to runSpecs would never run.
func TestEverySpecBelongsToASuite(t *testing.T) {
	files, err := filepath.Glob("*_test.go")
	must(t, err)

	specFiles := 0
	for _, file := range files {
		hasSpecs := strings.Contains(testfile.Text(t, file), "\nvar _ = ")
		if !hasSpecs {
			continue
		}
		specFiles++

		prefix, _, _ := strings.Cut(file, "_")
		if suiteFile := prefix + "_suite_test.go"; !callsRunSpecs(t, suiteFile, prefix) {
			t.Errorf("no test runs the specs of %s: want runSpecs(t, %q, ...) in %s", file, prefix, suiteFile)
		}
	}

	if specFiles == 0 {
		t.Errorf("found no specs in %q", files)
	}
}

// callsRunSpecs reports whether the code of a file, as opposed to its comments, calls runSpecs with the prefix.
func callsRunSpecs(t *testing.T, file, prefix string) bool {
	t.Helper()
	source, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
	must(t, err)

	for node := range ast.Preorder(source) {
		call, isCall := node.(*ast.CallExpr)
		if isCall && strings.HasPrefix(gotypes.ExprString(call), fmt.Sprintf("runSpecs(t, %q,", prefix)) {
			return true
		}
	}
	return false
}

// runSpecs runs the specs of the files whose names begin with the prefix.
// Keep each AfterEach inside a container: at the top level it is part of every spec, and so selects them all.
func runSpecs(t *testing.T, prefix, description string) {
	t.Helper()
	logf.SetLogger(zap.New(zap.WriteTo(GinkgoWriter)))
	RegisterFailHandler(Fail)

	suite, reporter := spec.Configuration()
	suite.FocusFiles = []string{"/" + prefix + `_\w+\.go$`}
	suite.FailOnEmpty = true
	spec.Run(t, description, suite, reporter)
}

// must ends the test at an error.
func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// jsonMergePatch returns the patch of "kubectl patch --type merge".
func jsonMergePatch(text string) client.Patch {
	return client.RawPatch(types.MergePatchType, []byte(text))
}

// jsonPatch returns the patch of "kubectl patch --type json".
func jsonPatch(text string) client.Patch { return client.RawPatch(types.JSONPatchType, []byte(text)) }
