// Package kubelet_test makes GitLab's pods fail under a real kubelet, and follows the operator's advice.
// It uses only kubectl, helm and portcullis, as a user does. README.md says how to run it.
package kubelet_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
)

// cluster runs commands against the cluster in KUBELET_KUBECONFIG, and against no other.
type cluster struct {
	*WithT

	t          *testing.T
	kubeconfig string
}

// connect checks the kubeconfig, and skips the test without one.
func connect(t *testing.T) cluster {
	t.Helper()
	kubeconfig := os.Getenv("KUBELET_KUBECONFIG")
	if kubeconfig == "" {
		t.Skip("KUBELET_KUBECONFIG names no throwaway cluster; see test/kubelet/README.md")
	}

	c := cluster{WithT: NewWithT(t), t: t, kubeconfig: kubeconfig}
	c.SetDefaultEventuallyTimeout(20 * time.Minute) // One wait may cover a whole upgrade on a busy node.
	c.SetDefaultEventuallyPollingInterval(5 * time.Second)

	// With a missing or empty file, the programs would fall back to a default address.
	c.Expect(filepath.IsAbs(kubeconfig)).To(BeTrue(), "KUBELET_KUBECONFIG must be an absolute path")
	c.Expect(kubeconfig).To(BeARegularFile())
	c.Expect(c.run("kubectl", "config", "view", "--minify", "-o", "jsonpath={..server}")).NotTo(BeEmpty())
	return c
}

// try returns the standard output of a command, also if the command fails.
func (c cluster) try(program string, args ...string) (string, error) {
	// Cleanups run commands too, after the test's own context has ended.
	ctx, cancel := context.WithTimeout(context.Background(), 15*time.Minute)
	defer cancel()

	var stderr strings.Builder
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Stderr = &stderr
	cmd.Env = append(slices.DeleteFunc(os.Environ(), choosesCluster), "KUBECONFIG="+c.kubeconfig)

	output, err := cmd.Output()
	if err != nil {
		return string(output), fmt.Errorf("%s: %w: %s", cmd, err, &stderr)
	}
	return string(output), nil
}

// choosesCluster reports whether a variable, such as HELM_KUBEAPISERVER, could send a program to another cluster.
func choosesCluster(variable string) bool {
	return strings.HasPrefix(variable, "KUBE") || strings.HasPrefix(variable, "HELM_KUBE")
}

// run expects a command to succeed, and returns its standard output.
func (c cluster) run(program string, args ...string) string {
	c.t.Helper()
	output, err := c.try(program, args...)
	c.Expect(err).NotTo(HaveOccurred())
	return output
}

// installOperator installs or upgrades the chart of this repository, with the image in OPERATOR_IMAGE.
func (c cluster) installOperator() {
	c.t.Helper()
	registry, tag, found := strings.Cut(os.Getenv("OPERATOR_IMAGE"), "/portcullis-gitlab:")
	c.Expect(found).To(BeTrue(), "OPERATOR_IMAGE must be REGISTRY/portcullis-gitlab:TAG")

	c.run("helm", "upgrade", "--install", "portcullis", "../../charts/portcullis",
		"--namespace", "portcullis-system", "--create-namespace", "--wait", "--timeout", "10m",
		"--values", "testdata/operator.yaml", "--set-string", "image.registry="+registry+",image.tag="+tag)
}
