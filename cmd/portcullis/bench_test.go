//go:build bridge

package main

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"testing"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/config/crd"
	programs "github.com/portcullis-operator/portcullis/internal/testing/program"
	"github.com/portcullis-operator/portcullis/test/charts"
)

// peers is where kubectl-validate and kubeconform are, to be measured as well.
var peers = flag.String("peers", "", "directory with the programs kubectl-validate and kubeconform")

const resourceToMeasure = `apiVersion: apps.gitlab.com/v2alpha1
kind: GitLabCore
metadata: {name: gitlab, namespace: team-%[1]d}
spec:
  version: {type: Static, version: 10.4.1}
  hostname: gitlab-%[1]d.example.com
  postgresql: {host: postgresql.example.com, passwordSecretRef: {name: gitlab-postgresql, key: password}}
  redis: {host: redis.example.com, passwordSecretRef: {name: gitlab-redis, key: password}}
  objectStorage: {connectionSecretRef: {name: gitlab-object-storage, key: connection}}
`

// cost is what one run of a program took.
type cost struct{ elapsed, processor time.Duration }

// BenchmarkValidate measures the command on all cores against itself on one, and against programs that check less: kubectl-validate
// the definition, kubeconform a JSON schema.
func BenchmarkValidate(b *testing.B) {
	program, dir := programs.Command(b), b.TempDir()
	shelf := filepath.Join(dir, "charts")
	if err := os.Mkdir(shelf, 0o700); err != nil {
		b.Fatal(err)
	}
	if err := charts.WriteArchives(shelf, "10.4.1"); err != nil {
		b.Fatal(err)
	}
	many, few := writeResources(b, dir, 5000), writeResources(b, dir, 50)
	b.Run("5000 resources without render", func(b *testing.B) {
		onOneCoreAndAll(b, program, "validate", "--no-cache", "--no-render", "--charts", shelf, many)
	})
	b.Run("50 resources with render", func(b *testing.B) { onOneCoreAndAll(b, program, "validate", "--no-cache", "--charts", shelf, few) })
	if *peers == "" {
		return
	}
	definitions, schemas := writeDefinitions(b, dir)
	for name, args := range map[string][]string{
		"kubectl-validate": {many, "--local-crds", definitions},
		"kubeconform":      {"-strict", "-n", strconv.Itoa(runtime.NumCPU()), "-schema-location", schemas + "/{{.ResourceKind}}.json", many},
	} {
		peer := filepath.Join(*peers, name)
		if _, err := os.Stat(peer); err != nil {
			b.Logf("%s is not measured: %v", name, err)
			continue
		}
		b.Run("5000 resources against "+name, func(b *testing.B) {
			for b.Loop() {
				ours, theirs := run(b, nil, program, "validate", "--no-cache", "--no-render", "--charts", shelf, many), run(b, nil, peer, args...)
				b.ReportMetric(ours.processor.Seconds()/theirs.processor.Seconds(), "of-its-processor-time")
				b.ReportMetric(0, "ns/op")
			}
		})
	}
}

func onOneCoreAndAll(b *testing.B, program string, args ...string) {
	b.Helper()
	for b.Loop() {
		one, all := run(b, []string{"GOMAXPROCS=1"}, program, args...), run(b, nil, program, args...)
		b.ReportMetric(all.elapsed.Seconds()/one.elapsed.Seconds(), "of-one-core")
		b.ReportMetric(all.processor.Seconds(), "processor-s")
		b.ReportMetric(0, "ns/op")
	}
}

func run(b *testing.B, env []string, program string, args ...string) cost {
	b.Helper()
	cmd := exec.CommandContext(b.Context(), program, args...)
	cmd.Env = append(os.Environ(), env...)
	start := time.Now()
	if out, err := cmd.CombinedOutput(); err != nil {
		b.Fatalf("run %s: %v\n%s", filepath.Base(program), err, out[:min(len(out), 2000)])
	}
	return cost{time.Since(start), cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()}
}

func writeResources(b *testing.B, dir string, count int) string {
	b.Helper()
	dir = filepath.Join(dir, strconv.Itoa(count))
	for i := range count {
		write(b, filepath.Join(dir, fmt.Sprintf("%d.yaml", i)), fmt.Appendf(nil, resourceToMeasure, i))
	}
	return dir
}

// writeDefinitions writes the resource definitions, and their schemas as files of their own.
func writeDefinitions(b *testing.B, dir string) (definitions, schemas string) {
	b.Helper()
	files, err := crd.Files()
	if err != nil {
		b.Fatal(err)
	}
	definitions, schemas = filepath.Join(dir, "definitions"), filepath.Join(dir, "schemas")
	for i, file := range files {
		var definition apiextensionsv1.CustomResourceDefinition
		if err := yaml.Unmarshal(file, &definition); err != nil {
			b.Fatal(err)
		}
		schema, err := json.Marshal(definition.Spec.Versions[0].Schema.OpenAPIV3Schema)
		if err != nil {
			b.Fatal(err)
		}
		write(b, filepath.Join(definitions, fmt.Sprintf("%d.yaml", i)), file)
		write(b, filepath.Join(schemas, definition.Spec.Names.Singular+".json"), bytes.TrimSpace(schema))
	}
	return definitions, schemas
}

func write(b *testing.B, file string, content []byte) {
	b.Helper()
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		b.Fatal(err)
	}
	if err := os.WriteFile(file, content, 0o600); err != nil {
		b.Fatal(err)
	}
}
