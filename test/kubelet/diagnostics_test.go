package kubelet_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	. "github.com/onsi/gomega"
)

// credential captures a long word at the end of a line of a Secret: a password, a YAML value or part of a PEM key.
var credential = regexp.MustCompile(`(?m)([\w+/=-]{16,})["']?$`)

// diagnostics writes files into the test's artifact folder, which go test keeps with -artifacts.
type diagnostics struct {
	cluster

	mask *strings.Replacer
}

// diagnostics reads the instance's Secrets, so that no saved file contains their credentials.
func (i instance) diagnostics() diagnostics {
	i.t.Helper()
	var secrets struct {
		Items []struct{ Data map[string][]byte }
	}
	i.Expect(json.Unmarshal([]byte(i.kubectl("get", "secrets", "-o", "json")), &secrets)).To(Succeed())

	var replacements []string
	for _, secret := range secrets.Items {
		for _, value := range secret.Data {
			for _, match := range credential.FindAllSubmatch(value, -1) {
				replacements = append(replacements, string(match[1]), "[masked]")
			}
		}
	}
	return diagnostics{cluster: i.cluster, mask: strings.NewReplacer(replacements...)}
}

// saveDiagnostics saves the status, and the events and logs of the instance and of the operator.
func (i instance) saveDiagnostics() {
	d := i.diagnostics()
	d.saveOutput("status.txt", "portcullis", "status", "gitlab", "-n", i.namespace)
	d.saveOutput("gitlabcore.yaml", "kubectl", "-n", i.namespace, "get", "gitlabcore", "gitlab", "-o", "yaml")
	d.saveOutput("nodes.txt", "kubectl", "describe", "nodes")
	d.saveNamespace("gitlab", i.namespace)
	d.saveNamespace("operator", "portcullis-system")
}

// saveNamespace saves the events, the pods and the log of each container.
func (d diagnostics) saveNamespace(folder, namespace string) {
	kubectl := func(file string, args ...string) {
		d.saveOutput(filepath.Join(folder, file), "kubectl", append([]string{"-n", namespace}, args...)...)
	}
	kubectl("events.txt", "events")
	kubectl("pods.txt", "describe", "pods")

	// kubectl logs --all-containers stops at a container that has not started, so each log is read separately.
	type containerStatus struct {
		Name         string
		RestartCount int
	}
	var pods struct {
		Items []struct {
			Metadata struct{ Name string }
			Status   struct{ InitContainerStatuses, ContainerStatuses []containerStatus }
		}
	}
	podsJSON := d.run("kubectl", "-n", namespace, "get", "pods", "-o", "json")
	d.Expect(json.Unmarshal([]byte(podsJSON), &pods)).To(Succeed())

	for _, pod := range pods.Items {
		name := pod.Metadata.Name
		for _, container := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
			kubectl(filepath.Join(name, container.Name+".log"), "logs", name, "-c", container.Name, "--timestamps")
			if container.RestartCount > 0 {
				file := filepath.Join(name, container.Name+".previous.log")
				kubectl(file, "logs", name, "-c", container.Name, "--timestamps", "--previous")
			}
		}
	}
}

// saveOutput saves the output of a command, followed by its error if it fails.
func (d diagnostics) saveOutput(name, program string, args ...string) {
	output, err := d.try(program, args...)
	if err != nil {
		output += "\n" + err.Error() + "\n"
	}
	d.save(name, output)
}

// save writes a file with all credentials masked.
func (d diagnostics) save(name, text string) {
	file := filepath.Join(d.t.ArtifactDir(), name)
	d.Expect(os.MkdirAll(filepath.Dir(file), 0o700)).To(Succeed())
	d.Expect(os.WriteFile(file, []byte(d.mask.Replace(text)), 0o600)).To(Succeed())
}
