package diffreport_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/lint/compare"
	"github.com/portcullis-operator/portcullis/internal/lint/diffreport"
)

const markup = "::error::x\n::error::y \x1b[2J ``` </details><img src=x> [a](b) @all"

// sample has the text in every place that comes from a repository.
func sample(text string, hazards, releases int) *compare.Diff {
	d := &compare.Diff{}
	for i := range hazards {
		d.Hazards = append(d.Hazards, compare.Hazard{
			Severity: "error", Code: "DataLoss", File: text, Line: i + 1, Resource: text, Message: text, Remedy: text + " keep it",
			Field: text, Explanation: finding.Fault{Message: text, Remedy: text + " keep it"}.Explanation(),
		})
	}
	for i := range releases {
		field := compare.Field{Path: text, Lines: slices.Repeat([]string{"  " + text, "+ " + text}, 20), Causes: []compare.Cause{{File: text, What: text}}}
		d.Releases = append(d.Releases, compare.Release{
			Name: text, Clusters: []string{fmt.Sprintf("cluster-%d", i)}, Restarts: []string{text}, Images: []compare.Image{{Workload: text, To: text}},
			Objects: []compare.Object{{Change: "changed", Kind: "Service", Name: text, Fields: []compare.Field{field}}},
		})
	}
	return d
}

