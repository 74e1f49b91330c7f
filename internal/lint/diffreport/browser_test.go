package diffreport_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/internal/lint/diffreport"
)

// filterScript types each query into the search box. It then writes into the title how many headings and items
// each query left visible, and how many images and requests the page has.
const filterScript = `<script>
const seen = ["", "CLUSTER-1 service", "dataloss", "nowhere", "<img", ""].map((words) => {
			const box = document.querySelector("input");
			box.value = words;
			box.dispatchEvent(new Event("input"));
			return [...document.querySelectorAll("h2, .item")].filter((e) => e.checkVisibility()).length;
		});
const requests = performance.getEntriesByType("resource");
document.title = seen + " images " + document.images.length + " requests " + requests.length;
</script>`

func TestHTMLReportFiltersItsItemsAndLoadsNothingInChromium(t *testing.T) {
	browser, err := exec.LookPath("chromium")
	if err != nil {
		t.Skip("chromium is not on PATH")
	}

	diff := sampleDiff{text: hostileText, hazards: 1, releases: 2}.build()
	page := writeReport(t, "html", diff, diffreport.Options{}) + filterScript
	file := filepath.Join(t.TempDir(), "diff.html")
	if err := os.WriteFile(file, []byte(page), 0o600); err != nil {
		t.Fatalf("writing the page: %v", err)
	}

	dom, err := dumpDOM(t, browser, file)
	if err != nil {
		t.Fatalf("running Chromium: %v\n%.2000s", err, dom)
	}

	// The page has 12 headings and items. "<img" matches them all, as hostileText stays text.
	if want := "<title>12,2,2,0,12,12 images 0 requests 0</title>"; !strings.Contains(string(dom), want) {
		t.Errorf("want %s in:\n%.2000s", want, dom)
	}
}

func TestDumpDOMKeepsTheSandboxUnlessItCannotStart(t *testing.T) {
	tests := []struct {
		name        string
		script      string // What the fake browser does when it runs with a sandbox.
		wantSandbox bool
		wantErr     bool
	}{
		{
			name:        "keeps a sandbox that starts",
			script:      "true",
			wantSandbox: true,
		},
		{
			name:        "keeps the sandbox after an unrelated failure",
			script:      "echo out of memory; exit 1",
			wantSandbox: true,
			wantErr:     true,
		},
		{
			name:   "drops the sandbox without user namespaces",
			script: "echo 'FATAL: No usable sandbox! If you are running on Ubuntu 23.10+'; exit 1",
		},
		{
			name:   "drops the sandbox if its helper lacks setuid",
			script: "echo 'The SUID sandbox helper binary was found, but is not configured correctly.'; exit 1",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			browser := filepath.Join(t.TempDir(), "chromium")
			script := "#!/bin/sh\nif [ \"$1\" = --no-sandbox ]; then echo unprotected; exit; fi\n" + tt.script
			if err := os.WriteFile(browser, []byte(script), 0o700); err != nil {
				t.Fatal(err)
			}

			out, err := dumpDOM(t, browser, "page.html")

			if (err != nil) != tt.wantErr {
				t.Errorf("dumpDOM() error = %v, want an error: %t", err, tt.wantErr)
			}
			if got := !strings.Contains(string(out), "unprotected"); got != tt.wantSandbox {
				t.Errorf("ran with the sandbox = %v, want %v", got, tt.wantSandbox)
			}
		})
	}
}

// noSandbox matches the messages with which Chromium ends when it cannot start its sandbox: as root, and where
// user namespaces are restricted, as on Ubuntu 24.04 and in containers.
var noSandbox = regexp.MustCompile(
	`Running as root without --no-sandbox|No usable sandbox|SUID sandbox helper binary|Failed to move to new namespace`,
)

// dumpDOM returns a page after its scripts ran. It turns the sandbox off only after Chromium failed to start it.
func dumpDOM(t *testing.T, browser, file string) ([]byte, error) {
	t.Helper()
	run := func(flags ...string) ([]byte, error) {
		return exec.CommandContext(t.Context(), browser, append(flags,
			"--headless",
			"--disable-gpu",
			"--disable-quic",
			"--no-first-run",
			"--disable-background-networking",
			"--disable-component-update",
			"--disable-sync",
			"--host-resolver-rules=MAP * ~NOTFOUND",
			"--user-data-dir="+t.TempDir(),
			"--dump-dom", "file://"+file,
		)...).CombinedOutput()
	}
	out, err := run()
	if reason := noSandbox.Find(out); err != nil && reason != nil {
		t.Logf("Chromium runs without its sandbox: %s", reason)
		return run("--no-sandbox")
	}
	return out, err
}
