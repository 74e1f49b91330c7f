package kubelet_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
)

// The published charts that the suite installs by default. healthy.sh and image/build.sh name them too.
const (
	oldVersion = "10.2.4"
	newVersion = "10.3.0"
)

// instance is the GitLabCore "gitlab" in a namespace of its own.
type instance struct {
	cluster

	namespace string
}

// status is an instance in the output of portcullis status.
type status struct {
	Ready    bool
	Message  string
	Version  string
	Problems []problem
}

// problem is an entry of "problems" in the output of portcullis status.
type problem struct {
	Severity string
	Kind     string
	Name     string
	Reason   string
	Cause    string
	Remedy   string
	Commands []string
}

// newInstance prepares a namespace. The namespace of a failed test stays, for a look at its pods.
func newInstance(t *testing.T) instance {
	t.Helper()
	gitlab := instance{cluster: connect(t), namespace: fmt.Sprintf("kubelet-%05d", rand.IntN(100000))}
	gitlab.run("kubectl", "create", "namespace", gitlab.namespace)
	t.Cleanup(func() {
		gitlab.saveDiagnostics()
		if t.Failed() {
			gitlab.logStatus()
			t.Log(gitlab.kubectl("get", "pods,jobs"))
			return
		}
		gitlab.run("kubectl", "delete", "namespace", gitlab.namespace, "--wait=false")
	})

	gitlab.kubectl("apply", "-f", "testdata/namespace.yaml")
	gitlab.kubectl("rollout", "status", "deployment/servers")
	return gitlab
}

// kubectl runs kubectl in the instance's namespace, expects it to succeed, and returns its output.
func (i instance) kubectl(args ...string) string {
	i.t.Helper()
	return i.run("kubectl", append([]string{"-n", i.namespace}, args...)...)
}

// fields returns a field of each object that matches a selector.
func (i instance) fields(kind, selector, path string) []string {
	i.t.Helper()
	return strings.Fields(i.kubectl("get", kind, "-l", selector, "-o", "jsonpath={.items[*]"+path+"}"))
}

// podFields returns a field of each pod that matches a selector.
func (i instance) podFields(selector, path string) []string {
	i.t.Helper()
	return i.fields("pods", selector, path)
}

// write runs a kubectl command that the webhook checks. It tries again, since a busy webhook can time out.
func (i instance) write(args ...string) {
	i.t.Helper()
	i.Eventually(func() error {
		_, err := i.try("kubectl", append([]string{"-n", i.namespace}, args...)...)
		return err
	}, "2m").Should(Succeed())
}

// manifestEdit replaces a text in testdata/gitlab.yaml.
type manifestEdit struct{ from, to string }

// create applies the GitLabCore of testdata/gitlab.yaml at a chart version.
func (i instance) create(version string, edits ...manifestEdit) {
	i.t.Helper()
	template, err := os.ReadFile("testdata/gitlab.yaml")
	i.Expect(err).NotTo(HaveOccurred())

	manifest := strings.NewReplacer("VERSION", version, "NAMESPACE", i.namespace).Replace(string(template))
	for _, edit := range edits {
		i.Expect(manifest).To(ContainSubstring(edit.from))
		manifest = strings.ReplaceAll(manifest, edit.from, edit.to)
	}
	i.apply(manifest)
}

// apply runs kubectl apply on a manifest.
func (i instance) apply(manifest string) {
	i.t.Helper()
	file := filepath.Join(i.t.TempDir(), "manifest.yaml")
	i.Expect(os.WriteFile(file, []byte(manifest), 0o600)).To(Succeed())
	i.write("apply", "-f", file)
}

// setSpec merges YAML into the spec.
func (i instance) setSpec(spec string) {
	i.t.Helper()
	i.write("patch", "gitlabcore", "gitlab", "--type", "merge", "-p", "spec: {"+spec+"}")
}

// setValues merges YAML into the chart's values.
func (i instance) setValues(values string) {
	i.t.Helper()
	i.setSpec("chart: {values: {" + values + "}}")
}

// setVersion changes the chart version.
func (i instance) setVersion(version string) {
	i.t.Helper()
	i.setSpec("version: {version: " + version + "}")
}

// setFault makes a program of the stand-in image run a script whenever it starts. An empty script ends the fault.
func (i instance) setFault(program, script string) {
	i.t.Helper()
	i.kubectl("exec", "deployment/servers", "--", "redis-cli", "set", "fault:"+program, script)
}

// status runs portcullis status. Unreadable output fails g, but output with the password fails the test at once.
func (i instance) status(g Gomega) status {
	// The command also fails for an instance that is not Ready, so only its output counts.
	output, err := i.try("portcullis", "status", "gitlab", "-n", i.namespace, "-o", "json")
	i.Expect(output).NotTo(ContainSubstring("password-for-a-test"))

	var report struct{ Instances []status }
	g.Expect(json.Unmarshal([]byte(output), &report)).To(Succeed(), "%v", err)
	g.Expect(report.Instances).To(HaveLen(1))
	return report.Instances[0]
}

// logStatus logs the status as a user sees it.
func (i instance) logStatus() {
	i.t.Helper()
	output, _ := i.try("portcullis", "status", "gitlab", "-n", i.namespace) // It fails unless the instance is Ready.
	i.t.Log(output)
}

// awaitReady waits until the instance is Ready at a chart version.
func (i instance) awaitReady(version string) {
	i.t.Helper()
	i.Eventually(i.status).Should(And(HaveField("Ready", true), HaveField("Version", version)))
}

// awaitCause waits until the first problem has a cause that matches a regular expression, and returns that problem.
func (i instance) awaitCause(pattern string) problem {
	i.t.Helper()
	var firstProblem problem
	i.Eventually(func(g Gomega) {
		problems := i.status(g).Problems
		g.Expect(problems).NotTo(BeEmpty())
		firstProblem = problems[0]
		g.Expect(firstProblem.Cause).To(MatchRegexp(pattern))
	}).Should(Succeed())

	i.logStatus()
	return firstProblem
}

// awaitNotReady waits until the message of Ready matches a regular expression.
func (i instance) awaitNotReady(pattern string) {
	i.t.Helper()
	i.Eventually(i.status).Should(And(HaveField("Ready", false), HaveField("Message", MatchRegexp(pattern))))
}

// runAdvised runs the commands of a problem that have a kubectl verb, such as "logs", and returns their output.
func (i instance) runAdvised(p problem, verb string) string {
	i.t.Helper()
	var output strings.Builder
	for _, command := range p.Commands {
		if strings.Contains(command, " "+verb+" ") {
			output.WriteString(i.run("bash", "-c", command))
		}
	}

	// The kubelet answers so for a container that is gone, and kubectl then exits with 0.
	i.Expect(output.String()).NotTo(ContainSubstring("unable to retrieve container logs"))
	return output.String()
}