func write(t *testing.T, format string, d *compare.Diff, options diffreport.Options) string {
	t.Helper()
	var out strings.Builder
	if err := diffreport.Write(&out, format, d, options); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestUserTextStaysText(t *testing.T) {
	d := sample(markup, 1, 1)
	for _, options := range []diffreport.Options{{}, {Terminal: true}} {
		if out := write(t, "text", d, options); regexp.MustCompile(`(?m)^\s*::|\x1b`).MatchString(out) {
			t.Errorf("text has a command or an escape:\n%s", out)
		}
	}
	outside := regexp.MustCompile("(?s:````diff\n.*?\n````\n)|  ````text\n(  .*\n)*?  ````\n|```` .*? ````").ReplaceAllString(write(t, "markdown", d, diffreport.Options{}), "")
	if strings.ContainsAny(outside, "@[`") {
		t.Errorf("Markdown has user text outside code:\n%s", outside)
	}

	// JSON has the one-line form alone.
	d.Hazards[0].Field = ""
	d.Hazards[0].Explanation = finding.Explanation{}
	var decoded compare.Diff
	if err := json.Unmarshal([]byte(write(t, "json", d, diffreport.Options{})), &decoded); err != nil || !reflect.DeepEqual(&decoded, d) {
		t.Errorf("JSON decodes as %+v, %v", decoded, err)
	}
}

func TestAPersonGetsTheLayoutAndOneNoteAboutAStandIn(t *testing.T) {
	d := sample("a", 2, 0)
	for i := range d.Hazards {
		d.Hazards[i].StandIn = true
		d.Hazards[i].Explanation.Fixes = []finding.Fix{{Do: "run", Copy: "kubectl get pvc"}}
	}

	laidOut := regexp.MustCompile(`\n +Fix: run:\n +kubectl get pvc\n`)
	for _, format := range []string{"text", "markdown", "html"} {
		out := write(t, format, d, diffreport.Options{Terminal: true})
		if len(laidOut.FindAllString(out, -1)) != 2 || strings.Count(out, "stand-in") != 1 {
			t.Errorf("%s is:\n%s", format, out)
		}
	}
}

func TestColour(t *testing.T) {
	if out := write(t, "text", sample("a", 0, 1), diffreport.Options{Colour: true}); !strings.Contains(out, "\x1b[32m+ a\x1b[0m") {
		t.Errorf("an added line is not green: %q", out)
	}
}

func TestMarkdownFitsAndCutsHazardsLast(t *testing.T) {
	const hazards = 20
	d := sample("größe", hazards, 200)
	for budget := diffreport.MinBytes; budget < 200_000; budget += budget / 5 {
		out := write(t, "markdown", d, diffreport.Options{MaxBytes: budget})
		listed, whole := strings.Count(out, "DataLoss"), strings.Count(out, "keep it")
		switch {
		case len(out) > budget:
			t.Errorf("%d bytes for a budget of %d", len(out), budget)
		case whole < hazards && (budget > 3000 || strings.Contains(out, "cluster-")):
			t.Errorf("%d: hazards are cut before the rest:\n%s", budget, out)
		case listed < hazards && !strings.Contains(out, fmt.Sprintf("%d more hazard", hazards-listed)):
			t.Errorf("%d: omitted hazards are not counted:\n%s", budget, out)
		case strings.Contains(out, "Shortened") != (strings.Count(out, "+ größe") < 200*20):
			t.Errorf("%d: the closing note is wrong", budget)
		}
	}
}

// noSandbox matches the messages with which Chromium ends when it cannot start its sandbox: as root, and where user namespaces
// are restricted, as on Ubuntu 24.04 and in containers.
var noSandbox = regexp.MustCompile(`Running as root without --no-sandbox|No usable sandbox|SUID sandbox helper binary|Failed to move to new namespace`)

// dumpDOM returns a page after its scripts ran. It turns the sandbox off only after Chromium failed to start it.
func dumpDOM(t *testing.T, browser, file string) ([]byte, error) {
	t.Helper()
	run := func(flags ...string) ([]byte, error) {
		return exec.CommandContext(t.Context(), browser, append(flags,
			"--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update",
			"--disable-sync", "--host-resolver-rules=MAP * ~NOTFOUND", "--user-data-dir="+t.TempDir(), "--dump-dom", "file://"+file,
		)...).CombinedOutput()
	}
	out, err := run()
	if reason := noSandbox.Find(out); err != nil && reason != nil {
		t.Logf("Chromium runs without its sandbox: %s", reason)
		return run("--no-sandbox")
	}
	return out, err
}

func TestChromiumKeepsASandboxThatStarts(t *testing.T) {
	for name, c := range map[string]struct {
		script    string
		sandboxed bool
	}{
		"it starts":               {"true", true},
		"another failure":         {"echo out of memory; exit 1", true},
		"no user namespaces":      {"echo 'FATAL: No usable sandbox! If you are running on Ubuntu 23.10+'; exit 1", false},
		"a helper without setuid": {"echo 'The SUID sandbox helper binary was found, but is not configured correctly.'; exit 1", false},
	} {
		browser := filepath.Join(t.TempDir(), "chromium")
		script := "#!/bin/sh\nif [ \"$1\" = --no-sandbox ]; then echo unprotected; exit; fi\n" + c.script
		if err := os.WriteFile(browser, []byte(script), 0o700); err != nil {
			t.Fatal(err)
		}
		if out, err := dumpDOM(t, browser, "page.html"); strings.Contains(string(out), "unprotected") == c.sandboxed {
			t.Errorf("%s: got %q, %v", name, out, err)
		}
	}
}

func TestPageFiltersInChromium(t *testing.T) {
	browser, err := exec.LookPath("chromium")
	if err != nil {
		t.Skip("chromium is not on PATH")
	}
	const user = `<script>
		const seen = ["", "CLUSTER-1 service", "dataloss", "nowhere", "<img", ""].map((words) => {
			const box = document.querySelector("input");
			box.value = words;
			box.dispatchEvent(new Event("input"));
			return [...document.querySelectorAll("h2, .item")].filter((e) => e.checkVisibility()).length;
		});
		document.title = seen + " images " + document.images.length + " requests " + performance.getEntriesByType("resource").length;
	</script>`
	file := filepath.Join(t.TempDir(), "diff.html")
	if err := os.WriteFile(file, []byte(write(t, "html", sample(markup, 1, 2), diffreport.Options{})+user), 0o600); err != nil {
		t.Fatal(err)
	}
	out, err := dumpDOM(t, browser, file)
	if want := "<title>12,2,2,0,12,12 images 0 requests 0</title>"; err != nil || !strings.Contains(string(out), want) {
		t.Errorf("%v; want %s in:\n%.2000s", err, want, out)
	}
}
