//go:build linux

package speed_test

import (
	"flag"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/test/charts"
)

var kustomize = flag.String("kustomize", "", "path of Kustomize")

// growthFactor is the ratio between the two sizes of each input, and so the most that linear growth gives.
const growthFactor = 10

// scaledInput is an input that can be written at any size, with the commands that are measured on it.
type scaledInput struct {
	name  string
	small int
	// write returns a folder with the input. A command may name the content of the file "url" there as $URL.
	write    func(tb testing.TB, size int) string
	commands []scaledCommand
}

// scaledCommand is a command line of portcullis.
type scaledCommand struct {
	args string
	// wantOutput is a part of the output that shows that the command did its work.
	wantOutput string
	// peer does the same work. It is run once for each of peerArgs, and left out if its path is empty.
	peer     *string
	peerArgs []string
}

// BenchmarkGrowthOfCommands runs each command that takes an input at two sizes, with an empty cache.
// Linear growth gives at most 10 for "of-small".
func BenchmarkGrowthOfCommands(b *testing.B) {
	inputs := []scaledInput{
		fluxInput(), overlayInput(), chartInput(), defaultsInput(), brokenFileInput(), policyInput(),
		gitlabInput(), siphonInput(), secretsInput(), harborInput(), statusInput(),
	}

	for _, input := range inputs {
		b.Run(input.name, func(b *testing.B) {
			smallDir := input.write(b, input.small)
			largeDir := input.write(b, growthFactor*input.small)

			for _, command := range input.commands {
				others := baselines{"small": command.measure(b, smallDir), "peer": command.measurePeer(b, largeDir)}
				report(b, command.args, command.measure(b, largeDir), others)
			}
		})
	}
}

func (c scaledCommand) measure(tb testing.TB, dir string) cost {
	tb.Helper()

	args := c.args
	if strings.Contains(args, "$URL") {
		args = strings.ReplaceAll(args, "$URL", readFile(tb, filepath.Join(dir, "url")))
	}

	spent := median(3, func() cost {
		work := workspace{dir: dir, cache: tb.TempDir(), maxExitCode: 1}
		return work.run(tb, *portcullis, strings.Fields(args)...)
	})
	expectOutput(tb, spent, c.wantOutput)
	return spent
}

func (c scaledCommand) measurePeer(tb testing.TB, dir string) cost {
	tb.Helper()

	var total cost
	for _, args := range c.peerArgs {
		if *c.peer != "" {
			total.cpu += workspace{dir: dir}.medianRun(tb, 3, *c.peer, strings.Fields(args)...).cpu
		}
	}
	return total
}

// repeat formats a text for each number below count, which it takes as its only argument.
func repeat(format string, count int) string {
	var text strings.Builder
	for i := range count {
		fmt.Fprintf(&text, format, i)
	}
	return text.String()
}

// writeFiles writes files into a new folder, and returns the folder.
func writeFiles(tb testing.TB, files map[string]string) string {
	tb.Helper()

	dir := tb.TempDir()
	for name, text := range files {
		writeFile(tb, filepath.Join(dir, name), text)
	}
	return dir
}

func fluxInput() scaledInput {
	return scaledInput{name: "HelmReleases", small: 30, write: commitAndRenameReleases, commands: []scaledCommand{
		{args: "validate .", wantOutput: " passed"},
		{args: "validate --base HEAD .", wantOutput: " failed"},
		{args: "diff --base HEAD", wantOutput: "web-new29"},
		{args: "build .", wantOutput: "web-new29"},
		{args: "render .", wantOutput: "web-new29"},
		{args: "images .", wantOutput: "web:1"},
		{args: "values .", wantOutput: "new29"},
		{args: "init --dry-run", wantOutput: "clusters/a"},
	}}
}

func overlayInput() scaledInput {
	write := func(tb testing.TB, size int) string {
		tb.Helper()

		return writeFiles(tb, map[string]string{
			"kustomization.yaml": "namePrefix: prod-\nresources: [all.yaml]\n",
			"all.yaml":           repeat("---\n"+fmt.Sprintf(workload, "app%[1]d", 1, "settings"), size),
		})
	}

	build := []string{"build ."}
	return scaledInput{name: "Deployments in an overlay", small: 50, write: write, commands: []scaledCommand{
		{args: "validate .", wantOutput: " 0 failed", peer: kustomize, peerArgs: build},
		{args: "build .", wantOutput: "prod-app49", peer: kustomize, peerArgs: build},
	}}
}

const chartFile = "apiVersion: v2\nname: web\nversion: 1.0.0\n"

func chartInput() scaledInput {
	write := func(tb testing.TB, size int) string {
		tb.Helper()

		template := strings.ReplaceAll(fmt.Sprintf(workload, "NAME", 0, "settings"), "NAME", "app-{{ $name }}")
		template = strings.Replace(template, "web:0", "web:{{ $app.tag }}", 1)
		return writeFiles(tb, map[string]string{
			"web/Chart.yaml":         chartFile,
			"web/values.yaml":        "apps: {}\n",
			"web/templates/web.yaml": "{{- range $name, $app := .Values.apps }}\n---\n" + template + "{{- end }}\n",
			"old.yaml":               "apps:\n" + repeat("  a%[1]d: {tag: old-%[1]d-a}\n", size),
			"new.yaml":               "apps:\n" + repeat("  a%[1]d: {tag: new-%[1]d-a}\n", size),
		})
	}

	const release = " web ./web -n default -f new.yaml"
	renders := []string{"template web ./web -f new.yaml", "template web ./web -f old.yaml"}
	return scaledInput{name: "Deployments in a chart", small: 150, write: write, commands: []scaledCommand{
		{args: "helm validate" + release, wantOutput: "1 passed", peer: helm, peerArgs: renders[:1]},
		{
			args:       "helm validate" + release + " --base-values old.yaml",
			wantOutput: "1 passed",
			peer:       helm,
			peerArgs:   renders,
		},
		{args: "helm diff" + release + " --base-values old.yaml", wantOutput: "new-149", peer: helm, peerArgs: renders},
	}}
}

func defaultsInput() scaledInput {
	write := func(tb testing.TB, size int) string {
		tb.Helper()

		return writeFiles(tb, map[string]string{
			"Chart.yaml":  chartFile,
			"values.yaml": repeat("# Part %[1]d\npart%[1]d: {size: %[1]d}\n", size),
		})
	}

	return scaledInput{name: "defaults of a chart", small: 300, write: write, commands: []scaledCommand{
		{args: "schema values .", wantOutput: "part299"},
	}}
}

func brokenFileInput() scaledInput {
	write := func(tb testing.TB, size int) string {
		tb.Helper()

		files := map[string]string{"broken.yaml": "replicas: [\n"}
		for i := range size {
			name := fmt.Sprint("app", i)
			files["downloads/"+name+".yaml"] = fmt.Sprintf(kustomization, name, name)
		}
		return writeFiles(tb, files)
	}

	return scaledInput{name: "files beside a broken file", small: 300, write: write, commands: []scaledCommand{
		{args: "validate broken.yaml", wantOutput: "ManifestInvalid"},
	}}
}

// writeWithCharts is writeFiles, and adds the stand-in charts in the folder "charts".
func writeWithCharts(tb testing.TB, files map[string]string) string {
	tb.Helper()

	dir := writeFiles(tb, files)
	must(tb, charts.WriteArchives(filepath.Join(dir, "charts"), "10.2.1", "10.3.0"))
	must(tb, charts.Siphon().WriteArchives(filepath.Join(dir, "charts"), "1.18.0"))
	return dir
}
