//go:build e2e

package e2e

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/gitlab/kinds"
	"github.com/portcullis-operator/portcullis/test/charts"
	"github.com/portcullis-operator/portcullis/webhooks"
)

// This file starts the programs that the specs need, or skips a spec if one is missing.

// skipUnlessSet skips a spec unless each environment variable names a program or a folder.
func skipUnlessSet(variables ...string) {
	GinkgoHelper()
	for _, variable := range variables {
		if os.Getenv(variable) == "" {
			Skip(variable + " is not set; see task test:e2e and test/README.md")
		}
	}
}

// skipWithoutChart skips a spec unless the folder of published charts has a version.
func skipWithoutChart(folder, version string) {
	if _, err := os.Stat(filepath.Join(folder, "gitlab-"+version+".tgz")); err != nil {
		Skip("PUBLISHED_CHARTS has no chart " + version)
	}
}

// chartsFrom9 returns a folder with the charts from 9.11.4 to 10.3.0: the published ones, or their stand-ins.
func chartsFrom9() string {
	GinkgoHelper()
	if folder := os.Getenv("PUBLISHED_CHARTS"); folder != "" {
		skipWithoutChart(folder, "9.11.4")
		return folder
	}
	folder := GinkgoT().TempDir()
	Expect(charts.WriteArchives(folder, charts.Published()...)).To(Succeed())
	return folder
}

// runProgram runs the program that an environment variable names, and returns its standard output.
func runProgram(ctx context.Context, variable string, args ...string) []byte {
	GinkgoHelper()
	cmd := exec.CommandContext(ctx, os.Getenv(variable), args...)
	cmd.Stderr = GinkgoWriter
	out, err := cmd.Output()
	Expect(err).NotTo(HaveOccurred(), "%s %v: %s", variable, args, out)
	return out
}

// controllerFlags returns the flags of a manager that reconciles one namespace and serves no webhooks.
func controllerFlags(ns string) []string {
	return []string{"--webhook-port", "0", "--watch-namespaces", ns}
}

// runControllers reconciles one namespace until the spec ends.
func runControllers(chartFolder, ns string) {
	GinkgoHelper()
	DeferCleanup(kill, managerWith(controllerFlags(ns), "HELM_CHARTS="+chartFolder))
}

// serveWebhooks runs the webhooks in a process of their own until the spec ends.
func serveWebhooks(ctx context.Context, chartFolder, ns string) {
	GinkgoHelper()
	listenPort := port(freeAddress())
	target := webhooks.Target{URL: "https://localhost:" + listenPort}
	mutating, validating := webhooks.Configurations(target, kinds.Checked()...)
	createWithCleanup(ctx, mutating, validating)

	flags := []string{
		"--controllers=false",
		"--namespace", ns,
		"--webhook-host", "127.0.0.1",
		"--webhook-port", listenPort,
		"--webhook-dns-names", "localhost",
	}
	DeferCleanup(kill, managerWith(flags, "HELM_CHARTS="+chartFolder))
}

// killIfRunning ends a manager. It ignores errors, because a failed spec may have killed the manager already.
func killIfRunning(cmd *exec.Cmd) {
	_ = cmd.Process.Kill()
	_ = cmd.Wait()
}
